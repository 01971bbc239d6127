package dev.waggle.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import org.junit.jupiter.api.Test;

class ConnectionThreadsTest {
  /** Repeats, because the connection must arrive while the closed socket's accept still runs. */
  @Test
  void a_connection_that_arrives_during_the_close_does_not_hang() throws IOException {
    for (int round = 0; round < 500; round++) {
      SocketAddress address;
      try (ServerSocketChannel server = ServerSocketChannel.open();
          ConnectionThreads threads = new ConnectionThreads("test", 4)) {
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        address = server.getLocalAddress();
        threads.serve(server, client -> client.read(ByteBuffer.allocate(1)));
        assertThat(isAnswered(address)).isTrue();
      }
      isAnswered(address);
    }
  }

  /** False if refused or reset. Throws if the connection stays open. */
  private static boolean isAnswered(SocketAddress address) throws IOException {
    try (Socket socket = new Socket()) {
      socket.setSoTimeout(30_000);
      socket.connect(address);
      socket.getOutputStream().write(1);
      return socket.getInputStream().read() < 0;
    } catch (SocketException _) {
      return false;
    }
  }
}

package dev.waggle.manager.adapter.agentlink;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProberTest {
  @Test
  void a_machine_that_accepts_or_refuses_a_connection_lives() throws IOException {
    int port;
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = server.getLocalPort();
      assertThat(Prober.answers("127.0.0.1:" + port)).isTrue();
    }
    assertThat(Prober.answers("127.0.0.1:" + port)).isTrue();
  }

  @Test
  void a_machine_that_says_nothing_may_be_dead() throws IOException {
    List<Socket> waiting = new ArrayList<>();
    try (ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      // Whoever comes when nobody else can wait is not answered at all.
      while (connects(full, waiting)) {}
      assertThat(Prober.answers("127.0.0.1:" + full.getLocalPort())).isFalse();
    } finally {
      for (Socket socket : waiting) {
        socket.close();
      }
    }
  }

  private static boolean connects(ServerSocket server, List<Socket> waiting) throws IOException {
    Socket socket = new Socket();
    waiting.add(socket);
    try {
      socket.connect(server.getLocalSocketAddress(), 500);
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    }
  }

  @Test
  void what_names_no_machine_is_not_answered_by_this_one() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(Prober.answers(":" + server.getLocalPort())).isFalse();
      assertThat(Prober.answers("[]:" + server.getLocalPort())).isFalse();
    }
    assertThat(Prober.answers("")).isFalse();
    assertThat(Prober.answers("127.0.0.1")).isFalse();
    assertThat(Prober.answers("127.0.0.1:99999")).isFalse();
  }
}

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
      assertThat(Prober.probe("127.0.0.1:" + port).join()).isTrue();
    }
    assertThat(Prober.probe("127.0.0.1:" + port).join()).isTrue();
  }

  @Test
  void a_machine_that_says_nothing_may_be_dead() throws IOException {
    List<Socket> waiting = new ArrayList<>();
    try (ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      // Fill the accept backlog, so that further connection attempts time out.
      while (connects(full, waiting)) {}
      assertThat(Prober.probe("127.0.0.1:" + full.getLocalPort()).join()).isFalse();
    } finally {
      for (Socket socket : waiting) {
        socket.close();
      }
    }
  }

  @Test
  void several_machines_are_answered_for_in_their_order() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      String open = "127.0.0.1:" + server.getLocalPort();

      assertThat(Prober.probeAll(List.of("", open, "", "", open)))
          .containsExactly(false, true, false, false, true);
    }
  }

  private static boolean connects(ServerSocket server, List<Socket> waiting) throws IOException {
    Socket socket = new Socket();
    waiting.add(socket);
    try {
      socket.connect(server.getLocalSocketAddress(), 500);
      return true;
    } catch (SocketTimeoutException _) {
      return false;
    }
  }

  @Test
  void what_names_no_machine_is_not_answered_by_this_one() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(Prober.probe(":" + server.getLocalPort()).join()).isFalse();
      assertThat(Prober.probe("[]:" + server.getLocalPort()).join()).isFalse();
    }
    assertThat(Prober.probe("").join()).isFalse();
    assertThat(Prober.probe("127.0.0.1").join()).isFalse();
    assertThat(Prober.probe("127.0.0.1:99999").join()).isFalse();
  }
}

package dev.waggle.manager.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SharedServerTest {
  private static final long GIB = 1L << 30;

  @Test
  void the_heap_is_what_the_setting_says_else_half_and_never_more_than_there_is() {
    assertThat(SharedServer.heap(Optional.empty(), GIB)).isEqualTo(GIB / 2);
    assertThat(SharedServer.heap(Optional.of("256M"), GIB)).isEqualTo(GIB / 4);
    assertThat(SharedServer.heap(Optional.of("268435456"), GIB)).isEqualTo(GIB / 4);
    assertThat(SharedServer.heap(Optional.of("999999999999g"), GIB)).isEqualTo(GIB);
    for (String wrong : List.of("much", "512", "-1g", "64m")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> SharedServer.heap(Optional.of(wrong), GIB))
          .withMessageStartingWith("waggle.heap must be a size");
    }
  }

  @Test
  void the_gate_takes_only_a_port_on_which_this_process_listens() throws IOException {
    SharedServer server;
    try (ServerSocket own = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.2"))) {
      server = new SharedServer("/waggle", Optional.of(own.getLocalPort()));
      assertThat(server.isListening()).isTrue();
      assertThat(server.holdsPort()).isTrue();
      assertThat(server.host() + ":" + server.port()).isEqualTo("127.0.0.2:" + own.getLocalPort());
    }
    assertThat(server.holdsPort()).isFalse();
    try (ServerSocket again =
        new ServerSocket(server.port(), 1, InetAddress.getLoopbackAddress())) {
      assertThat(server.holdsPort()).as("a stranger may have been between").isFalse();
      assertThat(server.holdsPort()).isTrue();
      assertThat(server.host()).isEqualTo(again.getInetAddress().getHostAddress());
    }
    assertThat(server.isListening()).isFalse();
  }
}

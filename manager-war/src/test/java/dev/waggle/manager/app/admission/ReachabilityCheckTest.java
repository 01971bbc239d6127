package dev.waggle.manager.app.admission;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.testing.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ReachabilityCheckTest {
  private final int port = FreePorts.inARow(2);

  private static InetSocketAddress here(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private ReachabilityCheck greeter() {
    return ReachabilityCheck.open(here(port), here(port + 1), new SplittableRandom(1));
  }

  @Test
  void both_ports_are_known_by_their_greeting() {
    try (ReachabilityCheck greeter = greeter()) {
      require(port, greeter.greeting());
      require(port + 1, greeter.greeting());
    }
  }

  @Test
  void another_machine_and_a_closed_port_are_a_miss() {
    try (ReachabilityCheck greeter = greeter()) {
      assertThatThrownBy(() -> require(port, "0".repeat(greeter.greeting().length())))
          .hasMessageContaining("a different process answers at that address");
    }
    assertThatThrownBy(() -> require(port, "0")).hasMessageContaining("cannot reach this node");
  }

  private static void require(int port, String greeting) {
    ReachabilityCheck.require("127.0.0.1:" + port, greeting, OptionalLong.of(Long.MAX_VALUE));
  }

  @Test
  void a_cluster_port_in_use_is_refused_before_anybody_is_asked() throws Exception {
    try (ServerSocket taken = new ServerSocket()) {
      taken.bind(here(port));
      assertThatThrownBy(this::greeter)
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("cannot listen on")
          .hasMessageContaining("" + port);
    }
  }
}

package dev.waggle.manager.app.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.testing.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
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
  void both_doors_are_known_by_their_greeting() {
    try (ReachabilityCheck greeter = greeter()) {
      assertThat(ReachabilityCheck.miss("127.0.0.1:" + port, greeter.greeting())).isEmpty();
      assertThat(ReachabilityCheck.miss("127.0.0.1:" + (port + 1), greeter.greeting())).isEmpty();
    }
  }

  @Test
  void another_machine_and_a_closed_door_are_a_miss() {
    try (ReachabilityCheck greeter = greeter()) {
      assertThat(
              ReachabilityCheck.miss("127.0.0.1:" + port, "0".repeat(greeter.greeting().length())))
          .contains("a different process answers at that address");
    }
    assertThat(ReachabilityCheck.miss("127.0.0.1:" + port, "0")).isPresent();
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

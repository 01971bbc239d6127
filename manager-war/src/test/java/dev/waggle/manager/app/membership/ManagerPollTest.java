package dev.waggle.manager.app.membership;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.node.LockedGreeting;
import dev.waggle.manager.core.membership.cluster.EpochRule;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.testing.Background;
import dev.waggle.testing.FreePorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ManagerPollTest {
  private static final NodeId LOCKED = new NodeId("l".repeat(25));

  /** Exceeds a probe's timeout. Probes are retried, but this poll is not, so it waits longer. */
  private static final Duration LATE = Duration.ofMillis(700);

  private final ManagerAddress off =
      new ManagerAddress(new NodeId("o".repeat(25)), "127.0.0.1:" + FreePorts.inARow(1));

  @Test
  void a_locked_manager_that_answers_late_still_forbids_a_forced_new_cluster() throws Exception {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      ManagerAddress slow = new ManagerAddress(LOCKED, "127.0.0.1:" + listener.getLocalPort());
      CompletableFuture<Optional<String>> why =
          Background.supply(() -> forbidForce(List.of(off, slow)));

      try (Socket asked = listener.accept()) {
        Thread.sleep(LATE.toMillis());
        asked
            .getOutputStream()
            .write(LockedGreeting.of(LOCKED, Optional.empty()).getBytes(US_ASCII));
      }

      assertThat(why.get().orElse("")).contains(slow.addr() + " is online and locked");
    }
  }

  @Test
  void a_manager_that_is_off_forbids_nothing() {
    assertThat(forbidForce(List.of(off))).isEmpty();
  }

  private static Optional<String> forbidForce(List<ManagerAddress> others) {
    try (ManagerPoll poll = new ManagerPoll(_ -> Optional.empty())) {
      return EpochRule.lockedRefusal(poll.findLocked(others, true).keySet());
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}

package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Members.ALONE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.lifecycle.NodeHarness.Client;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Submit;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SoleLeadershipTest {
  private final NodeHarness node = new NodeHarness();

  /** Runs an init whose writes get these rejections. Each one also ends the leadership. */
  private Client init(Rejection... refusals) {
    Deque<Rejection> left = new ArrayDeque<>(List.of(refusals));
    node.on(
        Submit.class,
        _ -> {
          if (!left.isEmpty()) {
            node.facts.elected = false;
            throw new RejectedException(left.pop());
          }
          return true;
        });
    return node.request(Members.init(ALONE, node.facts.credentials));
  }

  @Test
  void leadership_that_was_lost_before_it_decided_is_awaited_again() {
    Client client = init(LeaderErrors.NO_LEADER, LeaderErrors.LOST_LEADERSHIP);
    for (int term = 1; term <= 3; term++) {
      node.pass(1);
      assertThat(node.jobs(Submit.class)).hasSize(term);
      node.facts.elected = true;
    }
    client.assertSucceeded();
  }

  @Test
  void a_refusal_is_final() {
    Rejection refusal = Rejection.badParameter("no");

    assertThat(init(refusal).failure())
        .isInstanceOfSatisfying(
            RejectedException.class, e -> assertThat(e.rejection()).isEqualTo(refusal));
    assertThat(node.jobs(Submit.class)).hasSize(1);
  }

  @Test
  void a_slow_machine_is_waited_for() {
    Client client = init(LeaderErrors.NO_LEADER, LeaderErrors.DEADLINE);
    for (int term = 1; term <= 2; term++) {
      node.jump(Duration.ofHours(1));
      client.assertWaits();
      node.facts.elected = true;
      node.pass(1);
    }
    client.assertSucceeded();
  }

  @Test
  void a_log_that_has_stopped_ends_the_wait_with_its_cause() {
    Client client = init(LeaderErrors.NO_LEADER);
    node.facts.logFailure = Optional.of("the disk is full");
    node.pass(1);

    assertThat(client.failure()).hasMessage("the disk is full");
    assertThat(node.facts.identity()).isEmpty();
  }

  @Test
  void a_command_that_always_costs_the_leadership_fails_in_the_end() {
    Client client =
        init(Collections.nCopies(100, LeaderErrors.LOST_LEADERSHIP).toArray(Rejection[]::new));
    for (int term = 0; term < 90; term++) {
      node.facts.elected = true;
      node.pass(1);
    }

    assertThat(client.failure()).isInstanceOf(RejectedException.class);
    assertThat(node.facts.identity()).isEmpty();
  }
}

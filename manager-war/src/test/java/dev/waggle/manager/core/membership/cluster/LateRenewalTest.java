package dev.waggle.manager.core.membership.cluster;

import static dev.waggle.manager.core.Clusters.at;
import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.TestContext;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LateRenewalTest {
  private static final long DAY = 24L * 3600 * 1000;
  private static final NodeId LATE = nodeId("n1");

  private ClusterState state = clusterWith(node("n1"), node("n2"));

  private void done(long millis, Command<?> command) {
    TestContext context = at(millis);
    Draft draft = new Draft(state);
    command.decide(draft, context).orThrow();
    state = Clusters.committed(draft, context);
  }

  private boolean isOver(NodeId node) {
    return LateRenewal.isOver(state, state.nodes().get(node).orElseThrow());
  }

  @Test
  void a_node_is_waited_for_until_the_swarm_has_run_for_30_more_days() {
    done(10 * DAY, LateRenewal.recordExpired(Set.of(LATE)));
    // Downtime of the whole swarm does not count, since cluster time stops.
    done(39 * DAY, ClusterCommands.recordRenewal(nodeId("n2"), "pem", Optional.empty()));
    assertThat(isOver(LATE)).isFalse();

    done(41 * DAY, ClusterCommands.recordRenewal(nodeId("n2"), "pem", Optional.empty()));
    assertThat(isOver(LATE)).isTrue();
    assertThat(isOver(nodeId("n2"))).isFalse();
  }

  /** If the other managers are lost, this one must be able to renew after forcing a new cluster. */
  @Test
  void a_member_of_the_log_is_never_too_late() {
    done(1, ClusterCommands.recordRenewal(LATE, "pem", Optional.empty()));
    done(
        2,
        (draft, _) -> {
          Node member = draft.state().nodes().get(LATE).orElseThrow();
          draft.put(
              member.withBookkeeping(
                  member.bookkeeping().withRaft(Optional.of(LATE + ".1"), Optional.empty())));
          return Verdict.accepted(LATE);
        });
    done(10 * DAY, LateRenewal.recordExpired(Set.of(LATE)));
    done(99 * DAY, ClusterCommands.recordRenewal(nodeId("n2"), "pem", Optional.empty()));
    assertThat(isOver(LATE)).isFalse();
  }

  @Test
  void the_end_is_written_down_once() {
    done(10 * DAY, LateRenewal.recordExpired(Set.of(LATE)));
    assertThat(LateRenewal.isRecorded(state, Set.of(LATE))).isTrue();
    assertThat(LateRenewal.isRecorded(state, Set.of())).isFalse();

    done(41 * DAY, LateRenewal.recordExpired(Set.of(LATE, nodeId("n2"))));
    assertThat(isOver(LATE)).as("said again it is no younger").isTrue();
    assertThat(isOver(nodeId("n2"))).isFalse();
  }

  @Test
  void what_a_wrong_clock_said_and_what_was_renewed_is_forgotten() {
    done(10 * DAY, LateRenewal.recordExpired(Set.of(LATE, nodeId("n2"))));
    done(50 * DAY, ClusterCommands.recordRenewal(LATE, "pem", Optional.empty()));
    assertThat(isOver(LATE)).isFalse();
    assertThat(isOver(nodeId("n2"))).isTrue();

    done(51 * DAY, LateRenewal.recordExpired(Set.of()));
    assertThat(isOver(nodeId("n2"))).isFalse();
  }

  @Test
  void the_days_count_from_the_return_of_the_ca_but_not_for_a_node_that_was_too_late() {
    done(DAY, LateRenewal.recordExpired(Set.of(LATE)));
    done(32 * DAY, LateRenewal.recordExpired(LateRenewal.expiredNodes(state, _ -> true, false)));
    done(33 * DAY, LateRenewal.recordExpired(LateRenewal.expiredNodes(state, _ -> true, true)));
    done(99 * DAY, LateRenewal.recordExpired(LateRenewal.expiredNodes(state, _ -> true, false)));
    assertThat(isOver(LATE)).isTrue();

    done(128 * DAY, ClusterCommands.recordRenewal(LATE, "pem", Optional.empty()));
    assertThat(isOver(nodeId("n2"))).isFalse();
    done(130 * DAY, ClusterCommands.recordRenewal(LATE, "next", Optional.empty()));
    assertThat(isOver(nodeId("n2"))).isTrue();
  }
}

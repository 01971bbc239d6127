package dev.waggle.manager.core.membership.cluster;

import static dev.waggle.manager.core.Clusters.cluster;
import static dev.waggle.manager.core.Clusters.id;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.commands.session.LinkTerms;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.RaftMembership;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the state changes of {@code swarm init --force-new-cluster}. */
class RoleCommandsTest {
  private static final String RAFT_ID = id("m1") + ".1";

  private static Clusters.Part manager(
      String name, Role wanted, Role observed, Optional<String> raftId) {
    Node made = node(name).build();
    return () ->
        Stream.of(
            made.withSpec(NodeSpec.of(wanted, Availability.ACTIVE))
                .withBookkeeping(
                    made.bookkeeping()
                        .withObservedRole(observed)
                        .withRaft(raftId, raftId.map(_ -> "a:1"))));
  }

  private static Command<NodeId> forced() {
    return RoleCommands.forceNewEpoch(
        nodeId("m1"), 2, "m1:2377", new RaftMembership.Voter(RAFT_ID, "m1:2378"));
  }

  private static Node stored(CommandRunner runner, String name) {
    return runner.state().nodes().get(nodeId(name)).orElseThrow();
  }

  /** The node was being demoted when the others died, or was demoted without knowing it. */
  @Test
  void whoever_forces_is_a_manager_afterwards() {
    for (Role observed : Role.values()) {
      CommandRunner runner =
          new CommandRunner(
              cluster(),
              manager("m1", Role.WORKER, observed, Optional.empty()),
              manager("m2", Role.MANAGER, Role.MANAGER, Optional.of(id("m2") + ".2")));

      runner.done(forced());

      Node self = stored(runner, "m1");
      assertThat(self.spec().wantedRole()).isEqualTo(Role.MANAGER);
      assertThat(self.role()).isEqualTo(Role.MANAGER);
      assertThat(self.bookkeeping().raftId()).contains(RAFT_ID);
      assertThat(stored(runner, "m2").bookkeeping().raftId()).isEmpty();
      assertThat(
              RoleStep.next(
                  runner.state(), new LogMembers(List.of(RAFT_ID), Set.of(RAFT_ID)), RAFT_ID))
          .as("nothing removes it from the voters")
          .isEmpty();
    }
  }

  /** The other managers may have revoked the session while this one was partitioned. */
  @Test
  void no_console_session_outlasts_a_forced_swarm() {
    ConsoleSession session =
        new LinkTerms("anna", ConsoleRole.VIEWER, Duration.ofDays(1))
            .newLink(new ConsoleSessionId(id("anna")), "hash", "uid 0", Clusters.WALL_CLOCK, 0);
    CommandRunner runner = new CommandRunner(cluster(), node("m1"), () -> Stream.of(session));

    runner.done(forced());

    assertThat(runner.state().consoleSessions()).isEmpty();
  }

  @Test
  void a_node_that_was_removed_makes_no_swarm() {
    CommandRunner runner = new CommandRunner(cluster(), node("m2"));

    assertThat(runner.refused(RoleCommandsTest::forced)).contains(id("m1"), "not found");
    assertThat(runner.state().cluster().orElseThrow().bookkeeping().epoch()).isNotEqualTo(2);
  }

  @Test
  void a_moved_manager_keeps_its_raft_id_and_a_worker_has_none() {
    CommandRunner runner =
        new CommandRunner(
            cluster(),
            manager("m1", Role.MANAGER, Role.MANAGER, Optional.of(RAFT_ID)),
            manager("w1", Role.WORKER, Role.WORKER, Optional.empty()));

    runner.done(
        RoleCommands.updateAddresses(nodeId("m1"), "10.0.0.9", "10.0.0.9:2377", "10.0.0.9:2378"));

    Node self = stored(runner, "m1");
    assertThat(self.bookkeeping().raftId()).contains(RAFT_ID);
    assertThat(self.bookkeeping().raftAddr()).contains("10.0.0.9:2378");
    assertThat(self.bookkeeping().clusterAddr()).contains("10.0.0.9:2377");
    assertThat(self.status().addr()).contains("10.0.0.9");
    assertThat(runner.refused(() -> RoleCommands.updateAddresses(nodeId("w1"), "a", "a:1", "a:2")))
        .contains("is not a manager");
  }
}

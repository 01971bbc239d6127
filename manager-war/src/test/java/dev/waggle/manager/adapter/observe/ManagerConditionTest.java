package dev.waggle.manager.adapter.observe;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.cluster.LocalSwarm;
import dev.waggle.manager.core.cluster.LocalSwarm.State;
import dev.waggle.manager.core.dispatch.ShownStatus;
import dev.waggle.manager.core.raft.RaftStatus;
import dev.waggle.manager.core.raft.RaftStatus.Role;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.NodeState;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ManagerConditionTest {
  private static final ClusterState STATE =
      clusterWith(
          node("n1"),
          node("n2"),
          node("n3").down(),
          service("web"),
          task("web", 1).on("n1").observed(TaskState.RUNNING),
          task("web", 2).on("n1").observed(TaskState.RUNNING),
          task("web", 3).on("n1").observed(TaskState.FAILED));

  /** Node n1, in a swarm with this one manager. */
  private static LocalSwarm local(State state, String error, String manager) {
    return new LocalSwarm(
        state,
        Optional.of(nodeId("n1")),
        "127.0.0.1",
        false,
        error,
        List.of(new LocalSwarm.RemoteManager(nodeId(manager).value(), "127.0.0.1:2377")));
  }

  private static ManagerCondition withoutLog(LocalSwarm local) {
    return new ManagerCondition(local, Optional.empty(), Optional.empty(), Map.of());
  }

  private static ManagerCondition withLog(Role role, Optional<String> failure) {
    RaftStatus log =
        new RaftStatus(
            7,
            role,
            Optional.empty(),
            1,
            1,
            1,
            7,
            List.of(),
            List.of(),
            Set.of(),
            Map.of(),
            Map.of(),
            Duration.ZERO,
            Duration.ZERO,
            OptionalLong.empty(),
            failure);
    return new ManagerCondition(
        local(State.ACTIVE, "", "n1"),
        Optional.of(log),
        Optional.of(STATE),
        Map.of(nodeId("n2"), new ShownStatus(NodeState.UNKNOWN, "")));
  }

  @Test
  void a_log_that_has_stopped_is_a_failure() {
    ManagerCondition stopped = withLog(Role.LEADER, Optional.of("the disk is full"));
    assertThat(stopped.failure()).contains("the disk is full");
    assertThat(stopped.leads()).isFalse();
  }

  @Test
  void a_log_that_could_not_be_opened_is_a_failure() {
    assertThat(withoutLog(local(State.ERROR, "damaged", "n1")).failure()).contains("damaged");
  }

  @Test
  void no_swarm_a_lock_no_leader_or_a_workers_error_is_no_failure() {
    assertThat(
            List.of(
                withoutLog(LocalSwarm.INACTIVE),
                withoutLog(LocalSwarm.locked("127.0.0.1")),
                withoutLog(local(State.PENDING, "", "n1")),
                withoutLog(local(State.ERROR, "removed", "n2")),
                withLog(Role.CANDIDATE, Optional.empty())))
        .allSatisfy(
            condition -> {
              assertThat(condition.failure()).isEmpty();
              assertThat(condition.leads()).isFalse();
            });
  }

  @Test
  void the_leader_counts_nodes_as_it_shows_them_and_tasks_by_observed_state() {
    ManagerCondition leader = withLog(Role.LEADER, Optional.empty());
    assertThat(leader.leads()).isTrue();
    assertThat(leader.term()).isEqualTo(7);
    assertThat(List.of(NodeState.READY, NodeState.UNKNOWN, NodeState.DOWN))
        .allSatisfy(state -> assertThat(leader.nodes(state)).isOne());
    assertThat(leader.tasks(TaskState.RUNNING)).isEqualTo(2);
    assertThat(leader.tasks(TaskState.FAILED)).isOne();
    assertThat(withoutLog(LocalSwarm.INACTIVE).tasks(TaskState.RUNNING)).isZero();
  }
}

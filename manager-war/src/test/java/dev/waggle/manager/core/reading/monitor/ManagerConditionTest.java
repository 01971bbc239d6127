package dev.waggle.manager.core.reading.monitor;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.cluster.LocalSwarm.State;
import dev.waggle.manager.core.raft.RaftStatus;
import dev.waggle.manager.core.raft.RaftStatus.Role;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.node.NodeState;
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

  private final List<String> admitted = List.of("a", "b", "c");
  private List<String> voters = admitted;
  private Set<String> reachable = Set.copyOf(admitted);
  private Map<String, String> lost = Map.of();
  private Optional<String> failure = Optional.empty();
  private LogSpace space = LogSpace.ENOUGH;
  private Duration stall = Duration.ofSeconds(1);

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
    return new ManagerCondition(local, Optional.empty());
  }

  private ManagerCondition as(Role role) {
    RaftStatus log =
        new RaftStatus(
            7,
            role,
            role == Role.CANDIDATE ? Optional.empty() : Optional.of("a"),
            1,
            1,
            1,
            7,
            voters,
            admitted,
            reachable,
            Map.of(),
            lost,
            Duration.ZERO,
            OptionalLong.empty(),
            failure);
    return new ManagerCondition(
        local(State.ACTIVE, "", "n1"),
        Optional.of(
            new LogCondition(
                log,
                STATE,
                Map.of(nodeId("n2"), new LiveStatus(NodeState.UNKNOWN, "")),
                stall,
                Histogram.NONE.plus(5_000_000).plus(5_000_001).plus(60_000_000_000L),
                0,
                space)));
  }

  private static List<String> lines(ManagerCondition condition) {
    return Exposition.of(condition.metrics()).lines().toList();
  }

  @Test
  void a_log_that_has_stopped_is_not_ready_and_does_not_lead() {
    failure = Optional.of("the disk is full");
    assertThat(as(Role.LEADER).check().failure()).contains("the disk is full");
    assertThat(lines(as(Role.LEADER)))
        .contains("waggle_manager_leader 0", "waggle_manager_has_leader 0");
  }

  @Test
  void a_log_that_waits_for_room_is_live_and_one_that_has_stopped_for_good_is_not() {
    assertThat(as(Role.LEADER).live().failure()).isEmpty();
    failure = Optional.of("fsync failed");
    assertThat(as(Role.LEADER).live().failure()).contains("fsync failed");
    space = LogSpace.EXHAUSTED;
    assertThat(as(Role.LEADER).live().failure()).isEmpty();
    assertThat(as(Role.LEADER).check().failure()).isPresent();
    assertThat(lines(as(Role.LEADER))).contains("waggle_raft_disk_full 1");
  }

  @Test
  void a_thread_that_hangs_leaves_its_last_status_behind_which_is_not_believed() {
    stall = Duration.ofSeconds(31);
    assertThat(as(Role.LEADER).check().failure().orElseThrow()).contains("no progress for 31 s");
    assertThat(lines(as(Role.LEADER)))
        .contains("waggle_manager_leader 0", "waggle_manager_has_leader 0");
  }

  @Test
  void a_manager_without_an_open_log_is_not_ready_and_reports_that_it_has_no_leader() {
    assertThat(
            List.of(
                LocalSwarm.locked("127.0.0.1"),
                local(State.PENDING, "", "n1"),
                local(State.ERROR, "damaged", "n1")))
        .allSatisfy(local -> {
          assertThat(withoutLog(local).check().failure()).isPresent();
          assertThat(lines(withoutLog(local)))
              .contains("waggle_manager 1", "waggle_manager_has_leader 0");
        });
  }

  @Test
  void a_worker_is_ready_as_in_released_versions_and_says_nothing_about_the_quorum() {
    ManagerCondition worker = withoutLog(local(State.ACTIVE, "", "n2"));
    assertThat(worker.check().failure()).isEmpty();
    assertThat(lines(worker))
        .contains("waggle_manager 0", "waggle_manager_leader 0")
        .noneMatch(line -> line.contains("has_leader") || line.contains("quorum"));
    assertThat(withoutLog(LocalSwarm.INACTIVE).check().failure()).isEmpty();
    assertThat(withoutLog(local(State.ERROR, "removed", "n2")).check().failure()).isEmpty();
  }

  @Test
  void a_node_that_is_ready_but_warns_of_a_second_swarm_shows_that() {
    LocalSwarm warning = local(State.ACTIVE, "", "n2").withWarnings(List.of("another swarm"));
    assertThat(lines(withoutLog(warning))).contains("waggle_local_node_warnings 1");
  }

  @Test
  void without_a_quorum_the_log_runs_and_the_margin_is_negative() {
    reachable = Set.of("a");
    assertThat(as(Role.CANDIDATE).check().failure()).isEmpty();
    assertThat(lines(as(Role.CANDIDATE)))
        .contains("waggle_quorum_margin -1", "waggle_manager_has_leader 0");
  }

  @Test
  void neither_a_damaged_log_nor_a_manager_that_is_no_voter_adds_to_the_margin() {
    assertThat(lines(as(Role.LEADER))).contains("waggle_quorum_margin 1");
    lost = Map.of("c", "k7q2");
    voters = List.of("a", "b", "c", "d");
    reachable = Set.copyOf(voters);
    assertThat(lines(as(Role.LEADER)))
        .contains("waggle_quorum_margin 0", "waggle_managers 3", "waggle_managers_reachable 2");
  }

  @Test
  void the_leader_counts_nodes_as_it_shows_them_and_tasks_by_observed_state() {
    assertThat(lines(as(Role.LEADER)))
        .contains(
            "waggle_manager_leader 1",
            "waggle_manager_term 7",
            "waggle_nodes{state=\"ready\"} 1",
            "waggle_nodes{state=\"unknown\"} 1",
            "waggle_nodes{state=\"down\"} 1",
            "waggle_tasks{state=\"running\"} 2",
            "waggle_tasks{state=\"failed\"} 1");
  }

  @Test
  void buckets_are_cumulative_and_include_their_limit() {
    assertThat(lines(as(Role.LEADER)))
        .contains(
            "# TYPE waggle_raft_commit_duration_seconds histogram",
            "waggle_raft_commit_duration_seconds_bucket{le=\"0.002\"} 0",
            "waggle_raft_commit_duration_seconds_bucket{le=\"0.005\"} 1",
            "waggle_raft_commit_duration_seconds_bucket{le=\"10\"} 2",
            "waggle_raft_commit_duration_seconds_bucket{le=\"+Inf\"} 3",
            "waggle_raft_commit_duration_seconds_count 3");
  }
}

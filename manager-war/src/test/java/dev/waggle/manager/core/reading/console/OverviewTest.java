package dev.waggle.manager.core.reading.console;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.reading.console.Viewing.CPU;
import static dev.waggle.manager.core.reading.console.Viewing.MB;
import static dev.waggle.manager.core.reading.console.Viewing.decided;
import static dev.waggle.manager.core.reading.console.Viewing.view;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.reading.health.Authors;
import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.Problem;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OverviewTest {
  private static final ClusterState QUIET =
      clusterWith(
          node("host1"), node("host2"), node("host3"), service("web"), task("web", 1).on("host1"));

  private static RuntimeFacts managers(Optional<String> leader, String... answering) {
    return new RuntimeFacts(
        Optional.of(
            new RuntimeFacts.Managers(
                nodeId("host1"),
                leader.map(Clusters::nodeId),
                Clusters.WALL_CLOCK,
                Set.of(nodeId("host1"), nodeId("host2"), nodeId("host3")),
                Stream.of(answering).map(Clusters::nodeId).collect(Collectors.toSet()),
                "Start them.")),
        Map.of(),
        Authors.NONE);
  }

  @Test
  void a_swarm_that_is_well_says_how_many_managers_may_fail() {
    OverviewView all =
        view(
            QUIET,
            managers(Optional.of("host2"), "host1", "host2", "host3"),
            "overview",
            OverviewView.class);
    OverviewView two =
        view(
            QUIET,
            managers(Optional.of("host2"), "host1", "host2"),
            "overview",
            OverviewView.class);

    assertThat(all.frame().headline())
        .isEqualTo("1 service runs as wanted. 3 managers: one may fail.");
    assertThat(all.frame().health()).isEqualTo(Health.OK);
    assertThat(all.problems()).isEmpty();
    assertThat(all.rows().get(1).role()).isEqualTo("leader");
    assertThat(two.frame().headline()).endsWith("2 of 3 managers answer: none may fail.");
    assertThat(two.rows().getFirst().state()).isEqualTo("Unreachable");
  }

  @Test
  void without_a_leader_every_view_tells_since_when_and_whom_to_start() {
    for (ViewKind kind : ViewKind.values()) {
      if (kind != ViewKind.NETWORK) {
        Frame frame =
            view(
                    QUIET,
                    managers(Optional.empty(), "host1"),
                    kind.path().replace("{id}", "web"),
                    ViewAnswer.class)
                .frame();

        assertThat(frame.health()).isEqualTo(Health.BAD);
        assertThat(frame.headline()).startsWith("The swarm has no leader.");
        assertThat(frame.leaderless())
            .hasValue(
                new Frame.NoLeader(
                    Clusters.WALL_CLOCK,
                    1,
                    3,
                    2,
                    List.of("host2", "host3"),
                    "1 of 3 managers answers, and a quorum needs 2. Running tasks keep running. Start them."));
      }
    }
  }

  @Test
  void problems_come_worst_first_and_a_retired_worker_is_none() {
    ClusterState state =
        decided(
            node("host1"),
            node("host4").down().message("heartbeat failure"),
            node("old").drained().down(),
            service("api").replicas(2).maxReplicasPerNode(1),
            task("api", 1).on("host1"),
            service("busy"),
            service("db").constraints("node.labels.disk==ssd"),
            service("web"),
            task("web", 1).named("a").on("host4").desired(TaskState.SHUTDOWN),
            task("web", 1).on("host1").createdAt(1));

    OverviewView overview = view(state, "overview", OverviewView.class);

    assertThat(overview.frame().headline())
        .isEqualTo("1 of 4 services runs as wanted, 1 is changing. 1 of 3 nodes is Down.");
    assertThat(overview.problems())
        .extracting(one -> one.name() + " " + one.health().apiName())
        .containsExactly("host4 bad", "db bad", "api warn", "busy busy");
    assertThat(overview.problems().getFirst().text())
        .isEqualTo("Down: heartbeat failure. Its 1 task runs elsewhere.");
    assertThat(overview.frame().counts().problems()).isEqualTo(3);
  }

  @Test
  void what_only_the_leader_knows_of_a_node_is_a_problem() {
    RuntimeFacts facts =
        new RuntimeFacts(
            Optional.empty(),
            Map.of(nodeId("host2"), new LiveStatus(NodeState.UNKNOWN, "no engine")),
            Authors.NONE);

    assertThat(view(QUIET, facts, "overview", OverviewView.class).problems())
        .extracting(Problem::text)
        .containsExactly("Unknown: no engine.");
  }

  @Test
  void local_mode_is_a_choice_and_no_problem() {
    LiveStatus local = new LiveStatus(NodeState.READY, FrozenText.LOCAL_MODE.text());
    RuntimeFacts facts =
        new RuntimeFacts(Optional.empty(), Map.of(nodeId("host2"), local), Authors.NONE);

    assertThat(view(QUIET, facts, "overview", OverviewView.class).problems()).isEmpty();
  }

  @Test
  void a_node_shows_what_is_reserved_and_a_chosen_service_first() {
    ClusterState state =
        clusterWith(
            node("n1").resources(4 * CPU, 8_192 * MB),
            node("n2"),
            service("api").reserve(CPU / 4, 100 * MB),
            service("web").replicas(2).reserve(CPU, 1_536 * MB),
            task("api", 1).on("n1"),
            task("web", 1).on("n1"),
            task("web", 2).on("n1"),
            Viewing.failing(task("web", 2).named("old").on("n1"), "exit"));

    TopologyView topology = view(state, "topology?service=web", TopologyView.class);

    TopologyView.Row n1 = topology.rows().getFirst();
    assertThat(topology.rows()).hasSize(2);
    assertThat(n1.cpu().text()).isEqualTo("2.25 of 4");
    assertThat(n1.memory().text()).isEqualTo("3.1 of 8 GB");
    assertThat(n1.chips())
        .containsExactly(
            new TopologyView.Chip("web", 2, Health.OK, Optional.of(true)),
            new TopologyView.Chip("api", 1, Health.OK, Optional.empty()));
    assertThat(view(state, "nodes?sort=-cpu", NodesView.class).rows())
        .extracting(NodesView.Row::name)
        .containsExactly("n2", "n1");
    assertThat(view(state, "nodes?service=web", NodesView.class).rows())
        .extracting(NodesView.Row::tasks)
        .containsExactly(3);
  }
}

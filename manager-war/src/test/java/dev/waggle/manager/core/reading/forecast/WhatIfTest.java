package dev.waggle.manager.core.reading.forecast;

import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.reading.forecast.Futures.nodes;
import static dev.waggle.manager.core.reading.forecast.Futures.running;
import static dev.waggle.manager.core.reading.forecast.Futures.swarm;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.reading.forecast.WhatIf.MoreNodes;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Node;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WhatIfTest {
  private static final List<String> VOTERS = List.of("n1", "n2", "n3");

  private final ClusterState state =
      swarm(manager("n1"), manager("n2"), manager("n3"), running(service("web"), 6));

  private static Clusters.Part manager(String name) {
    Node node = node(name).build();
    return () ->
        Stream.of(
            node.withBookkeeping(node.bookkeeping().withRaft(Optional.of(name), Optional.empty())));
  }

  private static WhatIf lose(String... nodes) {
    return new WhatIf(Optional.of(List.of(nodes)), Optional.empty());
  }

  private static WhatIf add(String like, long count) {
    return new WhatIf(
        Optional.empty(),
        Optional.of(List.of(new MoreNodes(Optional.of(like), Optional.of(count)))));
  }

  private Plan ask(WhatIf question, String... reachable) {
    return Futures.of(state).whatIf(question, new LogMembers(VOTERS, Set.of(reachable)));
  }

  @Test
  void the_tasks_of_a_lost_node_run_elsewhere() {
    Plan plan = ask(lose("n2", "n2"), "n1", "n2", "n3");

    assertThat(plan.title()).isEqualTo("If n2 were gone");
    assertThat(plan.action()).isEmpty();
    assertThat(nodes(plan)).containsExactly("n2 2>0", "n1 2>3", "n3 2>3");
    assertThat(plan.nodes().getFirst().fate()).isEqualTo("lost");
    assertThat(plan.takes()).as("nobody waits for a lost task").isEqualTo(Duration.ofSeconds(2));
    assertThat(plan.managers().orElseThrow().text())
        .isEqualTo(
            "2 of 3 managers are left: the swarm keeps its quorum, and no other manager may fail.");
  }

  @Test
  void a_manager_that_is_away_already_counts_and_without_quorum_nothing_moves() {
    Plan plan = ask(lose("n2"), "n1", "n2");

    assertThat(plan.managers())
        .contains(
            new ManagersLeft(
                3,
                1,
                2,
                0,
                false,
                "1 of 3 managers is left: the swarm loses its quorum, which needs 2."));
    assertThat(List.of(plan.start(), plan.stop())).containsExactly(0, 2);
  }

  @Test
  void new_nodes_take_what_waits_and_nothing_that_runs() {
    ClusterState full =
        swarm(
            node("n1").label("disk", "ssd"),
            running(service("web"), 3),
            service("db").replicas(3).constraints("node.labels.disk==ssd").maxReplicasPerNode(1),
            task("db", 1).on("n1"),
            task("db", 2).observed(TaskState.PENDING),
            task("db", 3).observed(TaskState.PENDING));
    Plan helps = Futures.of(full).whatIf(add("n1", 1), Futures.ONE_MANAGER);
    Plan inVain = Futures.of(full).whatIf(add("n2", 2), Futures.ONE_MANAGER);

    assertThat(nodes(helps)).containsExactly("new-1 0>1");
    assertThat(helps.summary())
        .startsWith("1 task starts.", "1 task that is pending now would stay so.");
    assertThat(inVain.title()).isEqualTo("With 2 more nodes like n2");
    assertThat(inVain.summary())
        .containsExactly("No task starts or stops.", "2 tasks that are pending now would stay so.");
  }

  @Test
  void a_faulty_question_is_refused() {
    assertThatThrownBy(() -> ask(lose())).hasMessageStartingWith("nothing is asked");
    assertThatThrownBy(() -> ask(lose(""))).hasMessageStartingWith("invalid Lose");
    assertThatThrownBy(() -> ask(lose("n9"))).hasMessage("node n9 not found");
    assertThatThrownBy(() -> ask(add("", 1))).hasMessageStartingWith("invalid Like");
    for (long count : new long[] {0, -1, 101, Long.MAX_VALUE}) {
      assertThatThrownBy(() -> ask(add("n1", count))).hasMessageStartingWith("invalid Count");
    }
  }
}

package dev.waggle.manager.core;

import static dev.waggle.manager.core.Clusters.at;
import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.find;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.Clusters.tasks;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.DataHint;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where an update puts the new tasks. */
class UpdateSpreadTest {
  private static ServiceFixture web(long replicas, String order, long parallelism) {
    UnaryOperator<UpdateConfig> config = c -> c.withOrder(order).withParallelism(parallelism);
    return service("web").specVersion(9).replicas(replicas).updating(config).rollingBack(config);
  }

  /** Three nodes in two zones. Another service loads n1. */
  private static DeciderWorld world(ServiceFixture web, String... nodeOfEachSlot) {
    List<Clusters.Part> parts =
        new ArrayList<>(
            List.of(
                web,
                service("other").replicas(1),
                task("other", 1).on("n1"),
                node("n1").label("zone", "b"),
                node("n2").label("zone", "a"),
                node("n3").label("zone", "a")));
    for (int i = 0; i < nodeOfEachSlot.length; i++) {
      parts.add(task("web", i + 1).specVersion(9).on(nodeOfEachSlot[i]));
    }
    return new DeciderWorld(clusterWith(parts));
  }

  private static List<String> release(DeciderWorld world) {
    world.update("web", task -> task.withContainerSpec(task.containerOrEmpty().withImage("new")));
    return finish(world);
  }

  /** Steps the agents one by one, so that slots finish at different times. Returns their nodes. */
  private static List<String> finish(DeciderWorld world) {
    for (int step = 0; step < 30; step++) {
      world.state().nodes().keys().forEach(world::agentStep);
      world.pass(1_000);
    }
    ClusterState state = world.state();
    assertThat(state.serviceNamed("web").flatMap(Service::updateStatus).orElseThrow().state())
        .isIn(UpdateState.COMPLETED, UpdateState.ROLLBACK_COMPLETED);
    return tasks(state, "web").stream()
        .filter(DesiredState::isWanted)
        .sorted(Comparator.comparingLong(Task::slot))
        .map(task -> task.nodeId().flatMap(state.nodes()::get).orElseThrow().hostname())
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "n1, false",
    "n1, true",
    "n3 n1, false",
    "n3 n1 n1 n2, false",
    "n3 n3 n1 n2 n2 n1, false",
    "n1 n1 n3 n2 n1, true"
  })
  void an_even_spread_stays_through_update_and_rollback(String placed, boolean zones) {
    String[] nodes = placed.split(" ", -1);
    for (String order : List.of("start-first", "stop-first")) {
      for (long parallelism = 0; parallelism <= 3; parallelism++) {
        ServiceFixture web = web(nodes.length, order, parallelism);
        DeciderWorld world = world(zones ? web.spreadOver("node.labels.zone") : web, nodes);

        assertThat(release(world)).as("%s by %d", order, parallelism).containsExactly(nodes);
        world.rollback("web");
        assertThat(finish(world)).as("back, %s by %d", order, parallelism).containsExactly(nodes);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 2, 4})
  void an_uneven_spread_becomes_even(long parallelism) {
    assertThat(
            release(world(web(6, "start-first", parallelism), "n2", "n2", "n2", "n2", "n3", "n3")))
        .containsExactlyInAnyOrder("n1", "n1", "n2", "n2", "n3", "n3");
  }

  @Test
  void the_old_task_still_counts_for_host_ports_and_the_limit_per_node() {
    assertThat(release(world(web(1, "start-first", 1).port("host", 80), "n2")))
        .containsExactly("n3");
    assertThat(release(world(web(1, "start-first", 1).maxReplicasPerNode(1), "n2")))
        .containsExactly("n3");
  }

  @Test
  void a_forced_restart_goes_to_an_idle_node() {
    DeciderWorld world = world(web(1, "start-first", 1), "n1");
    world.update("web", task -> task.withForceUpdate(Optional.of(1L)));

    assertThat(finish(world)).containsExactly("n2");
  }

  @Test
  void a_tie_puts_no_second_writer_on_local_data() {
    Task next =
        task("web", 1)
            .specVersion(9)
            .named("next")
            .observed(TaskState.PENDING)
            .createdAt(9)
            .inRun(1)
            .build()
            .withDataHint(DataHint.NONE.withLastNode(Optional.of(nodeId("n2"))));
    DeciderWorld world = world(web(1, "start-first", 1), "n2");
    Draft draft = Clusters.draftOf(world.state());
    draft.put(next);

    new Scheduler(_ -> true, _ -> true).decide(draft, at(10));

    assertThat(find(draft.state(), "next").nodeId()).contains(nodeId("n3"));
  }
}

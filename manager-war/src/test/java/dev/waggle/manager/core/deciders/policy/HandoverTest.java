package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.Eviction;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which tasks leave a machine that has announced its shutdown. */
class HandoverTest {
  private final PolicyWorld world = new PolicyWorld();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "Type":"volume","Source":"db","VolumeOptions":{"DriverConfig":{"Name":"persist"}} | false
          "Type":"volume","Source":"db-{{.Node.Hostname}}" | false
          "Type":"bind","Source":"/usr/lib/app/data" | false
          "Type":"bind","Source":"/var/run/docker.sock" | true
          """)
  void data_that_cannot_be_pinned_holds_a_task_too(String fields, boolean leaves) {
    Mount mount = EngineJson.api().fromJson("{\"Target\":\"/d\"," + fields + "}", Mount.class);
    Node node = shuttingDown(Clusters.node("n1").build());
    ClusterState state =
        Clusters.clusterWith(
            () -> Stream.of(node),
            service("db")
                .task(task ->
                    task.withContainerSpec(task.containerOrEmpty().withMounts(List.of(mount)))),
            Clusters.task("db", 1).on("n1"));

    assertThat(state.tasks().values())
        .singleElement()
        .matches(task -> Eviction.movesForShutdown(state, task) == leaves);
  }

  @Test
  void a_task_that_would_get_no_successor_may_still_start_after_the_boot() {
    world.hang(_ -> true);
    world.deploy(spec(service("web").restart("none")));

    shutDown(world.tasks("web").getFirst());

    assertThat(world.tasks("web")).singleElement().matches(DesiredState::isWanted);
  }

  @Test
  void a_container_without_volumes_leaves_while_it_awaits_its_health_check() {
    world.deploy(spec(service("web"), "volumes.anonymous=keep"));
    Task task = world.tasks("web").getFirst().withNodeId(Optional.of(world.node("n1").id()));
    world.change(draft ->
        draft.put(
            task.withStatus(
                task.status()
                    .withState(TaskState.STARTING)
                    .withContainerStatus(new ContainerStatus("c", 0, 0)))));

    shutDown(task);

    assertThat(world.tasks("web"))
        .filteredOn(DesiredState::isWanted)
        .singleElement()
        .matches(next -> !next.id().equals(task.id()));
  }

  @Test
  void an_update_that_fits_nowhere_stops_no_second_task() {
    world.deploy(spec(service("web").replicas(2)));
    world.pass(2);
    world.deploy(spec(service("web").replicas(2).image("next").constraints("node.hostname==none")));
    world.pass(10);

    shutDown(
        world.tasks("web").stream()
            .filter(task -> task.state().isTerminal())
            .findFirst()
            .orElseThrow());

    assertThat(world.running("web")).hasSize(1);
  }

  private void shutDown(Task itsTask) {
    world.change(draft ->
        draft.put(
            shuttingDown(itsTask.nodeId().flatMap(draft.state().nodes()::get).orElseThrow())));
    world.pass(5);
  }

  private static Node shuttingDown(Node node) {
    return node.withStatus(
        node.status()
            .withState(NodeState.DISCONNECTED)
            .withMessage(Optional.of(FrozenText.NODE_SHUTTING_DOWN.text())));
  }
}

package dev.waggle.manager.core.deciders.orchestrator;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.DiskShortage;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.NodeFaults;
import dev.waggle.protocol.TaskStatusUpdate;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StrandedTasksTest {
  private static final ServiceSpec DATABASE =
      spec(
          "{\"Replicated\":{}}",
          "\"ContainerSpec\":{\"Image\":\"a\",\"Mounts\":[{\"Type\":\"volume\",\"Source\":\"db\",\"Target\":\"/db\"}]}");

  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1", "n2", "n3");
  private final NetworkId app = swarm.create(overlay("app"));

  @ParameterizedTest
  @ValueSource(strings = {"{\"Replicated\":{}}", "{\"ReplicatedJob\":{}}"})
  void it_runs_elsewhere_though_it_may_never_restart(String mode) {
    swarm.create(
        spec(
            mode,
            "\"RestartPolicy\":{\"Condition\":\"none\"},\"ContainerSpec\":{\"Image\":\"a\"}"));
    Task first = newest();
    strand(first);

    assertThat(newest().nodeId()).isPresent().isNotEqualTo(first.nodeId());
    assertThat(newest().desiredState()).as("until the first has ended").isEqualTo(TaskState.READY);
    swarm.observes(first, TaskState.SHUTDOWN);
    assertThat(swarm.tasks("web"))
        .singleElement()
        .extracting(Task::desiredState)
        .isEqualTo(first.desiredState());
  }

  @Test
  void it_stays_until_another_node_can_run_it() {
    List.of("n2", "n3").forEach(node -> set(node, Availability.PAUSE));

    swarm.create(on("web", 1, "app"));
    Task first = newest();
    strand(first);
    assertThat(newest().id()).as("no other node").isEqualTo(first.id());

    set("n2", Availability.ACTIVE);

    assertThat(nodeOf(newest())).isEqualTo("n2");
  }

  @Test
  void an_update_goes_on_and_counts_no_failure() {
    swarm.create(on("web", 1, "app"));
    swarm.work();
    Task old = newest();
    swarm.done(swarm.updateTo(spec("{\"Replicated\":{}}", "\"ContainerSpec\":{\"Image\":\"b\"}")));
    swarm.sendHeartbeats(); // reports the pull
    swarm.observes(newest(), TaskState.READY);
    swarm.observes(old, TaskState.SHUTDOWN);
    Task stranded = newest();

    strand(stranded);
    assertThat(newest().nodeId()).isNotEqualTo(stranded.nodeId());
    swarm.pass(40);
    assertThat(updateState()).isEqualTo(UpdateState.UPDATING);
    swarm.work();
    swarm.pass(40);

    assertThat(updateState()).isEqualTo(UpdateState.COMPLETED);
  }

  @Test
  void a_task_whose_container_may_run_stays() {
    swarm.create(on("web", 1, "app"));
    Task first = newest();
    breaks(first);

    tells(first, TaskState.STARTING, "the engine does not answer");

    assertThat(newest().id()).isEqualTo(first.id());
  }

  @Test
  void a_task_with_pinned_data_stays() {
    swarm.create(DATABASE.withLabels(Map.of("dev.waggle.volumes", "pinned")));
    swarm.done((draft, context) -> {
      DataSearch.simulated(_ -> true).decide(draft, context);
      return Verdict.accepted("");
    });
    Task first = newest();

    strand(first);

    assertThat(newest().id()).isEqualTo(first.id());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_only_replica_waits_for_the_node_with_its_unpinned_data(boolean isKnownBefore) {
    swarm.create(DATABASE);
    swarm.work();
    Task first = newest();
    if (isKnownBefore) {
      breaks(first);
    }
    swarm.observes(first, TaskState.FAILED);
    swarm.pass(10);
    if (!isKnownBefore) {
      strand(newest());
    }

    swarm.agent(nodeOf(first)).faults = NodeFaults.NONE;
    swarm.pass(2);

    assertThat(swarm.tasks("web"))
        .map(Task::nodeId)
        .containsExactly(first.nodeId(), first.nodeId());
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"Replicated\":{}}", "{\"ReplicatedJob\":{}}"})
  void a_node_without_room_passes_it_on_even_against_a_spread_preference(String mode) {
    swarm.write(draft -> {
      Node first = draft.state().nodes().get(Clusters.nodeId("n1")).orElseThrow();
      draft.put(first.withSpec(first.spec().withLabels(Optional.of(Map.of("zone", "z")))));
    });
    List.of("n2", "n3").forEach(node -> set(node, Availability.PAUSE));
    swarm.create(
        spec(
            mode,
            "\"Placement\":{\"Preferences\":[{\"Spread\":{\"SpreadDescriptor\":\"node.labels.zone\"}}]},\"RestartPolicy\":{\"Condition\":\"none\"},\"ContainerSpec\":{\"Image\":\"a\"}"));
    Task first = newest();
    lacksRoom(first);
    assertThat(newest().id()).as("no other node").isEqualTo(first.id());

    set("n2", Availability.ACTIVE);
    Task second = newest();
    assertThat(nodeOf(second)).isEqualTo("n2");
    swarm.observes(first, TaskState.SHUTDOWN);
    lacksRoom(second);
    assertThat(newest().id()).as("no node has room").isEqualTo(second.id());

    swarm.agent("n1").faults = NodeFaults.NONE;
    swarm.pass(2);
    assertThat(nodeOf(newest())).isEqualTo("n1");
  }

  @Test
  void a_node_that_cannot_even_save_the_task_passes_it_on_and_fails_no_update() {
    swarm.create(on("web", 1, "app"));
    swarm.work();
    Task old = newest();
    swarm.done(swarm.updateTo(spec("{\"Replicated\":{}}", "\"ContainerSpec\":{\"Image\":\"b\"}")));
    swarm.sendHeartbeats(); // reports the pull
    swarm.observes(old, TaskState.SHUTDOWN);
    Task stranded = newest();
    swarm.agent(nodeOf(stranded)).notReady = Optional.of("cannot save the state of tasks");

    lacksRoom(stranded);
    assertThat(newest().nodeId()).isPresent().isNotEqualTo(stranded.nodeId());
    swarm.work();
    swarm.pass(40);

    assertThat(updateState()).isEqualTo(UpdateState.COMPLETED);
  }

  @ParameterizedTest
  @CsvSource({"1, true", "3, false"})
  void only_a_single_replica_waits_for_room_beside_its_unpinned_data(long replicas, boolean stays) {
    swarm.create(DATABASE.withReplicas(replicas));
    swarm.work();
    Task first = newest();
    swarm.observes(first, TaskState.FAILED);
    swarm.pass(10);
    assertThat(newest().nodeId()).isEqualTo(first.nodeId());

    lacksRoom(newest());

    assertThat(newest().nodeId().orElseThrow().equals(first.nodeId().orElseThrow()))
        .isEqualTo(stays);
  }

  @Test
  void a_pinned_task_says_that_it_waits_for_room_and_then_goes_on() {
    swarm.create(DATABASE.withLabels(Map.of("dev.waggle.volumes", "pinned")));
    swarm.done((draft, context) -> {
      DataSearch.simulated(_ -> true).decide(draft, context);
      return Verdict.accepted("");
    });
    Task first = newest();
    lacksRoom(first);
    assertThat(newest().id()).isEqualTo(first.id());
    swarm.work();

    swarm.agent(nodeOf(first)).notReady = Optional.of("cannot save the state of tasks");
    swarm.sendHeartbeats();
    swarm.observes(first, TaskState.FAILED);
    swarm.pass(10);
    assertThat(newest().status().err().orElseThrow()).endsWith("and lacks disk space");

    swarm.agent(nodeOf(first)).notReady = Optional.empty();
    swarm.pass(10);
    assertThat(newest().nodeId()).isEqualTo(first.nodeId());
  }

  private void lacksRoom(Task task) {
    swarm.agent(nodeOf(task)).faults = NodeFaults.NONE.withDisk(Optional.of(DiskShortage.FULL));
    swarm.sendHeartbeats();
    tells(task, TaskState.PREPARING, FrozenText.DISK_WAIT.text("free some"));
  }

  private static ServiceSpec spec(String mode, String template) {
    return EngineJson.api()
        .fromJson(
            "{\"Name\":\"web\",\"Mode\":%s,\"TaskTemplate\":{\"Networks\":[{\"Target\":\"app\"}],%s}}"
                .formatted(mode, template),
            ServiceSpec.class);
  }

  private void strand(Task task) {
    breaks(task);
    waits(task);
  }

  private void breaks(Task task) {
    swarm.agent(nodeOf(task)).faults = new NodeFaults(false, false, List.of(app));
    swarm.sendHeartbeats();
  }

  private void waits(Task task) {
    tells(
        task,
        task.state() == TaskState.READY ? TaskState.STARTING : TaskState.PREPARING,
        "network app: no bridge");
  }

  private void tells(Task task, TaskState state, String error) {
    swarm.reportStatuses(
        nodeOf(task),
        List.of(new TaskStatusUpdate(task.id(), task.status().withState(state).withErr(error))));
    swarm.pass(2);
  }

  private void set(String node, Availability availability) {
    swarm.done(NodeCommands.setAvailability(node, availability, Optional.empty()));
  }

  private UpdateState updateState() {
    return swarm.service("web").updateStatus().orElseThrow().state();
  }

  private String nodeOf(Task task) {
    return task.nodeId().flatMap(swarm.state().nodes()::get).orElseThrow().hostname();
  }

  private Task newest() {
    return swarm.tasks("web").stream()
        .max(Comparator.comparingLong(task -> task.bookkeeping().createdAtMillis()))
        .orElseThrow();
  }
}

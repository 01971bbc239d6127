package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.mounting;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static dev.waggle.manager.core.deciders.policy.Specs.startingFirst;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.deciders.schedule.PlacementReport;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VolumePinnerTest {
  private static final Map<String, String> PIN = Map.of("dev.waggle.volume.data", "here");
  private static final ServiceSpec DB = pinned(service("db").replicas(1), "data");

  private final PolicyWorld world = new PolicyWorld().withEmptyDisks();

  private static ServiceSpec pinned(ServiceFixture service, String... volumes) {
    return spec(mounting(service, volumes), "volumes=pinned");
  }

  private void run(ServiceSpec... specs) {
    world.deploy(specs);
    world.pass(10);
  }

  private Map<String, String> labels(String node) {
    return world.node(node).spec().labelsOrEmpty();
  }

  @Test
  void a_task_waits_for_the_node_of_its_volume_and_names_it() {
    run(pinned(startingFirst(service("db").replicas(1)), "data"));
    assertThat(labels("n1")).isEqualTo(PIN);
    assertThat(
            world
                .forecast()
                .plan(NodeCommands.setAvailability("n1", Availability.DRAIN, Optional.empty()))
                .toString())
        .contains("would be pending: n1 has volume data and is drained");

    world.set("n1", NodeState.DOWN);
    assertThat(world.waits("db")).containsExactly("n1 has volume data and is Down");
    assertThat(
            PlacementReport.of(
                    world.state(), world.state().unassignedTasks().getFirst(), world::answers)
                .nodes())
        .noneMatch(PlacementReport.NodeAnswer::accepts);
    world.set("n1", NodeState.READY);
    world.pass(5);
    assertThat(world.nodesOf("db")).containsExactly("n1");
  }

  @Test
  void tasks_that_share_a_name_share_a_node_before_any_has_started() {
    world.deploy(DB.withReplicas(2), pinned(service("backup").job(1, 1), "data"));
    assertThat(labels("n1")).isEmpty();
    assertThat(world.state().tasksOn(Clusters.nodeId("n1"))).hasSize(3);
  }

  @Test
  void each_slot_may_have_its_own() {
    run(pinned(service("db").replicas(3), "{{.Service.Name}}-{{ .Task.Slot }}"));
    world.set("n2", Availability.DRAIN);
    assertThat(world.explain("db"))
        .endsWith("n1 has volume db-1", "n2 has volume db-2", "n3 has volume db-3");
    assertThat(world.waits("db")).containsExactly("n2 has volume db-2 and is drained");
  }

  @Test
  void a_node_that_is_lost_before_its_report_may_have_the_data() {
    world.deploy(DB);
    world.set("n1", NodeState.DOWN);
    assertThat(labels("n1")).isEqualTo(PIN);
  }

  @Test
  void a_task_that_ends_at_once_pins_and_one_that_is_rejected_does_not() {
    world.deploy(pinned(service("db").replicas(1).restart("none"), "data"));
    world.end(world.tasks("db"), TaskState.REJECTED);
    assertThat(labels("n1")).isEmpty();
    world.deploy(pinned(service("job").job(1, 1), "data"));
    world.end(world.tasks("job"), TaskState.COMPLETE);
    assertThat(labels("n1")).isEqualTo(PIN);
  }

  @Test
  void the_label_pins_a_running_task_also_together_with_a_new_image() {
    world.set("n1", Availability.PAUSE);
    run(spec(mounting(service("db").replicas(1), "data")));
    world.set("n1", Availability.ACTIVE);
    run(pinned(service("db").replicas(1).image("db:2"), "data"));
    assertThat(world.nodesOf("db")).containsExactly("n2");
  }

  @Test
  void the_pin_outlasts_the_service() {
    run(DB);
    world.submit(ServiceCommands.remove("db"));
    run(spec(service("other").replicas(2).constraints("node.hostname==n1")));
    run(DB);
    assertThat(world.nodesOf("db")).containsExactly("n1");
  }

  @Test
  void an_operator_moves_the_pin_off_a_dead_node_and_it_stays_moved() {
    run(DB);
    world.set("n1", NodeState.DOWN);
    world.scale("db", 0);
    assertThatThrownBy(() -> world.label("n3", PIN)).hasMessageContaining("n1 has volume data");
    world.label("n1", Map.of());
    world.label("n3", PIN);
    world.set("n1", NodeState.READY);
    run(DB);

    assertThat(world.nodesOf("db")).containsExactly("n3");
    assertThat(labels("n1")).isEmpty();
  }

  @Test
  void only_force_removes_the_node_of_a_volume() {
    run(DB);
    world.set("n1", NodeState.DOWN);

    assertThatThrownBy(() -> world.submit(NodeCommands.remove("n1", false)))
        .hasMessageContainingAll(
            "n1 has the pinned volume data",
            "waggle volume reset data",
            "dev.waggle.volume.",
            "--force");

    world.submit(NodeCommands.remove("n1", true));
    world.pass(10);
    assertThat(world.nodesOf("db")).containsExactly("n2");
  }

  @Test
  void a_node_whose_pin_has_moved_is_removed_without_force() {
    run(DB);
    world.set("n1", NodeState.DOWN);
    world.scale("db", 0);
    world.label("n1", Map.of());
    world.label("n3", PIN);

    world.submit(NodeCommands.remove("n1", false));
    run(DB);

    assertThat(world.nodesOf("db")).containsExactly("n3");
  }

  @Test
  void a_service_that_has_one_name_on_several_nodes_is_refused() {
    run(spec(mounting(service("db").replicas(2), "data")));
    assertThatThrownBy(() -> world.deploy(DB))
        .hasMessageContaining("n1 has volume data, and a task runs on n2");
  }

  @Test
  void volumes_on_two_nodes_are_both_named() {
    run(
        DB,
        pinned(service("files").replicas(1), "files"),
        pinned(service("both").replicas(1), "data", "files"));
    assertThat(world.waits("both")).containsExactly("n1 has volume data, but n2 has volume files");
  }

  @Test
  void a_node_takes_a_thousand_pins() {
    Map<String, String> pins = new TreeMap<>();
    IntStream.range(0, VolumePins.MAX_ON_A_NODE)
        .forEach(n -> pins.put("dev.waggle.volume.v" + n, "here"));
    world.label("n1", pins);
    pins.putAll(PIN);
    assertThatThrownBy(() -> world.label("n1", pins)).hasMessageContaining("limit of 1,000");
    run(DB);
    assertThat(world.nodesOf("db")).containsExactly("n2");
  }

  @Test
  void after_a_partition_the_old_task_stops_before_the_new_one_starts() {
    run(DB);
    world.set("n1", NodeState.DOWN);
    world.set("n1", NodeState.READY);
    assertThat(world.waits("db"))
        .containsExactly("n1 has volume data, but an earlier task still uses it");
    world.pass(2);
    assertThat(world.nodesOf("db")).containsExactly("n1");
  }

  @Test
  void a_rollback_of_the_update_that_pinned_it_stays_on_the_node() {
    run(
        spec(mounting(service("db").replicas(1), "data")),
        spec(service("other").replicas(2).constraints("node.hostname==n1")));
    run(pinned(service("db").replicas(1).image("broken"), "data"));
    world.rollBack("db");
    world.pass(10);
    assertThat(world.nodesOf("db")).containsExactly("n1");
  }

  @Test
  void a_backup_that_a_deploy_sends_first_finds_the_database() {
    run(spec(mounting(service("db").replicas(1), "data")));
    run(pinned(service("backup").job(1, 1), "data"), DB);
    assertThat(world.nodesOf("backup")).containsExactly("n1");
  }

  @Test
  void between_two_runs_the_label_pins_where_the_last_one_was() {
    ServiceFixture job = mounting(service("job").job(1, 1), "data");
    run(spec(job));
    world.end(world.running("job"), TaskState.COMPLETE);
    run(spec(job, "cron=manual", "volumes=pinned"));
    assertThat(labels("n1")).isEqualTo(PIN);
  }

  @Test
  void a_restart_after_a_rollback_does_not_unpin() {
    run(spec(mounting(service("db").replicas(1), "data")));
    run(pinned(service("db").replicas(1).image("broken"), "data"));
    world.rollBack("db");
    world.pass(10);
    world.force("db");
    world.set("n1", Availability.DRAIN);
    world.pass(10);

    assertThat(world.waits("db")).containsExactly("n1 has volume data and is drained");
  }

  @Test
  void the_label_is_refused_while_a_task_is_about_to_start_away_from_the_data() {
    run(spec(mounting(service("db").replicas(1), "data")));
    world.hang(_ -> true);
    world.set("n1", Availability.DRAIN);
    world.pass(10);

    assertThatThrownBy(() -> world.deploy(DB))
        .hasMessageContaining("n1 has volume data, and a task runs on n2");
  }

  @Test
  void a_stack_rollback_is_checked_against_the_pin_that_it_keeps() {
    run(DB);
    world.label("n2", Map.of(Label.PIN.key() + "logs", PIN.values().iterator().next()));
    ServiceSpec both = spec(mounting(service("db").replicas(1), "data", "logs"));
    assertThatThrownBy(() ->
            world.change(draft ->
                SpecWrite.of(Cause.STACK_ROLLBACK, draft, world.now(), world.stored("db"), both)
                    .store()
                    .orThrow()))
        .hasMessageContaining("n2 has volume logs");
  }
}

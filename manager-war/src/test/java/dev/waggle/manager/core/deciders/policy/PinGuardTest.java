package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.mounting;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static dev.waggle.manager.core.deciders.policy.Specs.startingFirst;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.rest.warn.ServiceWarnings;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.reading.forecast.WhatIf;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.data.DataReport;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests volume pins for services created by the Docker API, on nodes that report their data. */
class PinGuardTest {
  private static final Map<String, String> PIN = Map.of("dev.waggle.volume.data", "here");
  private static final ServiceSpec DB =
      spec(mounting(service("db").replicas(1), "data"), "volumes=pinned");
  private final PolicyWorld world = new PolicyWorld();
  private final Disks disks = new Disks();

  PinGuardTest() {}

  private void run(ServiceSpec... specs) {
    world.deploy(specs);
    disks.settle(world);
  }

  private List<String> advice(String name) {
    return new DataAdvice(world.state(), VolumePins.of(world.state()), world.stored(name))
        .specWarnings();
  }

  private List<String> expectedByNewest() {
    Task newest =
        Collections.max(
            world.tasks("db"),
            Comparator.comparingLong(task -> task.bookkeeping().createdAtMillis()));
    return new TaskData(world.state(), newest).guard().orElseThrow().expected();
  }

  @Test
  void the_label_finds_a_volume_that_exists() {
    disks.fill("data", "n3");
    disks.of("n1").put("data", DataReport.Content.EMPTY);
    run(DB);
    assertThat(world.nodesOf("db")).containsExactly("n3");
  }

  @Test
  void a_silent_node_may_have_it_also_beside_a_copy() {
    disks.fill("data", "n2");
    disks.silent.add("n3");
    run(DB);
    assertThat(world.warnings())
        .singleElement()
        .asString()
        .contains(
            "n3 does not answer",
            "a copy is on n2",
            "docker node update --label-add dev.waggle.volume.data=here NODE");
    disks.silent.clear();
    run();
    assertThat(world.nodesOf("db")).containsExactly("n2");
  }

  @Test
  void between_copies_the_operator_decides() {
    disks.fill("data", "n2", "n3");
    run(DB);
    assertThat(world.waits("db"))
        .singleElement()
        .asString()
        .startsWith("n2 and n3 each have volume data");
    world.label("n3", PIN);
    run();
    assertThat(world.nodesOf("db")).containsExactly("n3");
  }

  @Test
  void a_forecast_does_not_wait_for_the_search() {
    assertThat(world.forecast().plan(world.write(DB)).toString())
        .doesNotContain("would be pending")
        .contains("1 task starts");
  }

  @ParameterizedTest
  @CsvSource({"pinned,0", "pinned-overlap,1"})
  void start_first_overlaps_only_with_its_label(String value, int stillWanted) {
    run(spec(mounting(startingFirst(service("db").replicas(1)), "data"), "volumes=" + value));
    world.force("db");
    assertThat(world.running("db")).hasSize(stillWanted);
    assertThat(advice("db").toString().contains("=pinned-overlap")).isEqualTo(stillWanted == 0);
    run();
    assertThat(world.status("db")).startsWith("completed");
  }

  @Test
  void jobs_and_single_replicas_follow_and_others_are_warned() {
    disks.fill("data", "n3");
    run(
        DB,
        spec(mounting(service("backup").job(3, 3), "data")),
        spec(mounting(service("admin").image("admin:1").replicas(1), "data")),
        spec(mounting(service("cache").replicas(1), "data"), "volumes=per-node"),
        spec(mounting(service("web").image("web:1").replicas(3), "data")));
    assertThat(world.nodesOf("backup")).containsExactly("n3", "n3", "n3");
    assertThat(world.nodesOf("admin")).containsExactly("n3");
    assertThat(world.nodesOf("cache")).containsExactly("n1");
    assertThat(world.nodesOf("web")).containsExactly("n1", "n2", "n3");
    assertThat(advice("web")).singleElement().asString().startsWith("volume data is pinned to n3");
  }

  @Test
  void replicas_on_one_volume_are_warned() {
    run(DB.withReplicas(2));
    assertThat(advice("db")).singleElement().asString().contains("all write to volume data");
  }

  @Test
  void a_node_may_create_a_pinned_volume_only_until_a_task_has_run() {
    world.label("n2", PIN);
    run();
    world.deploy(DB);
    assertThat(expectedByNewest()).isEmpty();
    run();
    run(DB.withReplicas(0));
    world.deploy(DB);
    assertThat(expectedByNewest()).containsExactly("data");
    run();
    assertThat(world.nodesOf("db")).containsExactly("n2");
  }

  @Test
  void a_pin_goes_when_its_services_and_its_volume_are_gone() {
    disks.fill("data", "n2");
    run(DB);
    world.submit(ServiceCommands.remove("db"));
    run();
    disks.of("n2").clear();
    disks.silent.add("n2");
    run();
    assertThat(world.node("n2").spec().labelsOrEmpty()).isEqualTo(PIN);
    disks.silent.clear();
    run();
    assertThat(world.node("n2").spec().labelsOrEmpty()).isEmpty();
  }

  @Test
  void a_new_service_may_start_afresh_before_the_old_pin_has_gone() {
    run(DB);
    world.submit(ServiceCommands.remove("db"));
    world.pass(3);
    world.deploy(DB);
    assertThat(expectedByNewest()).isEmpty();
  }

  @Test
  void scaling_down_stops_the_highest_slot() {
    run(spec(mounting(service("db").replicas(3), "data-{{.Task.Slot}}"), "volumes=pinned"));
    world.set("n1", Availability.DRAIN);
    world.scale("db", 2);
    assertThat(world.tasks("db"))
        .filteredOn(DesiredState::isWanted)
        .extracting(Task::slot)
        .containsExactlyInAnyOrder(1L, 2L);
  }

  @Test
  void a_drain_and_a_what_if_say_what_waits_and_what_to_do() {
    run(DB);
    assertThat(
            world
                .forecast()
                .plan(NodeCommands.setAvailability("n1", Availability.DRAIN, Optional.empty()))
                .warnings())
        .anyMatch(text ->
            text.contains(
                "waits for volume data on n1 until that node is active again. To run it elsewhere: \"waggle volume move data NODE\""));
    assertThat(
            world
                .forecast()
                .whatIf(
                    new WhatIf(Optional.of(List.of("n1")), Optional.empty()),
                    new LogMembers(List.of("m"), Set.of("m")))
                .warnings())
        .anyMatch(text -> text.contains("until that node is Ready again"));
  }

  @Test
  void without_a_pin_a_task_tries_its_last_node_but_does_not_wait_for_it() {
    run(spec(mounting(service("db").replicas(1), "data")));
    run(spec(service("other").replicas(3).constraints("node.hostname==n1")));
    world.force("db");
    run();
    world.end(world.running("db"), TaskState.FAILED);
    run();
    assertThat(world.nodesOf("db")).containsExactly("n1");
    world.set("n1", NodeState.DOWN);
    run();
    assertThat(world.nodesOf("db")).containsExactly("n2");
  }

  @Test
  void no_rebalancing_moves_data_in_an_images_volume() {
    world.set("n3", Availability.DRAIN);
    run(spec(service("db").replicas(3), "rebalance=auto"));
    Disks.report(world, "db", Task::key);
    world.set("n3", Availability.ACTIVE);
    world.pass(200);
    assertThat(world.nodesOf("db")).doesNotContain("n3");
    assertThat(world.explain("db")).contains("its tasks stay: it has data in its image's VOLUME");
  }

  @Test
  void a_pin_that_was_moved_expects_its_data() {
    run(DB);
    run(DB.withReplicas(0));
    world.label("n1", Map.of());
    world.label("n3", PIN);
    world.deploy(DB);
    assertThat(expectedByNewest()).containsExactly("data");
  }

  @Test
  void an_update_that_drops_the_mount_is_warned() {
    disks.fill("data", "n1");
    run(DB);
    run(spec(service("db").replicas(1)));
    assertThat(ServiceWarnings.ofStored(world.state(), world.stored("db"), DB))
        .singleElement()
        .asString()
        .contains("no longer mounts the pinned volume data");
  }

  @Test
  void a_last_node_that_starts_no_task_is_given_up() {
    run(spec(mounting(service("db").replicas(1), "data")));
    world.hang(task -> task.nodeId().equals(Optional.of(world.node("n1").id())));
    for (int i = 0; i < 5; i++) {
      world.end(
          world.tasks("db").stream().filter(DesiredState::isWanted).toList(), TaskState.FAILED);
      run();
    }
    assertThat(world.nodesOf("db")).containsExactly("n2");
  }

  @Test
  void start_first_without_a_pin_is_warned_and_not_drawn_to_the_old_task() {
    run(spec(mounting(startingFirst(service("db").replicas(1)), "data")));
    assertThat(advice("db")).singleElement().asString().endsWith("a database needs stop-first");
    world.force("db");
    run();
    assertThat(world.nodesOf("db")).containsExactly("n2");
  }
}

package dev.waggle.manager.core.reading.monitor;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.testing.NetworkFixtures.attachable;
import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.commands.stack.StackSwitch;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.policy.Specs;
import dev.waggle.manager.core.rules.network.IngressExtensions;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.LostData;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.PinNote;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SwarmMetricsTest {
  private static List<String> lines(ClusterState state) {
    return Exposition.of(SwarmMetrics.details(state, Map.of())).lines().toList();
  }

  @Test
  void the_last_backup_has_its_time() {
    ClusterState never = clusterWith(Clusters.cluster());
    Cluster cluster = never.cluster().orElseThrow();
    Optional<Instant> at = Optional.of(Instant.ofEpochSecond(1_800_000_000));
    ClusterState once =
        clusterWith(
            () -> Stream.of(cluster.withBookkeeping(cluster.bookkeeping().withBackedUpAt(at))));

    assertThat(lines(never)).contains("waggle_backup_last_timestamp_seconds 0");
    assertThat(lines(once)).contains("waggle_backup_last_timestamp_seconds 1800000000");
  }

  @Test
  void a_task_that_is_kept_unhealthy_is_counted() {
    PolicyWorld world = new PolicyWorld();
    world.deploy(Specs.spec(service("web").replicas(1), "replace-unhealthy=never"));
    world.pass(600);
    world.setUnhealthy(world.running("web"), true);
    world.pass(120);

    assertThat(lines(world.state()))
        .anyMatch(line -> line.matches("waggle_service_tasks_kept_unhealthy.*\"web\"} 1"));
  }

  @Test
  void a_job_has_the_times_of_its_verification_after_its_first_success() {
    PolicyWorld world = new PolicyWorld();
    world.deploy(Specs.spec(service("backup").job(1, 1), "cron=@yearly", "cron.verify=@daily"));
    world.pass(2);
    world.force("backup");
    world.pass(2);
    world.end(world.running("backup"), TaskState.COMPLETE);

    assertThat(lines(world.state()))
        .contains("waggle_job_verification_failed_timestamp_seconds{service=\"backup\"} 0")
        .anyMatch(
            line -> line.matches("waggle_job_verification_overdue_timestamp_seconds.* \\d{10}"));
  }

  @Test
  void a_stopped_job_has_its_times_while_a_service_of_its_stack_runs() {
    PolicyWorld world = new PolicyWorld();
    String[] labels = {"cron=@daily", "cron.verify=@weekly"};
    world.deploy(
        Specs.inShop(Specs.spec(Clusters.service("backup").job(1, 1), labels)),
        Specs.inShop(Specs.spec(Clusters.service("web"))));
    world.submit(StackSwitch.STOP.command("shop", new ServiceNames(List.of("shop_backup"))));
    assertThat(lines(world.state()))
        .filteredOn(line -> line.contains("shop_backup"))
        .satisfiesExactly(
            line -> assertThat(line).matches("waggle_job_last_success_timestamp_seconds.* 0"),
            line -> assertThat(line).matches("waggle_job_overdue_timestamp_seconds.* \\d{10}"));
    world.submit(StackSwitch.STOP.command("shop", new ServiceNames(List.of())));
    assertThat(lines(world.state())).noneMatch(line -> line.contains("shop_backup"));
  }

  @Test
  void data_that_started_empty_and_old_data_that_turned_up_are_named() {
    Node holder = Clusters.node("new").label("dev.waggle.volume.db", "here").build();
    Node back =
        NodePins.withMark(Clusters.node("back").build(), "files", PinNote.NONE.asGivenUp(true));
    Draft draft = new Draft(clusterWith(Clusters.cluster(), () -> Stream.of(holder, back)));
    LostData.keep(draft, Clusters.node("lost").label("dev.waggle.volume.db", "here").build());

    assertThat(lines(draft.state()))
        .filteredOn(line -> line.startsWith("waggle_data_"))
        .containsExactly(
            "waggle_data_started_empty{data=\"db\"} 1", "waggle_data_turned_up{data=\"files\"} 1");
  }

  @Test
  void the_swarm_has_its_age_so_that_a_first_backup_can_be_missed() {
    ClusterState state = clusterWith(Clusters.cluster());
    long created = state.cluster().orElseThrow().createdAt().getEpochSecond();

    assertThat(lines(state)).contains("waggle_swarm_created_timestamp_seconds " + created);
  }

  @Test
  void an_update_that_was_paused_or_rolled_back_by_itself_is_shown() {
    ClusterState state =
        clusterWith(
            service("paused").updateState(UpdateState.PAUSED),
            service("stuck").updateState(UpdateState.ROLLBACK_PAUSED),
            service("failed").updateState(UpdateState.ROLLBACK_COMPLETED),
            service("asked")
                .updateState(UpdateState.ROLLBACK_COMPLETED)
                .previously(service("asked")),
            service("fine").updateState(UpdateState.COMPLETED));

    assertThat(lines(state))
        .filteredOn(line -> line.matches("waggle_service_update_.* 1"))
        .containsExactlyInAnyOrder(
            "waggle_service_update_paused{service=\"paused\"} 1",
            "waggle_service_update_paused{service=\"stuck\"} 1",
            "waggle_service_update_rolled_back{service=\"failed\"} 1");
  }

  @Test
  void a_task_that_last_ran_on_a_dead_node_does_not_count_as_running() {
    ClusterState state =
        clusterWith(
            node("n1"),
            node("n2").down(),
            service("web").replicas(2),
            task("web", 1).on("n1").observed(TaskState.RUNNING),
            task("web", 2).on("n2").observed(TaskState.RUNNING),
            service("off").replicas(0));

    assertThat(lines(state))
        .contains(
            "waggle_services 2",
            "waggle_services_not_as_wanted 1",
            "waggle_service_replicas_desired{service=\"web\"} 2",
            "waggle_service_replicas_running{service=\"web\"} 1",
            "waggle_service_as_wanted{service=\"web\"} 0",
            "waggle_service_as_wanted{service=\"off\"} 1");
  }

  @Test
  void the_limit_on_labels_never_hides_the_service_that_is_in_trouble() {
    List<Clusters.Part> parts = new ArrayList<>(List.of(service("zz").replicas(1)));
    for (int i = 0; i < SwarmMetrics.MAX_SERVICES + 5; i++) {
      parts.add(service("s" + i + "x").replicas(0));
    }

    assertThat(lines(clusterWith(parts)))
        .filteredOn(line -> line.startsWith("waggle_service_as_wanted{"))
        .hasSize(SwarmMetrics.MAX_SERVICES)
        .contains("waggle_service_as_wanted{service=\"zz\"} 0");
  }

  @Test
  void an_ingress_that_was_enlarged_is_not_full_and_unused_slices_are_free() {
    NetworkedSwarm swarm = new NetworkedSwarm().with("n1", "n2");
    swarm.removeNetwork("ingress");
    swarm.create(overlay("ingress", "10.9.0.0/29").withIngress(Optional.of(true)));
    swarm.create(publishing(on("web", 2), 8080, 80));
    swarm.create(attachable(overlay("app", "10.7.0.0/24")));
    swarm.work();
    assertThat(lines(swarm.state()))
        .contains(
            "waggle_network_addresses_free{network=\"ingress\"} 0",
            "waggle_network_growable{network=\"ingress\"} 0",
            "waggle_network_addresses_free{network=\"app\"} 253");

    swarm.done(
        IngressExtensions.enlarge(new IngressExtensions.Enlargement(Optional.of("10.8.0.0/24"))));

    assertThat(lines(swarm.state()))
        .contains("waggle_network_addresses_free{network=\"ingress\"} 253")
        .noneMatch(line -> line.contains("ingress-2"));
  }

  @ParameterizedTest
  @CsvSource({"out of memory, 77", "the engine or its machine was shut down, 0"})
  void a_reboot_is_no_failure_of_a_service(String reason, int seconds) {
    PolicyWorld world = new PolicyWorld();
    world.deploy(service("web").replicas(1).build().spec());
    world.pass(8);
    TaskStatus failed =
        TaskStatus.of(Instant.ofEpochSecond(77), TaskState.FAILED, "started")
            .withErr(FrozenText.EXIT.text(255) + ": " + reason);
    world.change(draft ->
        draft.put(TaskTransitions.observed(world.running("web").getFirst(), failed, world.now())));

    assertThat(lines(world.state()))
        .contains("waggle_service_last_failure_timestamp_seconds{service=\"web\"} " + seconds);
  }

  @Test
  void a_service_that_keeps_failing_is_not_as_wanted_while_its_task_runs() {
    PolicyWorld world = new PolicyWorld();
    world.deploy(service("web").replicas(1).build().spec());
    for (int i = 0; i < 2; i++) {
      world.pass(8);
      world.end(world.running("web"), TaskState.FAILED);
    }
    world.pass(8);
    assertThat(Exposition.of(SwarmMetrics.details(world.state(), Map.of())))
        .contains(
            "replicas_running{service=\"web\"} 1",
            "as_wanted{service=\"web\"} 0",
            "repeated_failures{service=\"web\"} 2");
  }
}

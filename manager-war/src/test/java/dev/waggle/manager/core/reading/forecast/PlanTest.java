package dev.waggle.manager.core.reading.forecast;

import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.Clusters.taskOn;
import static dev.waggle.manager.core.reading.forecast.Futures.after;
import static dev.waggle.manager.core.reading.forecast.Futures.changes;
import static dev.waggle.manager.core.reading.forecast.Futures.image;
import static dev.waggle.manager.core.reading.forecast.Futures.nodes;
import static dev.waggle.manager.core.reading.forecast.Futures.running;
import static dev.waggle.manager.core.reading.forecast.Futures.scale;
import static dev.waggle.manager.core.reading.forecast.Futures.set;
import static dev.waggle.manager.core.reading.forecast.Futures.swarm;
import static dev.waggle.manager.core.reading.forecast.Futures.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceUpdate;
import dev.waggle.manager.core.leader.ControlLimits;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.AllOrNone;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountBuilder;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the plan for each kind of request. {@code ForecastSimTest} checks plans' accuracy. */
class PlanTest {
  private static final long GB = 1_000_000_000L;

  private final ClusterState web = swarm(running(service("web"), 5));

  private static Plan plan(ClusterState state, Command<?> command) {
    return Futures.of(state).plan(command);
  }

  @Test
  void scaling_up_says_where_the_new_tasks_go() {
    Plan plan = plan(web, scale("web", 7));

    assertThat(plan.title()).isEqualTo("Scale web");
    assertThat(plan.action()).isEqualTo("Start 2 tasks");
    assertThat(changes(plan)).containsExactly("web: Replicas 5 → 7");
    assertThat(nodes(plan)).containsExactly("n1 2>3", "n3 1>2");
    assertThat(plan.versions())
        .containsExactly(new ObjectVersion("service", Clusters.id("web"), "web", 1));
    assertThat(plan.nodesExact()).isTrue();
    assertThat(plan.warnings()).isEmpty();
  }

  @Test
  void scaling_down_is_not_destructive_but_removing_is() {
    Plan fewer = plan(web, scale("web", 2));
    Plan removal = plan(web, ServiceCommands.remove("web"));

    assertThat(fewer.action()).isEqualTo("Stop 3 tasks");
    assertThat(fewer.destructive()).isFalse();
    assertThat(removal.action()).isEqualTo("Remove web");
    assertThat(removal.summary()).containsExactly("5 tasks stop.");
    assertThat(removal.destructive()).isTrue();
  }

  @Test
  void a_request_that_changes_nothing_has_no_button() {
    Plan plan = plan(web, scale("web", 5));

    assertThat(plan.empty()).isTrue();
    assertThat(plan.action()).isEmpty();
    assertThat(plan.summary()).containsExactly("Nothing changes.");
  }

  @Test
  void an_update_replaces_one_task_at_a_time() {
    Plan plan = plan(web, image("web", "alpine:2"));

    assertThat(plan.action()).isEqualTo("Replace 5 tasks");
    assertThat(changes(plan)).containsExactly("web: Image alpine → alpine:2");
    assertThat(plan.summary())
        .containsExactly("5 tasks are replaced, one at a time.", "Never fewer than 4 of 5 run.");
    assertThat(plan.takes()).hasSeconds(15);
    assertThat(plan.nodesExact()).isTrue();
  }

  @Test
  void parallelism_delay_and_order_set_the_pace() {
    ServiceFixture paced =
        service("web")
            .updating(config ->
                config
                    .withParallelism(2L)
                    .withDelay(Duration.ofMinutes(1))
                    .withOrder("start-first"));
    Plan plan = plan(swarm(running(paced, 5)), image("web", "alpine:2"));

    assertThat(plan.summary())
        .containsExactly("5 tasks are replaced, 2 at a time.", "Never fewer than 5 of 5 run.");
    assertThat(plan.takes().toMinutes()).isEqualTo(2);
    assertThat(plan.exact()).isTrue();
    assertThat(plan.nodesExact()).as("depends on which of two tasks starts first").isFalse();
  }

  @Test
  void a_restart_of_the_only_task_warns_of_the_gap() {
    Command<?> force =
        new ServiceAdjustment(Optional.empty(), Optional.empty(), true, Optional.empty(), true)
            .command("db");
    Plan plan = plan(swarm(running(service("db"), 1)), force);

    assertThat(plan.title()).isEqualTo("Restart db");
    assertThat(plan.warnings()).containsExactly("No task of db runs for a while.");
  }

  @Test
  void a_rollback_goes_at_the_pace_of_the_rollback_config() {
    ServiceFixture earlier =
        service("web").replicas(4).image("old").rollingBack(config -> config.withParallelism(0L));
    ClusterState state = swarm(running(service("web").previously(earlier.specVersion(7)), 4));
    ServiceUpdate sent =
        new ServiceUpdate(1, earlier.build().spec(), Optional.empty(), ServiceUpdate.AuthFrom.SPEC);
    Plan plan = plan(state, ServiceCommands.rollback("web", sent));

    assertThat(plan.title()).isEqualTo("Roll back web");
    assertThat(plan.summary()).startsWith("4 tasks are replaced, all at once.");
  }

  @Test
  void an_update_that_fits_nowhere_costs_one_task_and_never_ends() {
    Plan plan =
        plan(web, update("web", service("web").replicas(5).reserve(0, 9 * GB).build().spec()));

    assertThat(plan.stop()).isEqualTo(1);
    assertThat(plan.destructive()).isTrue();
    assertThat(plan.waiting().getFirst().text())
        .isEqualTo(
            "1 task of web would be pending: no suitable node (insufficient resources on 3 nodes).");
    assertThat(plan.warnings())
        .contains(
            "Only 4 tasks of web run afterwards, instead of 5.",
            "The update of web would not finish while its new tasks are pending.");
  }

  @Test
  void the_nodes_are_not_certain_if_the_first_pull_decides_which_task_stops() {
    ServiceFixture nowhere = service("web").replicas(5).constraints("node.labels.disk==ssd");
    Plan plan = plan(web, update("web", nowhere.build().spec()));

    assertThat(plan.exact()).isTrue();
    assertThat(plan.nodesExact()).isFalse();
  }

  @Test
  void the_nodes_are_not_certain_if_another_service_is_placed_during_the_pull() {
    ClusterState state = swarm(running(service("web"), 2), running(service("db"), 1));
    Command<?> both = AllOrNone.of(List.of(image("db", "alpine:2"), scale("web", 3)));

    assertThat(plan(state, both).nodesExact()).isFalse();
  }

  @Test
  void an_update_stops_a_spared_task_as_soon_as_its_pending_one_has_a_node() {
    ServiceFixture next = service("web").replicas(2).image("alpine:2").specVersion(1).begun(1, 2);
    Task pending = task("web", 2).specVersion(1).inRun(1).observed(TaskState.PENDING).build();
    ClusterState state =
        swarm(
            next.updating(config -> config.withParallelism(0L)),
            service("web").specOnly(),
            task("web", 1).on("n1"),
            () -> Stream.of(pending.withStatus(pending.status().withErr("no suitable node"))));
    for (String node : List.of("n1", "n2", "n3")) {
      state = after(state, set(node, Availability.PAUSE));
    }

    assertThat(plan(state, set("n2", Availability.ACTIVE)).services().getFirst().fewestRunning())
        .isZero();
  }

  @Test
  void a_drain_moves_what_can_move_and_names_what_cannot() {
    ClusterState state =
        swarm(
            node("n1").label("disk", "ssd"),
            running(service("web"), 5),
            running(service("db").constraints("node.labels.disk==ssd"), 1),
            service("agent").global(),
            taskOn("agent", "n1"),
            taskOn("agent", "n2"),
            taskOn("agent", "n3"));
    Plan plan = plan(state, set("n1", Availability.DRAIN));

    assertThat(plan.title()).isEqualTo("Drain n1");
    assertThat(nodes(plan)).containsExactly("n1 4>0", "n2 3>4", "n3 2>3");
    assertThat(plan.summary())
        .startsWith(
            "2 tasks move to other nodes.",
            "2 more tasks stop.",
            "1 task would be pending, without a node.");
    assertThat(plan.waiting().getFirst().tasks()).containsExactly("db.1");
    assertThat(plan.services().getFirst().name()).as("the worst off").isEqualTo("db");
    assertThat(plan.warnings()).containsExactly("No task of db runs afterwards.");
  }

  private static ServiceFixture database(Optional<String> source) {
    Mount volume =
        MountBuilder.builder()
            .type(Optional.of("volume"))
            .source(source)
            .target(Optional.of("/data"))
            .extra(Extra.NONE)
            .build();
    return service("db")
        .task(task -> task.withContainerSpec(task.containerOrEmpty().withMounts(List.of(volume))));
  }

  @Test
  void a_task_that_leaves_its_local_volume_behind_is_warned_of() {
    ServiceFixture db = database(Optional.empty());
    Plan plan = plan(swarm(running(db, 1)), set("n1", Availability.DRAIN));

    assertThat(plan.action()).isEqualTo("Move 1 task");
    assertThat(plan.warnings()).anyMatch(warning -> warning.contains("stays behind"));
  }

  @Test
  void a_task_that_waits_for_its_data_does_not_make_room_scarce() {
    ClusterState state =
        swarm(
            Clusters.cluster(),
            node("n1").label("dev.waggle.volume.data", "here"),
            running(database(Optional.of("data")), 1),
            running(service("web"), 5));
    WhatIf loss = new WhatIf(Optional.of(List.of("n1", "n2")), Optional.empty());

    Plan plan = Futures.of(state).whatIf(loss, Futures.ONE_MANAGER);

    assertThat(plan.waiting().getFirst().tasks()).containsExactly("db.1");
    assertThat(plan.warnings()).noneMatch(warning -> warning.contains("Room is scarce"));
  }

  @Test
  void nor_does_the_search_for_the_data_of_a_new_service() {
    ServiceSpec db =
        database(Optional.of("data"))
            .build()
            .spec()
            .withLabels(Optional.of(Map.of("dev.waggle.volumes", "pinned")));
    Plan plan =
        plan(
            swarm(Clusters.cluster(), running(service("web"), 1)),
            AllOrNone.of(List.of(ServiceCommands.create(db, Optional.empty()), scale("web", 3))));

    assertThat(plan.start()).isEqualTo(3);
    assertThat(plan.warnings()).noneMatch(warning -> warning.contains("Room is scarce"));
  }

  @Test
  void a_pause_moves_nothing() {
    Plan plan = plan(web, set("n1", Availability.PAUSE));

    assertThat(plan.action()).isEqualTo("Pause n1");
    assertThat(plan.summary()).containsExactly("No task starts or stops.");
    assertThat(nodes(plan)).containsExactly("n1 2>2");
  }

  @Test
  void a_new_global_service_skips_the_node_that_does_not_answer() {
    Command<?> create =
        ServiceCommands.create(service("agent").global().build().spec(), Optional.empty());
    Plan plan =
        Futures.of(web, node -> !node.equals(nodeId("n2")), ControlLimits.DEFAULT, () -> 0)
            .plan(create);

    assertThat(plan.action()).isEqualTo("Create agent");
    assertThat(nodes(plan)).containsExactly("n1 0>1", "n3 0>1");
    assertThat(plan.waiting().getFirst().tasks()).containsExactly("agent.n2");
    assertThat(plan.services().getFirst().id()).as("it will have another").isEmpty();
    assertThat(plan.versions()).isEmpty();
  }

  @Test
  void a_job_runs_to_its_end() {
    Plan plan =
        plan(
            web, ServiceCommands.create(service("job").job(2, 5).build().spec(), Optional.empty()));

    assertThat(List.of(plan.start(), plan.stop(), plan.services().getFirst().after()))
        .containsExactly(5, 0, 0);
    assertThat(plan.warnings()).isEmpty();
  }

  @Test
  void what_would_happen_anyway_is_not_counted() {
    ClusterState updating = after(web, image("web", "alpine:2"));
    Plan scaled = plan(updating, scale("web", 6));

    assertThat(List.of(scaled.start(), scaled.stop())).containsExactly(1, 0);
    assertThat(scaled.exact()).isFalse();
    assertThat(scaled.warnings()).anyMatch(warning -> warning.contains("already"));
    assertThat(plan(updating, image("web", "alpine:3")).action()).isEqualTo("Replace 5 tasks");
  }

  @Test
  void the_update_of_another_service_stays_out_of_the_plan() {
    ClusterState state =
        after(
            swarm(running(service("web"), 5), running(service("db"), 1)), image("web", "alpine:2"));
    Plan plan = plan(state, scale("db", 2));

    assertThat(plan.services()).extracting(Plan.PlannedService::name).containsExactly("db");
    assertThat(plan.takes()).isEqualTo(Duration.ofSeconds(2));
  }

  @Test
  void room_that_a_stopping_task_holds_is_about_to_be_free() {
    ClusterState state =
        swarm(
            running(service("web").reserve(0, 5 * GB), 2),
            service("old").replicas(0).reserve(0, 5 * GB),
            task("old", 1).on("n3").desired(TaskState.REMOVE));
    Plan plan = plan(state, scale("web", 3));

    assertThat(nodes(plan)).containsExactly("n3 0>1");
    assertThat(plan.waitingTotal()).isZero();
  }

  @Test
  void the_nodes_are_not_certain_while_another_service_frees_room() {
    ClusterState state =
        swarm(
            service("web").replicas(0).reserve(0, 5 * GB),
            service("old").replicas(0).reserve(0, 5 * GB),
            task("old", 1).on("n1").desired(TaskState.REMOVE));

    assertThat(plan(state, scale("web", 1)).nodesExact()).isFalse();
  }

  @Test
  void a_pause_is_not_blamed_for_an_update_that_is_under_way() {
    ClusterState state = after(web, image("web", "alpine:2"));

    assertThat(plan(state, set("n1", Availability.PAUSE)).stop()).isZero();
    assertThat(plan(state, set("n1", Availability.DRAIN)).stop())
        .as("two on n1, of which one moves with the old release and is updated later")
        .isEqualTo(3);
  }

  @Test
  void a_task_on_a_node_that_does_not_answer_is_waited_for() {
    Plan plan =
        Futures.of(
                swarm(running(service("db"), 1)),
                node -> !node.equals(nodeId("n1")),
                ControlLimits.DEFAULT,
                () -> 0)
            .plan(image("db", "alpine:2"));

    assertThat(plan.takes()).as("stop grace period, patience, start").hasSeconds(72);
    assertThat(plan.warnings().getFirst()).startsWith("The leader gets no answer from n1.");
  }

  @Test
  void a_removal_lets_waiting_tasks_of_another_service_start() {
    ClusterState state =
        swarm(
            running(service("old").reserve(0, 5 * GB), 3),
            service("web").reserve(0, 5 * GB),
            task("web", 1).observed(TaskState.PENDING));

    assertThat(plan(state, ServiceCommands.remove("old")).summary())
        .startsWith("1 task starts.", "3 tasks stop.");
  }

  @Test
  void a_request_is_refused_as_the_leader_would_refuse_it() {
    ControlLimits small = ControlLimits.forHeap(0);

    assertThatThrownBy(() -> plan(web, scale("nothing", 1)))
        .hasMessage("service nothing not found");
    assertThatThrownBy(() -> Futures.of(web, _ -> true, small, () -> 0).plan(scale("web", 5_000)))
        .hasMessageContaining("the managers have memory for");
  }
}

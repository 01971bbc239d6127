package dev.waggle.manager.core.deciders.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.reading.policy.AutoscaleReport;
import dev.waggle.manager.core.reading.policy.PolicyReport;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.usage.UsageHour;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.ScaleStep;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.Placement;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.usage.Use;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AutoscalerTest {
  private static final long TARGET = 50_000_000;
  static final ServiceSpec API =
      EngineJson.api()
          .fromJson(
              """
              {"Name":"api","Labels":{"dev.waggle.autoscale":"2-20","dev.waggle.autoscale.cpu":"50%"},
               "TaskTemplate":{"ContainerSpec":{"Image":"api:1"},
                "Resources":{"Reservations":{"NanoCPUs":100000000},"Limits":{"MemoryBytes":100000000}}}}
              """,
              ServiceSpec.class);

  private final PolicyWorld world = new PolicyWorld();

  @BeforeEach
  void deploy() {
    world.deploy(API);
    load(2, 100);
  }

  /** Spreads a load that needs {@code tasks} tasks over the running ones, and advances time. */
  private void load(double tasks, long seconds) {
    world.use(_ -> Use.of((long) (tasks * TARGET / Math.max(1, world.running("api").size())), 1));
    world.pass(seconds);
  }

  private long replicas() {
    return world.stored("api").spec().replicas();
  }

  private List<Long> steps() {
    return world.stored("api").scaleSteps().stream()
        .sorted(Comparator.comparingLong(ScaleStep::atMillis))
        .map(ScaleStep::to)
        .toList();
  }

  private static ServiceSpec labelled(String suffix, String value) {
    Map<String, String> labels = new TreeMap<>(API.labelsOrEmpty());
    labels.put("dev.waggle.autoscale" + suffix, value);
    return API.withLabels(labels);
  }

  @Test
  void fourfold_load_has_its_replicas_within_two_minutes_and_then_writes_nothing() {
    load(8, 120);
    assertThat(world.running("api")).hasSize(8);
    assertThat(world.stored("api").previousSpec()).isEmpty();
    int entries = world.entries().size();
    load(8.7, 900);
    assertThat(world.entries()).hasSize(entries);
  }

  @Test
  void tasks_that_idle_because_they_are_unhealthy_are_not_scaled_away() {
    world.deploy(Specs.labelled(API, "replace-unhealthy=never"));
    load(8, 200);
    world.setUnhealthy(world.running("api"), true);
    load(0, 900);

    assertThat(replicas()).isEqualTo(8);
  }

  @Test
  void a_step_doubles_or_adds_four_and_a_new_leader_keeps_the_pace() {
    load(100, 20);
    world.newLeader(Duration.ZERO);
    world.pass(40);
    assertThat(steps()).containsExactly(6L);
    world.pass(200);
    assertThat(steps()).containsExactly(6L, 12L, 20L);
  }

  @Test
  void it_shrinks_to_the_highest_need_that_this_leader_has_watched() {
    load(8, 200);
    load(1, 280);
    world.newLeader(Duration.ZERO);
    load(1, 100);
    load(5, 50);
    load(1, 140);
    assertThat(replicas()).isEqualTo(8);
    world.pass(40);
    assertThat(replicas()).isEqualTo(5);
    world.pass(300);
    assertThat(world.running("api")).hasSize(2);
  }

  @Test
  void a_manager_that_leads_again_has_not_watched_the_time_between() {
    load(8, 200);
    load(1, 280);
    world.change(Draft::requestFullCheck);
    world.pass(280);
    assertThat(replicas()).isEqualTo(8);
    world.pass(40);
    assertThat(replicas()).isEqualTo(2);
  }

  @Test
  void missing_figures_cause_no_step() {
    load(8, 200);
    world.use(task -> task.slot() > 4 ? Use.UNKNOWN : Use.of(0, 1));
    world.pass(600);
    world.use(task -> task.slot() > 4 ? Use.UNKNOWN : Use.of(2 * TARGET, 1));
    world.pass(600);
    world.stopMeasuring();
    world.pass(600);
    assertThat(steps()).containsExactly(4L, 8L);
  }

  @Test
  void the_cost_of_starting_does_not_count() {
    world.use(task ->
        Use.of(
            world.now().clusterMillis() - task.bookkeeping().statusAppliedAtMillis() < 30_000
                ? 20 * TARGET
                : TARGET,
            1));
    world.end(world.running("api"), TaskState.FAILED);
    world.pass(100);
    assertThat(steps()).isEmpty();
  }

  @Test
  void the_larger_need_counts_and_a_limit_stands_in_for_a_reservation() {
    world.deploy(labelled(".memory", "20%"));
    world.use(_ -> Use.of(0, 100_000_000 / world.running("api").size()));
    world.pass(600);
    assertThat(replicas()).isEqualTo(5);
  }

  @Test
  void tasks_without_a_node_stop_the_growth_and_go_with_the_load() {
    Stream.of("n1", "n2", "n3").forEach(node -> world.set(node, Availability.PAUSE));
    load(100, 600);
    assertThat(steps()).containsExactly(6L);
    assertThat(world.explain("api")).contains("it does not grow while a task has no node");
    load(0.1, 400);
    assertThat(replicas()).isEqualTo(2);
  }

  @Test
  void the_old_release_scales_once_the_update_has_paused() {
    world.hang(_ -> true);
    world.force("api");
    load(8, 10);
    long failed = world.stored("api").bookkeeping().specVersion();
    world.hang(task -> task.bookkeeping().specVersion() == failed);
    world.end(
        world.tasks("api").stream().filter(task -> task.state() == TaskState.ASSIGNED).toList(),
        TaskState.FAILED);
    world.pass(200);
    assertThat(world.running("api")).hasSize(7);
    assertThat(world.status("api")).startsWith("paused");
  }

  private void deployForNoNode() {
    Placement nowhere =
        Clusters.service("api")
            .constraints("node.labels.new==yes")
            .build()
            .spec()
            .taskTemplateOrEmpty()
            .placementOrDefault();
    world.deploy(
        API.withTaskTemplate(API.taskTemplateOrEmpty().withPlacement(Optional.of(nowhere))));
  }

  @Test
  void the_old_release_only_grows_while_the_new_one_fits_on_no_node() {
    deployForNoNode();
    load(4, 100);
    List<Task> grown = world.running("api");
    load(0, 700);
    assertThat(world.running("api")).hasSizeGreaterThan(2).containsAll(grown);
    assertThat(world.warnings())
        .singleElement()
        .asString()
        .contains("it does not scale down while its update waits for a node");
  }

  @Test
  void a_task_that_an_earlier_update_left_without_a_node_does_not_stop_the_growth() {
    deployForNoNode();
    world.hang(_ -> true);
    load(4, 50);
    world.deploy(API.withTaskTemplate(API.taskTemplateOrEmpty().withForceUpdate(Optional.of(1L))));
    world.pass(2);
    long failed = world.stored("api").bookkeeping().specVersion();
    world.hang(task -> task.bookkeeping().specVersion() == failed);
    world.end(
        world.tasks("api").stream()
            .filter(task -> task.bookkeeping().specVersion() == failed)
            .toList(),
        TaskState.FAILED);
    long before = replicas();
    load(12, 200);
    assertThat(world.status("api")).startsWith("paused");
    assertThat(world.waits("api")).anyMatch(why -> why.contains("no suitable node"));
    assertThat(replicas()).isGreaterThan(before);
    assertThat(world.explain("api")).doesNotContain("it does not grow while a task has no node");
  }

  @Test
  void the_old_release_scales_while_a_failed_migration_holds_the_update() {
    ServiceSpec migrate = Specs.spec(Clusters.service("migrate").job(1, 1).restart("none"));
    ServiceSpec api = Specs.labelled(API, "depends-on=migrate");
    world.deploy(migrate, api);
    world.pass(2);
    world.end(world.running("migrate"), TaskState.FAILED);
    world.force("api");
    load(4, 50);
    assertThat(world.status("api")).startsWith("paused");
    assertThat(world.running("api")).hasSizeGreaterThan(2);
  }

  @Test
  void updates_and_rollbacks_keep_the_count_within_the_range() {
    long version = world.stored("api").version().index();
    load(8, 120);
    world.submit(PolicyWorld.update(API.withReplicas(3), version));
    assertThat(AutoscaleReport.ignoredCountWarning(world.stored("api"), API.withReplicas(3)))
        .get()
        .asString()
        .startsWith("api has 8 replicas, because it autoscales within 2-20");
    assertThat(AutoscaleReport.ignoredCountWarning(world.stored("api"), API)).isEmpty();
    world.deploy(labelled("", "1-5"));
    assertThat(replicas()).isEqualTo(5);
    world.rollBack("api");
    assertThat(replicas()).isEqualTo(5);
    assertThatThrownBy(() ->
            world.submit(
                new ServiceAdjustment(
                        Optional.of(3L), Optional.empty(), false, Optional.empty(), true)
                    .command("api")))
        .hasMessageContaining("scale it to 0");
  }

  @Test
  void zero_stops_it_until_a_client_sends_more() {
    world.scale("api", 0);
    load(8, 100);
    assertThat(world.explain("api")).containsExactly("takes no step while it is scaled to 0");
    assertThat(world.dueMillis()).isEqualTo(Long.MAX_VALUE);
    world.scale("api", 7);
    assertThat(replicas()).isEqualTo(7);
  }

  @Test
  void a_lasting_need_beyond_the_maximum_is_a_warning() {
    load(30, 590);
    assertThat(world.warnings()).isEmpty();
    world.pass(200);
    world.newLeader(Duration.ZERO);
    assertThat(world.warnings()).singleElement().asString().contains("more than its 20 replicas");
    load(19, 50);
    assertThat(world.warnings()).isEmpty();
  }

  @Test
  void the_swarm_must_have_room_for_the_maximum() {
    long wanted = world.state().desiredObjects();
    world.deploy(labelled("", "2-120"));
    assertThat(world.state().desiredObjects()).isEqualTo(wanted + 100);
  }

  @Test
  void a_step_is_explained_with_its_figures() {
    load(8, 40);
    String step = "autoscaled from 2 to 4: 2 tasks use 0.2 CPU, with a target of 0.05 CPU each";
    Service api = world.stored("api");
    assertThat(
            AutoscaleReport.withUsage(
                    PolicyReport.of(world.state(), api, _ -> true).getFirst(),
                    world.state(),
                    api,
                    world.figures())
                .facts())
        .map(PolicyReport.PolicyFact::text)
        .containsExactly(
            "now 2 tasks use 0.2 CPU, with a target of 0.05 CPU each (2 more without figures): it stays at 4",
            step);
    assertThat(world.figures().serviceHours().get(api.id()).orElseThrow().marks())
        .map(UsageHour.Mark::text)
        .containsExactly("created", step);
  }

  @Test
  void an_update_does_not_wait_for_replicas_that_never_had_room() {
    TaskSpec task = API.taskTemplateOrEmpty();
    world.deploy(API.withTaskTemplate(task.withPlacement(Placement.ANYWHERE.withMaxReplicas(1L))));
    load(100, 200);
    assertThat(replicas()).isEqualTo(6);
    world.force("api");
    load(3, 60);
    assertThat(world.status("api")).startsWith("completed");
    assertThat(world.running("api")).hasSize(3);
  }

  @Test
  void an_update_that_fits_nowhere_gives_up_no_replica_that_has_run() {
    load(4, 200);
    Stream.of("n1", "n2", "n3").forEach(node -> world.set(node, Availability.PAUSE));
    world.force("api");
    world.pass(700);
    assertThat(replicas()).isEqualTo(4);
    assertThat(world.warnings())
        .singleElement()
        .asString()
        .contains("it does not scale down while its update waits for a node");
  }

  @Test
  void a_waiting_update_stops_autoscaling_if_no_release_has_run() {
    Stream.of("n1", "n2", "n3").forEach(node -> world.set(node, Availability.PAUSE));
    world.deploy(API.withName("web"));
    world.pass(60);
    world.force("web");
    world.pass(60);
    assertThat(world.warnings())
        .singleElement()
        .asString()
        .contains("web: it does not autoscale while its update waits for a node");
  }

  private void failNewestTask() {
    world.end(
        List.of(
            Collections.max(
                world.running("api"),
                Comparator.comparingLong(task -> task.bookkeeping().createdAtMillis()))),
        TaskState.FAILED);
  }

  @Test
  void an_update_that_paused_at_its_last_task_stops_nothing() {
    world.force("api");
    world.pass(5);
    failNewestTask();
    load(8, 200);
    assertThat(world.status("api")).startsWith("paused");
    assertThat(replicas()).isEqualTo(8);
    assertThat(world.warnings()).isEmpty();
  }

  @Test
  void a_failed_release_without_the_labels_goes_back_to_the_full_count() {
    load(8, 200);
    world.deploy(
        API.withLabels(Map.of())
            .withTaskTemplate(API.taskTemplateOrEmpty().withForceUpdate(Optional.of(1L)))
            .withUpdateConfig(
                Optional.of(
                    EngineJson.api()
                        .fromJson("{\"FailureAction\":\"rollback\"}", UpdateConfig.class))));
    world.pass(3);
    failNewestTask();
    assertThat(replicas()).isEqualTo(8);
  }

  @Test
  void throttled_tasks_get_help_although_a_slot_is_dead() {
    world.deploy(
        API.withTaskTemplate(
            EngineJson.api()
                .fromJson(
                    "{'ContainerSpec':{'Image':'a'},'RestartPolicy':{'Condition':'none'},'Resources':{'Limits':{'NanoCPUs':100000000}}}"
                        .replace('\'', '"'),
                    TaskSpec.class)));
    world.pass(60);
    failNewestTask();
    world.pass(200);
    assertThat(world.running("api")).hasSize(2);
  }
}

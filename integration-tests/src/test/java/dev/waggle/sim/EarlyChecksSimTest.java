package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.task.CheckSchedule;
import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.deciders.policy.Dependencies;
import dev.waggle.manager.core.deciders.stack.ServiceRollout;
import dev.waggle.manager.core.deciders.update.UpdateRetry;
import dev.waggle.manager.core.reading.lists.TaskList;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.check.Invariants;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Early health checks make starts quick, and a bad release stops no more tasks for them. */
class EarlyChecksSimTest {
  private static final String APP = "app";
  private static final String OLD = "old-ready2";
  private static final String GOOD = "new-ready2";
  private static final String BAD = "new-ready2-exit20";
  private static final long INTERVAL = CheckSchedule.DEFAULT.interval().toMillis();

  private final Simulation world = new Simulation(1);
  private final Workload work = new Workload(world);
  private final Operator operator = work.operator();

  @ParameterizedTest
  @ValueSource(strings = {"start-first", "stop-first"})
  void only_the_first_task_of_an_update_waits_for_a_regular_check(String order) {
    begin(Operator.pinging(APP, 3), order, 1);
    release(GOOD);
    world.pass(INTERVAL - 2_000);
    assertThat(wanted(GOOD)).hasSize(1);
    assertThat(operator.spread(APP).values().stream().mapToInt(count -> count).sum()).isEqualTo(3);
    assertThat(new ServiceRollout(world.state(), app(), 0).progress().toString())
        .contains("waits for the first new task");
    await(UpdateState.COMPLETED, INTERVAL);
  }

  @Test
  void a_rollback_is_quick_where_no_healthy_task_is_at_stake() {
    begin(Operator.pinging(APP, 1), "stop-first", 1);
    release(BAD);
    await(UpdateState.PAUSED, INTERVAL);
    operator.rollback(APP);
    await(UpdateState.ROLLBACK_COMPLETED, INTERVAL / 2);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 3})
  void a_rollback_from_a_healthy_release_needs_its_own_proof(long replicas) {
    begin(Operator.pinging(APP, replicas), "stop-first", 1);
    release(GOOD);
    await(UpdateState.COMPLETED, 2 * INTERVAL);
    operator.rollback(APP);
    crashAfter(20_000, awaitProvisional());
    await(UpdateState.ROLLBACK_PAUSED, INTERVAL);
    assertThat(wanted(GOOD)).hasSize((int) replicas - 1);
  }

  @Test
  void tasks_on_other_nodes_do_not_prove_a_new_placement() {
    begin(Operator.pinging(APP, 3), "stop-first", 1);
    var move =
        Mishap.constraints("node.id==" + wanted(OLD).getFirst().nodeId().orElseThrow().value());
    operator.attempt("move", _ -> Operator.changed(app(), move));
    crashAfter(20_000, awaitProvisional());
    await(UpdateState.PAUSED, INTERVAL);
  }

  @ParameterizedTest
  @CsvSource({"start-first, 20, PAUSED", "stop-first, 20, PAUSED", "stop-first, 45, COMPLETED"})
  void a_later_task_is_monitored_as_long_as_with_regular_checks(
      String order, long seconds, UpdateState end) {
    begin(
        Mishap.config(config -> config.withDelay(Duration.ofSeconds(50)))
            .apply(Operator.pinging(APP, 3)),
        order,
        1);
    release(GOOD);
    world.await("the second task", 4 * INTERVAL, () -> wanted(GOOD).size() == 2);
    crashAfter(
        seconds * 1_000, Collections.max(wanted(GOOD), Comparator.comparing(Task::createdAt)));
    await(end, 2 * INTERVAL);
  }

  @ParameterizedTest
  @CsvSource({"60, 0, 55, 4", "5, 10, 20, 2"})
  void the_pace_is_regular_for_an_interval_and_a_long_monitor_period(
      long monitor, long startPeriod, long crash, int spared) {
    Healthcheck check =
        EngineJson.api()
            .fromJson("{\"StartPeriod\":" + startPeriod * 1_000_000_000 + "}", Healthcheck.class);
    begin(
        Mishap.task(task ->
                task.withContainerSpec(task.containerOrEmpty().withHealthcheck(Optional.of(check))))
            .apply(Operator.pinging(APP, 6)),
        "stop-first",
        1);
    var change =
        Mishap.config(config -> config.withMonitor(Duration.ofSeconds(monitor)))
            .andThen(Mishap.image(GOOD + "-exit" + crash));
    operator.attempt("release", _ -> Operator.changed(app(), change::apply));
    world.pass((crash + 2) * 1_000);
    assertThat(wanted(OLD)).hasSizeGreaterThanOrEqualTo(spared);
  }

  @Test
  void a_new_dependency_of_a_live_service_must_pass_a_regular_check() {
    begin(Operator.pinging(APP, 3), "stop-first", 1);
    operator.update(
        APP,
        GOOD,
        spec -> has(spec.taskTemplateOrEmpty(), GOOD),
        spec -> PolicySpecs.labelled(Mishap.image(GOOD).apply(spec), "depends-on", "api"));
    operator.create(Mishap.image(BAD).apply(Operator.pinging("api", 1)));
    world.pass(2 * INTERVAL);
    assertThat(wanted(OLD)).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_dependency_that_starts_for_the_first_time_must_pass_a_regular_check(
      boolean isFirstDeploy) {
    work.begin(1, 0);
    operator.create(
        PolicySpecs.labelled(
            Mishap.image(OLD).apply(Operator.pinging(APP, 1)), "depends-on", "db"));
    if (!isFirstDeploy) {
      operator.create(Operator.pinging("db", 1));
      operator.awaitRunning(APP, 1, 2 * INTERVAL);
      operator.scale(APP, 0);
      operator.remove("db");
      world.pass(INTERVAL);
    }
    operator.create(
        PolicySpecs.pinned(Mishap.image(GOOD).apply(Operator.pinging("db", 1)), "empty"));
    operator.scale(APP, 1);

    world.pass(INTERVAL - 5_000);
    assertThat(wanted(GOOD)).map(Task::state).containsExactly(TaskState.RUNNING);
    assertThat(wanted(OLD)).map(Task::state).containsExactly(TaskState.PENDING);
    operator.awaitRunning(APP, 1, INTERVAL);
  }

  @ParameterizedTest
  @CsvSource({
    "start-first, exit20, 3, 1, 3",
    "start-first, sick20, global, 2, 4",
    "stop-first, exit20, 1, 1, 0",
    "stop-first, sick20, 3, 2, 1",
    "stop-first, exit20, global, 1, 3"
  })
  void a_release_that_fails_before_a_regular_check_pauses(
      String order, String fault, String replicas, long parallelism, int spared) {
    begin(
        replicas.equals("global")
            ? Operator.pinging(APP, 1).withMode(new ServiceMode.Global())
            : Operator.pinging(APP, Long.parseLong(replicas)),
        order,
        parallelism);
    release(GOOD + "-" + fault);
    await(UpdateState.PAUSED, 4 * INTERVAL);
    world.pass(INTERVAL);
    assertThat(wanted(OLD)).hasSize(spared);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "agent", "leader", "release", "retry"})
  void a_provisional_task_proves_nothing_after_a_new(String what) {
    begin(Operator.pinging(APP, 3), "stop-first", 1);
    release(BAD);
    SimHost host = awaitProvisional().nodeId().flatMap(world::hostOf).orElseThrow();
    switch (what) {
      case "node" -> operator.availability(host, Availability.DRAIN);
      case "agent" -> host.restartProcess();
      case "leader" -> world.leader().orElseThrow().host().restartProcess();
      case "release" -> release("very-" + BAD);
      default -> {
        await(UpdateState.PAUSED, INTERVAL);
        awaitProvisional();
        operator.attempt(
            "retry",
            _ ->
                (Command<Boolean>)
                    (draft, context) -> {
                      UpdateRetry.begin(draft, app(), context);
                      return Verdict.accepted(true);
                    });
      }
    }
    await(UpdateState.PAUSED, 2 * INTERVAL);
    assertThat(wanted(OLD)).hasSize(2);
  }

  @Test
  void the_docker_cli_and_dependents_wait_for_a_provisional_task() {
    begin(Operator.pinging(APP, 1), "stop-first", 1);
    release(GOOD);
    awaitProvisional();
    assertThat(TaskList.of(world.state(), Map.of("_up-to-date", List.of("true"))).orThrow())
        .extracting(Task::state)
        .containsExactly(TaskState.STARTING);
    assertThat(new Dependencies(world.state(), _ -> true, 0).of(APP)).isPresent();
  }

  @Test
  void a_failed_update_that_was_continued_proves_nothing() {
    begin(
        Mishap.config(config -> config.withFailureAction("continue"))
            .apply(Operator.pinging(APP, 1)),
        "stop-first",
        1);
    release(BAD);
    await(UpdateState.COMPLETED, INTERVAL);
    world.pass(2 * INTERVAL);
    awaitProvisional();
  }

  private void begin(ServiceSpec spec, String order, long parallelism) {
    work.begin(1, 0);
    operator.create(
        Mishap.image(OLD)
            .apply(spec)
            .withUpdateConfig(
                spec.updateOrDefault()
                    .withOrder(order)
                    .withParallelism(parallelism)
                    .withMonitor(Duration.ofSeconds(5))));
    operator.awaitRunning(
        APP, spec.isGlobal() ? world.hosts().size() : spec.replicas(), INTERVAL / 5);
  }

  private void crashAfter(long millis, Task task) {
    world.pass(millis);
    world
        .state()
        .tasks()
        .get(task.id())
        .flatMap(Task::nodeId)
        .flatMap(world::hostOf)
        .orElseThrow()
        .engine()
        .lose(task.id());
  }

  private void release(String image) {
    operator.update(
        APP, image, spec -> has(spec.taskTemplateOrEmpty(), image), Mishap.image(image));
  }

  private void await(UpdateState state, long budget) {
    world.await(
        state.apiName(),
        budget,
        () -> app().updateStatus().filter(status -> status.state() == state).isPresent());
  }

  private Task awaitProvisional() {
    Supplier<Optional<Task>> found =
        () ->
            world.state().tasks().stream()
                .filter(task -> task.status().isProvisional())
                .findFirst();
    world.await("a provisional task", INTERVAL / 2, () -> found.get().isPresent());
    return found.get().orElseThrow();
  }

  private List<Task> wanted(String image) {
    return world.state().tasks().stream()
        .filter(Invariants::wanted)
        .filter(task -> has(world.state().specOf(task).orElseThrow().taskTemplate(), image))
        .toList();
  }

  private static boolean has(TaskSpec spec, String image) {
    return spec.containerOrEmpty().imageOrEmpty().equals(image);
  }

  private Service app() {
    return Operator.service(world.state(), APP);
  }
}

package dev.waggle.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.task.CheckSchedule;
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
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.check.Invariants;
import dev.waggle.sim.world.Operator;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.time.Duration;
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

    operator.rollback(APP);
    world.await("the old tasks", INTERVAL, () -> wanted(GOOD).isEmpty());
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
            state ->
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
    assertThat(new Dependencies(world.state(), node -> true, 0).of(APP)).isPresent();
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

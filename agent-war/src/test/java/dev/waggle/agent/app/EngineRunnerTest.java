package dev.waggle.agent.app;

import static dev.waggle.agent.core.TestTasks.id;
import static dev.waggle.agent.core.TestTasks.local;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.content.ContainerFile;
import dev.waggle.agent.core.content.TaskInputs;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.StepOutcome;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.FileTarget;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.SecretValue;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.eclipse.microprofile.faulttolerance.exceptions.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EngineRunnerTest {
  private static final Duration BUDGET = Duration.ofSeconds(60);

  private final WillingEngine engine = new WillingEngine();
  private final EngineRunner runner =
      new EngineRunner(engine, BreakerTest.calls(), Optional.empty());
  private final List<StepOutcome> outcomes = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    runner.close();
  }

  private static LocalTask preparing(int number) {
    return local(number, TaskState.RUNNING, TaskState.PREPARING);
  }

  private StepOutcome outcome() {
    await().atMost(BUDGET).until(() -> !outcomes.isEmpty());
    return outcomes.getFirst();
  }

  @Test
  void preparing_pulls_then_makes_the_container() {
    runner.begin(preparing(1), new TaskAction.Prepare(), outcomes::add);
    assertThat(outcome()).isEqualTo(StepOutcome.done(ContainerView.created(id(1).value())));
    assertThat(engine.pulling).containsExactly(id(1));
  }

  /** If the task's file was damaged, only the managers know the container id. */
  @Test
  void the_engine_is_told_which_container_the_managers_know() {
    LocalTask lost = local(1, TaskState.RUNNING, TaskState.RUNNING);
    LocalTask told =
        lost.withStatus(lost.status().withContainerStatus(new ContainerStatus("c1", 7, 0)));
    runner.begin(told, new TaskAction.Await(), outcomes::add);
    assertThat(outcome()).isInstanceOf(StepOutcome.Done.class);
    assertThat(engine.recalled).containsExactly(Map.entry(TaskRef.of(told.assigned()), "c1"));
  }

  @Test
  void a_pull_that_takes_long_is_broken_off_and_told_once() {
    engine.pulls = new CountDownLatch(1);
    runner.begin(preparing(1), new TaskAction.Prepare(), outcomes::add);
    await().atMost(BUDGET).until(() -> engine.pulling.contains(id(1)));
    runner.cancel(id(1));
    assertThat(outcome()).isEqualTo(StepOutcome.temporary("interrupted"));
    runner.cancel(id(1));
    assertThat(outcomes).hasSize(1);
  }

  @Test
  void what_is_cancelled_while_it_waits_for_a_thread_is_told_too() {
    engine.pulls = new CountDownLatch(1);
    for (int number = 1; number <= 40; number++) {
      runner.begin(preparing(number), new TaskAction.Prepare(), outcomes::add);
    }
    for (int number = 1; number <= 40; number++) {
      runner.cancel(id(number));
    }
    await().atMost(BUDGET).until(() -> outcomes.size() == 40);
    assertThat(outcomes).containsOnly(StepOutcome.temporary("interrupted"));
  }

  @Test
  void pulls_that_hang_do_not_keep_other_tasks_from_starting() {
    engine.pulls = new CountDownLatch(1);
    List<StepOutcome> hanging = new CopyOnWriteArrayList<>();
    for (int number = 2; number <= 100; number++) {
      runner.begin(preparing(number), new TaskAction.Prepare(), hanging::add);
    }
    start(runner, 1, outcomes::add);
    assertThat(outcome()).isInstanceOf(StepOutcome.Done.class);
    assertThat(hanging).isEmpty();
    engine.pulls.countDown();
  }

  @Test
  void no_pull_and_no_stop_waits_for_the_end_of_another() {
    engine.pulls = new CountDownLatch(1);
    engine.stops = new CountDownLatch(1);
    for (int number = 1; number <= 100; number++) {
      runner.begin(preparing(number), new TaskAction.Prepare(), outcomes::add);
      runner.begin(
          local(100 + number, TaskState.SHUTDOWN, TaskState.RUNNING),
          new TaskAction.Stop(),
          outcomes::add);
    }
    await()
        .atMost(BUDGET)
        .until(() -> engine.pulling.size() == 100 && engine.stopping.size() == 100);
    engine.pulls.countDown();
    engine.stops.countDown();
    await().atMost(BUDGET).until(() -> outcomes.size() == 200);
  }

  @Test
  void a_fault_that_nobody_foresaw_says_nothing_about_the_task() {
    engine.beforeStart =
        () -> {
          throw new IllegalStateException("breaker open");
        };
    start(runner, 1, outcomes::add);
    assertThat(outcome())
        .isEqualTo(StepOutcome.temporary("internal error on this node: breaker open"));
  }

  @Test
  void an_error_is_told_as_well_and_the_next_try_may_succeed() {
    engine.beforeStart =
        () -> {
          throw new NoClassDefFoundError("lost");
        };
    for (int tried = 0; tried < 20; tried++) {
      start(runner, 1, outcomes::add);
      assertThat(outcome())
          .isEqualTo(
              StepOutcome.temporary(
                  "internal error on this node: java.lang.NoClassDefFoundError: lost"));
      outcomes.clear();
    }
    engine.beforeStart = () -> {};
    start(runner, 1, outcomes::add);
    assertThat(outcome()).isInstanceOf(StepOutcome.Done.class);
  }

  @Test
  void an_engine_that_fails_again_and_again_is_not_asked_and_its_last_failure_stays_the_reason() {
    AtomicInteger calls = new AtomicInteger();
    engine.beforeStart =
        () -> {
          throw EngineFailure.temporary(
              calls.incrementAndGet() < Breaker.FAILURES ? "no room" : "no answer");
        };
    assertThat(runner.trouble()).isEmpty();
    for (int number = 1; number <= Breaker.FAILURES + 2; number++) {
      startAndAwait(number);
    }
    StepOutcome late = StepOutcome.temporary("no answer");
    assertThat(calls).hasValue(Breaker.FAILURES);
    assertThat(outcomes.subList(Breaker.FAILURES - 2, Breaker.FAILURES + 2))
        .containsExactly(StepOutcome.temporary("no room"), late, late, late);
    assertThat(runner.trouble()).contains("the engine fails again and again: no answer");
  }

  @Test
  void failed_starts_open_the_breaker_for_creates_too() {
    engine.beforeStart =
        () -> {
          throw EngineFailure.temporary("no answer");
        };
    for (int number = 1; number <= Breaker.FAILURES; number++) {
      startAndAwait(number);
    }
    outcomes.clear();
    runner.begin(preparing(9), new TaskAction.Prepare(), outcomes::add);
    assertThat(outcome()).isEqualTo(StepOutcome.temporary("no answer"));
    assertThat(engine.creating).doesNotContain(id(9));
  }

  @Test
  void cancelled_creates_do_not_open_the_breaker() {
    engine.creates = new CountDownLatch(1);
    for (int number = 1; number <= Breaker.FAILURES + 1; number++) {
      LocalTask task = preparing(number);
      runner.begin(task, new TaskAction.Prepare(), outcomes::add);
      await().atMost(BUDGET).until(() -> engine.creating.contains(task.id()));
      runner.cancel(task.id());
      assertThat(outcome()).isEqualTo(StepOutcome.temporary("interrupted"));
      outcomes.clear();
    }
    assertThat(runner.trouble()).isEmpty();
  }

  @Test
  void starts_that_take_long_say_nothing_against_the_engine() {
    engine.beforeStart =
        () -> {
          throw new TimeoutException("dev.waggle.Some$Class: null");
        };
    for (int number = 1; number <= Breaker.FAILURES + 1; number++) {
      startAndAwait(number);
    }
    assertThat(outcomes)
        .containsOnly(StepOutcome.temporary("the engine has not started the container yet"));
    assertThat(runner.trouble()).isEmpty();
  }

  /** Creating a container is slow if the engine copies much image data into a volume. */
  @Test
  void containers_that_take_long_to_make_keep_no_other_task_from_anything() {
    engine.creates = new CountDownLatch(1);
    List<StepOutcome> slow = new CopyOnWriteArrayList<>();
    try (EngineRunner busy =
        new EngineRunner(engine, BreakerTest.calls(), 70, () -> Duration.ZERO)) {
      for (int number = 2; number <= 70; number++) {
        busy.begin(preparing(number), new TaskAction.Prepare(), slow::add);
      }
      await().atMost(BUDGET).until(() -> engine.creating.size() >= 64);
      busy.begin(
          local(1, TaskState.RUNNING, TaskState.RUNNING), new TaskAction.Await(), outcomes::add);
      assertThat(outcome()).isInstanceOf(StepOutcome.Done.class);
      start(busy, 1, outcomes::add);
      await().atMost(BUDGET).until(() -> outcomes.size() == 2);
      assertThat(slow).isEmpty();
      busy.cancel(engine.creating.getFirst());
      await().atMost(BUDGET).until(() -> slow.size() == 1);
      engine.creates.countDown();
      await().atMost(BUDGET).until(() -> slow.size() == 69);
    }
  }

  @Test
  void refusals_are_answers_and_do_not_open_the_breaker() {
    engine.beforeStart =
        () -> {
          throw EngineFailure.fatal("no such image");
        };
    for (int number = 1; number <= Breaker.FAILURES + 1; number++) {
      startAndAwait(number);
    }
    assertThat(outcomes).containsOnly(StepOutcome.fatal("no such image"));
    assertThat(runner.trouble()).isEmpty();
  }

  @Test
  void answers_that_are_not_understood_are_no_failures_of_the_engine_and_are_asked_for_again() {
    engine.beforeStart =
        () -> {
          throw EngineFailure.unclear("odd");
        };
    for (int number = 1; number <= Breaker.FAILURES + 1; number++) {
      startAndAwait(number);
    }
    assertThat(outcomes).containsOnly(StepOutcome.temporary("odd"));
    assertThat(runner.trouble()).isEmpty();
  }

  @Test
  void no_more_are_started_at_once_than_there_are_processors_and_who_waits_can_be_broken_off()
      throws InterruptedException {
    AtomicInteger begun = new AtomicInteger();
    CountDownLatch starts = new CountDownLatch(1);
    engine.beforeStart =
        () -> {
          begun.incrementAndGet();
          WillingEngine.await(starts);
        };
    try (EngineRunner two = new EngineRunner(engine, BreakerTest.calls(), 2, () -> Duration.ZERO)) {
      start(two, 1, _ -> {});
      start(two, 2, _ -> {});
      await().atMost(BUDGET).until(() -> begun.get() == 2);
      start(two, 3, outcomes::add);
      Thread.sleep(200);
      assertThat(begun).hasValue(2);
      two.cancel(id(3));
      assertThat(outcome()).isEqualTo(StepOutcome.temporary("interrupted"));
      assertThat(begun).hasValue(2);
      starts.countDown();
    }
  }

  @Test
  void a_start_that_the_engine_was_asked_for_is_not_broken_off() {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch starts = new CountDownLatch(1);
    engine.beforeStart =
        () -> {
          begun.countDown();
          WillingEngine.await(starts);
        };
    start(runner, 1, outcomes::add);
    WillingEngine.await(begun);
    runner.cancel(id(1));
    starts.countDown();
    assertThat(outcome()).as("what is to be stopped now").isInstanceOf(StepOutcome.Done.class);
  }

  private static void start(EngineRunner runner, int number, Consumer<StepOutcome> whenDone) {
    runner.begin(
        local(number, TaskState.RUNNING, TaskState.STARTING), new TaskAction.Start(), whenDone);
  }

  @Test
  void the_engine_is_asked_how_things_are_while_starts_wait_for_their_turn() {
    CountDownLatch starts = new CountDownLatch(1);
    engine.beforeStart = () -> WillingEngine.await(starts);
    try (EngineRunner two = new EngineRunner(engine, BreakerTest.calls(), 2, () -> Duration.ZERO)) {
      for (int number = 1; number <= 10; number++) {
        start(two, number, _ -> {});
      }
      two.begin(
          local(11, TaskState.RUNNING, TaskState.RUNNING), new TaskAction.Await(), outcomes::add);
      assertThat(outcome()).isInstanceOf(StepOutcome.Done.class);
      starts.countDown();
    }
  }

  private void startAndAwait(int number) {
    start(runner, number, outcomes::add);
    await().atMost(BUDGET).until(() -> outcomes.size() == number);
  }

  private static final SecretId PW = new SecretId("p".repeat(25));

  private static LocalTask starting(int number) {
    FileTarget file =
        new FileTarget(
            Optional.of("pw"), Optional.of("0"), Optional.of("0"), Optional.of(292L), Extra.NONE);
    SecretReference reference =
        new SecretReference(
            Optional.of(file), Optional.of(PW.value()), Optional.of("pw"), Extra.NONE);
    ContainerSpec container = ContainerSpec.of("alpine").withSecrets(List.of(reference));
    return local(number, TaskState.RUNNING, TaskState.STARTING)
        .withAssigned(TestTasks.assigned(number, TaskState.RUNNING, container));
  }

  private static TaskInputs holding(String text) {
    SecretSpec spec =
        new SecretSpec(
            Optional.of("pw"),
            Optional.empty(),
            Optional.of(Payload.of(text.getBytes(StandardCharsets.UTF_8))),
            Optional.empty(),
            Optional.empty(),
            Extra.NONE);
    Secret secret = new Secret(PW, Version.NONE, TestTasks.THEN, TestTasks.THEN, spec);
    return new TaskInputs(Optional.empty(), Map.of(PW, secret), Map.of());
  }

  @Test
  void a_container_is_started_with_the_files_that_its_task_names() {
    runner.use(holding("hunter2"));
    runner.begin(starting(1), new TaskAction.Start(), outcomes::add);
    assertThat(outcome()).isInstanceOf(StepOutcome.Done.class);
    assertThat(engine.given.get(id(1)))
        .singleElement()
        .satisfies(file -> assertThat(file.bytes().bytes()).asString().isEqualTo("hunter2"));
  }

  @Test
  void a_container_whose_secret_is_not_there_is_never_started() {
    runner.begin(starting(1), new TaskAction.Start(), outcomes::add);
    assertThat(outcome())
        .isEqualTo(
            StepOutcome.fatal(
                "starting container failed: unable to get secret from secret store: secret "
                    + PW
                    + " not found"));
    assertThat(engine.started).isEmpty();
  }

  private static TaskInputs driven() {
    Secret plain = holding("ignored").secrets().values().iterator().next();
    Driver vault = new Driver(Optional.of("vault"), Optional.empty(), Extra.NONE);
    return new TaskInputs(
        Optional.empty(),
        Map.of(PW, plain.withSpec(plain.spec().withDriver(Optional.of(vault)))),
        Map.of());
  }

  @Test
  void a_driver_that_hangs_holds_up_no_other_start() {
    CompletableFuture<SecretValue> slow = new CompletableFuture<>();
    Payload value = Payload.of(new byte[] {7});
    try (EngineRunner one = new EngineRunner(engine, BreakerTest.calls(), 1, () -> Duration.ZERO)) {
      one.use(driven());
      one.use(
          new DriverValues(
              wanted -> wanted.task().equals(id(1)) ? slow.join() : SecretValue.of(value)));
      one.begin(starting(1), new TaskAction.Start(), outcomes::add);
      await().atMost(BUDGET).until(() -> slow.getNumberOfDependents() > 0);
      one.begin(starting(2), new TaskAction.Start(), outcomes::add);
      assertThat(outcome()).isInstanceOf(StepOutcome.Done.class);
      assertThat(engine.given.get(id(2))).map(ContainerFile::bytes).containsExactly(value);

      outcomes.clear();
      slow.complete(SecretValue.retryLater("silent"));
      assertThat(outcome())
          .isEqualTo(StepOutcome.temporary("waiting for secret pw: driver vault: silent"));
      assertThat(engine.started).containsExactly(id(2));
    }
  }
}

package dev.waggle.agent.app;

import static dev.waggle.agent.core.TestTasks.NODE;
import static dev.waggle.agent.core.TestTasks.id;
import static dev.waggle.agent.core.TestTasks.local;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.adapter.store.LocalTaskStore;
import dev.waggle.agent.core.node.Effect;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.StepOutcome;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EffectRunnerTest {
  private static final Duration BUDGET = Duration.ofSeconds(60);
  private static final LocalTask TASK = local(1, TaskState.RUNNING, TaskState.STARTING);

  @TempDir Path data;

  private final WillingEngine engine = new WillingEngine();
  private final EngineRunner runner =
      new EngineRunner(engine, BreakerTest.calls(), Optional.empty());
  private final List<TaskId> finished = new CopyOnWriteArrayList<>();
  private final List<StepOutcome> outcomes = new CopyOnWriteArrayList<>();
  private final List<String> waits = new CopyOnWriteArrayList<>();
  private LocalTaskStore store;
  private EffectRunner effects;

  @BeforeEach
  void set_up() {
    store = new LocalTaskStore(data);
    begin();
  }

  /** Creates the runner from the stored tasks, as a restarted agent does. */
  private void begin() {
    effects =
        new EffectRunner(
            store,
            store.tasks(),
            engine,
            runner,
            (task, _, outcome) -> {
              if (outcome instanceof StepOutcome.Progress progress) {
                progress.trouble().ifPresent(waits::add);
              } else {
                outcomes.add(outcome);
                finished.add(task);
              }
            });
  }

  @AfterEach
  void tear_down() {
    runner.close();
  }

  private static List<Effect> starting() {
    return List.of(new Effect.Begin(TASK, new TaskAction.Start()), new Effect.Store(TASK));
  }

  private static List<Effect> preparing() {
    return List.of(new Effect.Begin(TASK, new TaskAction.Prepare()), new Effect.Store(TASK));
  }

  private Path fillDisk() throws IOException {
    Path directory = data.resolve("agent/assigned");
    Files.delete(directory);
    return Files.createFile(directory);
  }

  @Test
  void what_is_to_be_kept_is_on_disk_before_anything_is_begun() {
    engine.beforeStart = () -> assertThat(new LocalTaskStore(data).tasks()).containsExactly(TASK);
    effects.perform(starting(), Optional.of(NODE), 0);
    await().atMost(BUDGET).until(() -> finished.contains(id(1)));
    assertThat(engine.started).containsExactly(id(1));
  }

  @Test
  void what_cannot_be_written_down_is_not_begun_until_it_can() throws IOException {
    Path directory = fillDisk();
    effects.perform(preparing(), Optional.of(NODE), 0);
    assertThat(effects.trouble()).get().asString().startsWith("cannot save the state of tasks");
    Files.delete(directory);
    Files.createDirectory(directory);
    effects.perform(List.of(), Optional.of(NODE), 999);
    assertThat(effects.trouble()).as("not tried again before a second").isPresent();
    effects.perform(List.of(), Optional.of(NODE), 1_000);
    assertThat(effects.trouble()).isEmpty();
    await().atMost(BUDGET).until(() -> finished.contains(id(1)));
    assertThat(store.tasks()).containsExactly(TASK);
  }

  @Test
  void a_task_that_waits_for_the_disk_says_so_once_with_the_cause() throws IOException {
    fillDisk();
    effects.perform(preparing(), Optional.of(NODE), 0);
    effects.perform(List.of(), Optional.of(NODE), 5_000);
    assertThat(waits).containsExactly(effects.trouble().orElseThrow());
    assertThat(waits.getFirst()).contains(data.resolve("agent/assigned") + ": ");
  }

  @Test
  void without_room_on_the_disk_containers_are_stopped_and_removed_and_none_is_made()
      throws IOException {
    Path directory = fillDisk();
    LocalTask other = local(2, TaskState.SHUTDOWN, TaskState.RUNNING);
    effects.perform(preparing(), Optional.of(NODE), 0);
    effects.perform(
        List.of(new Effect.Store(other), new Effect.Begin(other, new TaskAction.Stop())),
        Optional.of(NODE),
        1);
    await().atMost(BUDGET).until(() -> finished.contains(id(2)));
    assertThat(engine.stopping).containsExactly(id(2));

    effects.perform(List.of(new Effect.Cancel(id(1))), Optional.of(NODE), 2);
    assertThat(finished).as("what nobody wants any more has ended").contains(id(1));
    effects.perform(List.of(new Effect.Begin(TASK, new TaskAction.Remove())), Optional.of(NODE), 3);
    await().atMost(BUDGET).until(() -> finished.stream().filter(id(1)::equals).count() == 2);

    Files.delete(directory);
    Files.createDirectory(directory);
    effects.perform(List.of(), Optional.of(NODE), 1_000);
    assertThat(store.tasks()).containsExactly(TASK, other);
    assertThat(engine.pulling).isEmpty();
  }

  /** The container may have started while the disk was full, so the agent must look for it. */
  @Test
  void without_room_on_the_disk_tasks_that_it_knows_are_prepared() throws IOException {
    store.put(List.of(TASK));
    begin();
    Files.delete(data.resolve("agent/assigned").resolve(id(1) + ".json"));
    fillDisk();
    effects.perform(preparing(), Optional.of(NODE), 0);
    await().atMost(BUDGET).until(() -> finished.contains(id(1)));
    assertThat(outcomes).hasOnlyElementsOfType(StepOutcome.Done.class);
  }

  @Test
  void without_room_on_the_disk_a_container_that_is_made_is_started() throws IOException {
    fillDisk();
    effects.perform(starting(), Optional.of(NODE), 0);
    await().atMost(BUDGET).until(() -> finished.contains(id(1)));
    assertThat(engine.started).containsExactly(id(1));
  }

  @Test
  void what_cannot_be_written_down_for_a_minute_is_left_to_other_nodes() throws IOException {
    fillDisk();
    effects.perform(preparing(), Optional.of(NODE), 5);
    effects.perform(List.of(), Optional.of(NODE), 60_004);
    assertThat(outcomes).isEmpty();
    effects.perform(List.of(), Optional.of(NODE), 60_005);
    effects.perform(List.of(), Optional.of(NODE), 70_000);
    assertThat(outcomes).containsExactly(StepOutcome.fatal(effects.trouble().orElseThrow()));
    assertThat(engine.pulling).isEmpty();
  }

  /** The engine keeps listing an orphaned container until it has exited. */
  @Test
  void a_container_that_nobody_has_any_more_is_told_once_to_end_and_given_time() {
    NodeId former = new NodeId("f".repeat(25));
    engine.stops = new CountDownLatch(1);
    engine.started.addAll(List.of(id(1), id(2)));
    List<Effect> found = List.of(new Effect.RemoveOrphan(former, id(1)));
    effects.perform(found, Optional.of(NODE), 0);
    await().atMost(BUDGET).until(() -> engine.removing.size() == 1);
    for (int check = 1; check <= 20; check++) {
      effects.perform(found, Optional.of(NODE), 60_000L * check);
    }
    effects.perform(List.of(new Effect.RemoveStray(id(2))), Optional.of(NODE), 0);
    await().atMost(BUDGET).until(() -> engine.removing.size() > 1);
    assertThat(engine.removing)
        .hasSize(2)
        .allSatisfy(rule -> assertThat(rule.graceOrDefault()).isGreaterThan(Duration.ofMinutes(5)));
    engine.stops.countDown();
    await().atMost(BUDGET).until(() -> engine.started.isEmpty());
  }

  @Test
  void of_several_changes_of_a_task_the_last_one_is_kept() {
    LocalTask later = local(1, TaskState.RUNNING, TaskState.RUNNING);
    effects.perform(List.of(new Effect.Store(TASK), new Effect.Store(later)), Optional.of(NODE), 0);
    assertThat(store.tasks()).containsExactly(later);
    effects.perform(
        List.of(new Effect.Store(TASK), new Effect.Forget(id(1))), Optional.of(NODE), 0);
    assertThat(store.tasks()).isEmpty();
  }
}

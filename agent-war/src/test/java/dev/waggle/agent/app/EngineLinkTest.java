package dev.waggle.agent.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.NodeFaults;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when each container is inspected. The test acts as the agent's loop. */
class EngineLinkTest implements EngineLink.Listener {
  private static final Duration BUDGET = Duration.ofSeconds(60);
  private static final long LATER = 10_000_000;

  private final WillingEngine engine = new WillingEngine();
  private final EngineRunner runner =
      new EngineRunner(engine, BreakerTest.calls(), Optional.empty());
  private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
  private final EngineLink link = new EngineLink(engine, runner, loop::add, this);
  private final LocalTask running = TestTasks.local(1, TaskState.RUNNING, TaskState.RUNNING);
  private final LocalTask lost = TestTasks.local(2, TaskState.RUNNING, TaskState.RUNNING);
  private final LocalTask starting = TestTasks.local(3, TaskState.RUNNING, TaskState.STARTING);
  private final NodeTasks tasks = new NodeTasks(Optional.empty(), List.of(running, lost, starting));
  private final Map<TaskId, Optional<ContainerView>> seen = new HashMap<>();
  private NodeTasks kept = tasks;

  @AfterEach
  void end() {
    link.close();
    runner.close();
  }

  @Test
  void only_what_does_not_run_well_is_checked_closely() {
    engine.started.addAll(List.of(running.id(), starting.id()));
    link.watchNode(Optional.of(TestTasks.NODE));
    link.tick(1, tasks);
    await().atMost(BUDGET).until(this::checkedTwo);
    assertThat(engine.inspected).containsOnly(lost.id(), starting.id());
  }

  @Test
  void what_has_ended_and_runs_again_is_checked_closely() {
    LocalTask ended = TestTasks.local(4, TaskState.SHUTDOWN, TaskState.FAILED);
    LocalTask gone = TestTasks.local(5, TaskState.SHUTDOWN, TaskState.FAILED);
    engine.started.add(ended.id());
    engine.unhealthy.add(ended.id());
    link.watchNode(Optional.of(TestTasks.NODE));
    NodeTasks some = new NodeTasks(Optional.empty(), List.of(ended, gone, lost));
    kept = some;
    link.tick(1, some);
    await().atMost(BUDGET).until(this::checkedTwo);
    assertThat(engine.inspected).containsOnly(ended.id(), lost.id());
  }

  @Test
  void the_engine_is_told_which_containers_the_process_before_this_one_had_found() {
    LocalTask ran =
        running.withStatus(running.status().withContainerStatus(new ContainerStatus("c1", 7, 0)));
    link.restoreContainerIds(List.of(ran, starting));
    assertThat(engine.recalled).containsExactly(Map.entry(TaskRef.of(ran.assigned()), "c1"));
  }

  private boolean checkedTwo() {
    turn();
    return seen.size() >= 2;
  }

  private void turn() {
    List<Runnable> told = new ArrayList<>();
    loop.drainTo(told);
    told.forEach(Runnable::run);
  }

  @Test
  void an_error_is_told_as_trouble_and_the_engine_is_asked_again() {
    engine.beforeDescribe =
        () -> {
          throw new NoClassDefFoundError("lost");
        };
    await().atMost(BUDGET).until(() -> troubleAfterTick().contains("NoClassDefFoundError: lost"));
    engine.beforeDescribe = () -> {};
    await().atMost(BUDGET).until(() -> troubleAfterTick().isEmpty());
    assertThat(link.facts()).isPresent();
  }

  @Test
  void an_engine_that_refuses_is_gone_only_if_it_is_known_to_lack_live_restore() {
    assertThat(isGoneWhenItRefuses()).isFalse();
    engine.beforeDescribe = () -> {};
    await().atMost(BUDGET).until(() -> troubleAfterTick().isEmpty());
    assertThat(isGoneWhenItRefuses()).isTrue();
  }

  private void watchAnEngineThatAnswers() {
    engine.started.add(running.id());
    link.watchNode(Optional.of(TestTasks.NODE));
    await()
        .atMost(BUDGET)
        .until(() -> {
          link.tick(1, tasks);
          turn();
          return link.trouble().isEmpty() && !engine.watching.isEmpty();
        });
  }

  @Test
  void a_signal_from_an_engine_that_takes_no_connection_puts_all_its_tasks_in_doubt() {
    watchAnEngineThatAnswers();
    engine.duringPing =
        () -> {
          throw EngineFailure.temporary("no connection");
        };

    engine.changes.signalled(running.id());

    await().atMost(BUDGET).until(() -> faultsAfterTick().engineAway());
    assertThat(faultsAfterTick().engineGone()).isFalse();
    await().atMost(BUDGET).until(() -> troubleAfterTick().equals("no connection"));
    engine.duringPing = () -> {};
    await()
        .atMost(BUDGET)
        .until(() -> troubleAfterTick().isEmpty() && !faultsAfterTick().engineAway());
  }

  private NodeFaults faultsAfterTick() {
    link.tick(1, tasks);
    turn();
    return link.outage().faults(List.of(), LATER);
  }

  @Test
  void an_exit_counts_before_its_inspection_and_until_the_container_is_seen_to_run() {
    watchAnEngineThatAnswers();

    engine.changes.exited(running.id(), ContainerView.exited("c1", 1));
    turn();

    assertThat(link.uninspectedExits()).containsExactly(running.id());
    await()
        .atMost(BUDGET)
        .until(() -> {
          turn();
          return link.uninspectedExits().isEmpty();
        });
  }

  @Test
  void an_exit_whose_inspection_has_failed_is_inspected_again() {
    watchAnEngineThatAnswers();
    AtomicBoolean busy = new AtomicBoolean(true);
    engine.duringInspect =
        task -> {
          if (task.equals(running.id()) && busy.getAndSet(false)) {
            throw EngineFailure.temporary("busy");
          }
        };
    engine.changes.exited(running.id(), ContainerView.exited("c1", 1));
    turn();

    AtomicLong now = new AtomicLong(LATER);
    await()
        .atMost(BUDGET)
        .until(() -> {
          link.tick(now.addAndGet(LATER), tasks);
          turn();
          return link.uninspectedExits().isEmpty();
        });
  }

  @ParameterizedTest
  @CsvSource({"true,137,true", "false,0,true", "true,0,false"})
  void a_container_that_is_removed_before_its_inspection_keeps_its_exit_code(
      boolean signalled, int exitCode, boolean counts) {
    watchAnEngineThatAnswers();
    ContainerView exit = ContainerView.exited("c1", exitCode);
    if (signalled) {
      engine.changes.signalled(running.id());
    }
    engine.changes.exited(running.id(), exit);
    engine.started.clear();

    await()
        .atMost(BUDGET)
        .until(() -> {
          turn();
          return seen.containsKey(running.id());
        });

    assertThat(seen.get(running.id())).isEqualTo(Optional.of(exit).filter(_ -> counts));
  }

  private boolean isGoneWhenItRefuses() {
    engine.beforeDescribe =
        () -> {
          throw EngineFailure.temporary("refused", new ConnectException());
        };
    await().atMost(BUDGET).until(() -> troubleAfterTick().contains("refused"));
    return link.outage().faults(List.of(), LATER).engineGone();
  }

  /** This happens when the engine stops again right after starting. */
  @Test
  void a_watch_that_breaks_off_before_it_is_known_to_have_begun_is_followed_by_another() {
    engine.duringWatch = Runnable::run;
    link.watchNode(Optional.of(TestTasks.NODE));
    await().atMost(BUDGET).until(() -> watchesAfterTick() >= 3);
    engine.duringWatch = _ -> {};
    int before = engine.watching.size();
    await().atMost(BUDGET).until(() -> watchesAfterTick() > before);
    for (int turn = 0; turn < 10; turn++) {
      watchesAfterTick();
    }
    assertThat(engine.watching).as("the last one lives").hasSizeLessThanOrEqualTo(before + 2);
  }

  private int watchesAfterTick() {
    troubleAfterTick();
    return engine.watching.size();
  }

  private String troubleAfterTick() {
    link.tick(LATER, tasks);
    turn();
    return link.trouble().orElse("");
  }

  @Override
  public Optional<LocalTask> task(TaskId id) {
    return kept.task(id);
  }

  @Override
  public void onInspected(TaskId task, Optional<ContainerView> container) {
    seen.put(task, container);
  }

  @Override
  public void onListed(Set<TaskId> containers) {
    // orphaned containers are tested elsewhere
  }

  @Override
  public void onOtherNodesListed(SortedMap<NodeId, Set<TaskId>> containers) {
    // containers of other nodes are tested elsewhere
  }

  @Override
  public long nowMillis() {
    return 1;
  }
}

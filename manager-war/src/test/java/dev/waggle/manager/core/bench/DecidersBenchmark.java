package dev.waggle.manager.core.bench;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.TestContext;
import dev.waggle.manager.core.deciders.orchestrator.ConstraintEnforcer;
import dev.waggle.manager.core.deciders.orchestrator.GlobalOrchestrator;
import dev.waggle.manager.core.deciders.orchestrator.ReplicatedJobOrchestrator;
import dev.waggle.manager.core.deciders.orchestrator.ReplicatedOrchestrator;
import dev.waggle.manager.core.deciders.reap.TaskReaper;
import dev.waggle.manager.core.deciders.restart.DelayedStart;
import dev.waggle.manager.core.deciders.restart.Orphaning;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.deciders.update.RollingUpdater;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the cost of a change for each decider, with 10,000 tasks that run and 10,000 that no
 * node can take, in services of 100. The change either concerns no task, like a new config, or ends
 * one task.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(
    value = 1,
    jvmArgsAppend = {"-Xms1g", "-Xmx1g", "-XX:+UseSerialGC"})
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
public class DecidersBenchmark {
  private static final List<Decider> DECIDERS =
      List.of(
          new Orphaning(),
          new ConstraintEnforcer(),
          new ReplicatedOrchestrator(),
          new GlobalOrchestrator(),
          new ReplicatedJobOrchestrator(),
          new RollingUpdater(),
          new DelayedStart(),
          new Scheduler(node -> true, any -> true),
          new TaskReaper());

  @Param({
    "Orphaning",
    "ConstraintEnforcer",
    "ReplicatedOrchestrator",
    "GlobalOrchestrator",
    "ReplicatedJobOrchestrator",
    "RollingUpdater",
    "DelayedStart",
    "Scheduler",
    "TaskReaper"
  })
  String decider = "";

  private final TestContext context = Clusters.at(1);
  private Decider measured = new Orphaning();
  private ClusterState state = ClusterState.empty();
  private Task ended = Clusters.task("none", 1).build();

  /** Runs the first full pass, so that the benchmarks measure only incremental work. */
  @Setup
  public void build() {
    measured =
        DECIDERS.stream()
            .filter(d -> d.getClass().getSimpleName().equals(decider))
            .findFirst()
            .orElseThrow();
    Draft first = Clusters.draftOf(LargeClusters.full(100, 10_000, 100));
    measured.decide(first, context);
    state = first.state();
    measured.decide(new Draft(state), context);
    Task running =
        state.tasks().stream().filter(t -> t.state() == TaskState.RUNNING).findAny().orElseThrow();
    ended = running.withStatus(running.status().withState(TaskState.FAILED));
  }

  @Benchmark
  public Draft nothing_of_its_own() {
    Draft draft = new Draft(state);
    measured.decide(draft, context);
    return draft;
  }

  @Benchmark
  public Draft one_task() {
    Draft draft = new Draft(state);
    draft.put(ended);
    measured.decide(draft, context);
    return draft;
  }
}

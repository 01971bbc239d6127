package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFacts;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.host.HostFacts;
import dev.waggle.agent.core.content.ContainerFile;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.StepOutcome.Progress;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.node.EngineDescription;
import dev.waggle.protocol.AssignedTask;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * An engine in memory that does what it is asked and remembers that; pulls, creates and stops wait
 * for a latch.
 */
final class WillingEngine implements Engine {
  final List<TaskId> pulling = new CopyOnWriteArrayList<>();
  final List<TaskId> creating = new CopyOnWriteArrayList<>();
  final List<TaskId> stopping = new CopyOnWriteArrayList<>();
  final List<StopRule> removing = new CopyOnWriteArrayList<>();
  final List<TaskId> started = new CopyOnWriteArrayList<>();
  final List<TaskId> unhealthy = new CopyOnWriteArrayList<>();
  final List<TaskId> inspected = new CopyOnWriteArrayList<>();
  final Map<TaskId, List<ContainerFile>> given = new ConcurrentHashMap<>();
  final Map<TaskRef, String> recalled = new ConcurrentHashMap<>();
  final List<NodeId> watching = new CopyOnWriteArrayList<>();
  volatile Consumer<Runnable> duringWatch = _ -> {};
  volatile Runnable beforeDescribe = () -> {};
  volatile Consumer<TaskId> duringInspect = _ -> {};
  volatile Runnable duringPing = () -> {};
  volatile ChangeListener changes = _ -> {};
  volatile Runnable beforeStart = () -> {};
  volatile Runnable beforeChange = () -> {};
  volatile CountDownLatch creates = new CountDownLatch(0);
  volatile CountDownLatch pulls = new CountDownLatch(0);
  volatile CountDownLatch stops = new CountDownLatch(0);

  @Override
  public void ping(Duration timeout) {
    duringPing.run();
  }

  @Override
  public EngineFacts describe() {
    beforeDescribe.run();
    return new EngineFacts(
        "host",
        HostFacts.platform(),
        1_000_000_000L,
        1L << 30,
        List.of(),
        new EngineDescription(Optional.of("1"), Optional.empty(), Optional.empty()),
        false,
        List.of());
  }

  @Override
  public void accept(AssignedTask task) {}

  @Override
  public void pull(AssignedTask task, Consumer<Progress> progress) {
    pulling.add(task.id());
    await(pulls);
  }

  static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineFailure.temporary("interrupted", e);
    }
  }

  @Override
  public ContainerView create(AssignedTask task) {
    beforeChange.run();
    creating.add(task.id());
    await(creates);
    return ContainerView.created(task.id().value());
  }

  @Override
  public ContainerView start(AssignedTask task, List<ContainerFile> files) {
    beforeChange.run();
    beforeStart.run();
    given.put(task.id(), files);
    started.add(task.id());
    return ContainerView.running(task.id().value(), 1);
  }

  @Override
  public void restoreContainerId(TaskRef task, String container) {
    recalled.put(task, container);
  }

  @Override
  public Optional<ContainerView> inspect(TaskRef task) {
    inspected.add(task.task());
    duringInspect.accept(task.task());
    return started.contains(task.task())
        ? Optional.of(ContainerView.running(task.task().value(), 1))
        : Optional.empty();
  }

  @Override
  public Optional<ContainerView> stop(TaskRef task, StopRule rule) {
    stopping.add(task.task());
    await(stops);
    return Optional.of(ContainerView.exited(task.task().value(), 0));
  }

  @Override
  public void remove(TaskRef task, StopRule rule) {
    beforeChange.run();
    removing.add(rule);
    await(stops);
    started.remove(task.task());
  }

  @Override
  public Set<TaskId> tasksOf(NodeId node) {
    return Set.copyOf(started);
  }

  @Override
  public SortedMap<NodeId, Set<TaskId>> tasksOfOtherNodes(NodeId node) {
    return new TreeMap<>();
  }

  @Override
  public Map<TaskId, Boolean> runningTasks(NodeId node) {
    return tasksOf(node).stream()
        .collect(Collectors.toMap(task -> task, task -> !unhealthy.contains(task)));
  }

  @Override
  public Watch watch(NodeId node, ChangeListener changed, Runnable broken) {
    changes = changed;
    watching.add(node);
    duringWatch.accept(broken);
    return () -> {};
  }
}

package dev.waggle.agent.app.network;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFacts;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.core.content.ContainerFile;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.StepOutcome.Progress;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.object.node.PluginDescription;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.network.NetworkMode;
import dev.waggle.protocol.network.NetworkReport;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * An engine whose tasks start only when their networks are in effect, and stop only when no node
 * sends them new connections.
 */
public final class NetworkedEngine implements Engine {
  /** The wait for networks. After it the task's status shows the reason, and the wait repeats. */
  private static final Duration NETWORK_TIMEOUT = Duration.ofSeconds(10);

  private final Engine engine;
  private final NetworkCoordinator coordinator;

  /** The pause between drain and stop. Longer in local mode, where clients hold the task's IP. */
  private final Duration drainPause;

  public NetworkedEngine(Engine engine, NetworkCoordinator coordinator, NetworkMode mode) {
    this.engine = engine;
    this.coordinator = coordinator;
    this.drainPause = Duration.ofMillis(mode == NetworkMode.LOCAL ? 1_000 : 300);
  }

  /** Adds the plugin {@code overlay}, which tells the scheduler that overlays work here. */
  @Override
  public EngineFacts describe() {
    EngineFacts facts = engine.describe();
    try {
      return coordinator.supportsNetworks(NETWORK_TIMEOUT)
          ? facts.withPlugin(new PluginDescription("Network", OverlayLabels.DRIVER))
          : facts;
    } catch (InterruptedException e) {
      throw interruptedFailure(e);
    }
  }

  @Override
  public void ping(Duration timeout) {
    engine.ping(timeout);
  }

  @Override
  public void accept(AssignedTask task) {
    engine.accept(task);
  }

  /** Waits for networks before the pull, so retries hold no start permit and repeat no pull. */
  @Override
  public void pull(AssignedTask task, Consumer<Progress> progress) {
    awaitNetworks(task, NETWORK_TIMEOUT);
    engine.pull(task, progress);
  }

  @Override
  public ContainerView create(AssignedTask task) {
    return engine.create(task);
  }

  @Override
  public ContainerView start(AssignedTask task, List<ContainerFile> files) {
    awaitNetworks(task, Duration.ofSeconds(2));
    return engine.start(task, files);
  }

  @Override
  public Optional<ContainerView> stop(TaskRef task, StopRule rule) {
    try {
      if (coordinator.drain(task.task(), NetworkReport.MAX_LAG)) {
        Thread.sleep(drainPause);
      }
    } catch (InterruptedException e) {
      throw interruptedFailure(e);
    }
    return engine.stop(task, rule);
  }

  @Override
  public void remove(TaskRef task, StopRule rule) {
    engine.remove(task, rule);
  }

  @Override
  public void restoreContainerId(TaskRef task, String container) {
    engine.restoreContainerId(task, container);
  }

  @Override
  public Optional<ContainerView> inspect(TaskRef task) {
    return engine.inspect(task);
  }

  @Override
  public Set<TaskId> tasksOf(NodeId node) {
    return engine.tasksOf(node);
  }

  @Override
  public Map<TaskId, Boolean> runningTasks(NodeId node) {
    return engine.runningTasks(node);
  }

  @Override
  public SortedMap<NodeId, Set<TaskId>> tasksOfOtherNodes(NodeId node) {
    return engine.tasksOfOtherNodes(node);
  }

  @Override
  public Engine.Watch watch(NodeId node, ChangeListener changed, Runnable broken) {
    return engine.watch(node, changed, broken);
  }

  private void awaitNetworks(AssignedTask task, Duration timeout) {
    Map<NetworkId, String> overlays = new LinkedHashMap<>();
    task.task().attachmentsOrEmpty().stream()
        .filter(attachment -> !attachment.addresses().isEmpty())
        .map(NetworkAttachment::network)
        .forEach(network -> overlays.put(network.id(), network.name()));
    try {
      Optional<String> waitReason = coordinator.awaitNetworks(task.id(), overlays, timeout);
      if (waitReason.isPresent()) {
        throw EngineFailure.unclear(waitReason.get());
      }
    } catch (InterruptedException e) {
      throw interruptedFailure(e);
    }
  }

  private static EngineFailure interruptedFailure(InterruptedException e) {
    Thread.currentThread().interrupt();
    return EngineFailure.temporary("interrupted", e);
  }
}

package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.update.UpdateRules;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.EndedMove;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.policy.RunOptions;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.model.spec.service.RestartCondition;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.service.UpdateOrder;
import dev.waggle.model.template.SpecTemplates;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Decides whether the rebalancer may move a service's tasks, and which nodes it must avoid. */
public record MoveEligibility(ClusterState state, Service service) {
  private static final long AVOID_MILLIS = Duration.ofMinutes(30).toMillis();
  private static final long COOLDOWN_MILLIS = 10_000;

  public static boolean isOnForSwarm(ClusterState state) {
    return state
        .cluster()
        .filter(cluster -> cluster.bookkeeping().settings().rebalance())
        .isPresent();
  }

  public boolean isEnabled() {
    return service.policies().rebalance().orElseGet(() -> isOnForSwarm(state));
  }

  /** Returns why the service's tasks never move, even with rebalancing enabled. */
  public Optional<String> whyForbidden() {

    if (isPinned()) {
      return Optional.of("its volumes are pinned");
    }
    // Read the raw label: "never" applies even if an older version stored it.
    if (Label.REBALANCE.is(service.spec().labelsOrEmpty(), "never")) {
      return Optional.of("its label " + Label.REBALANCE.key() + " says never");
    }
    // The rebalance label accepts the loss of the spec's mounts, but not of an image's VOLUME.
    if (!service.dataPolicy().ignoresPins()
        && wantedTasks().anyMatch(data -> data.hasExtraVolumes(service.spec()))) {
      return Optional.of("it has data in its image's VOLUME");
    }
    return service.policies().rebalance().isPresent() ? Optional.empty() : risk(service);
  }

  /** Whether the service is pinned by its own label, or mounts another service's pinned data. */
  boolean isPinned() {
    return service.policies().pinned()
        || (service.lastGood().isPresent()
            && wantedTasks().anyMatch(data -> data.policies().pinned()))
        || (service.dataPolicy().followsPins() && wantedTasks().anyMatch(TaskData::hasPinnedData));
  }

  private Stream<TaskData> wantedTasks() {
    return state.tasksOf(service.id()).stream()
        .filter(DesiredState::isWanted)
        .map(task -> new TaskData(state, task));
  }

  /** Returns why a move is risky: data stays behind, or two tasks of a slot must not overlap. */
  public static Optional<String> risk(Service service) {
    ServiceSpec spec = service.spec();
    TaskSpec task = spec.taskTemplateOrEmpty();
    ContainerSpec container = task.containerOrEmpty();
    List<MountKind> kinds = container.mountsOrEmpty().stream().map(MountKind::of).toList();
    if (kinds.stream().anyMatch(MountKind::isLocalVolume)) {
      return Optional.of("it has a volume on its node's disk");
    } else if (kinds.contains(MountKind.PLUGIN)) {
      return Optional.of("it has a plugin's volume, which may stay with its node");
    } else if (kinds.contains(MountKind.CLUSTER)) {
      // The new task starts first: it would wait, or take another volume of the group.
      return Optional.of("it has a cluster volume");
    } else if (container.mountsOrEmpty().stream()
        .anyMatch(mount -> mount.isWritable() && MountKind.of(mount).isBind())) {
      return Optional.of("it has a writable bind mount");
    } else if (spec.endpointSpec().orElse(EndpointSpec.EMPTY).portsOrEmpty().stream()
        .anyMatch(port -> port.publishModeOrDefault() == PublishMode.HOST)) {
      return Optional.of("it publishes a port in host mode");
    } else if (service.policies().run().filter(RunOptions::needOptIn).isPresent()) {
      return Optional.of("it has a device or privileges on its node");
    } else if (SpecTemplates.texts(container).anyMatch(text -> text.contains(".Task.Slot"))) {
      return Optional.of("it has .Task.Slot in a template");
    } else if (task.restartOrDefault().conditionOrDefault() == RestartCondition.NONE) {
      return Optional.of("its tasks are never restarted");
    }
    boolean isSingleton =
        spec.replicas() == 1 && spec.updateOrDefault().orderOrDefault() != UpdateOrder.START_FIRST;
    return isSingleton
        ? Optional.of("it has one replica and updates stop-first")
        : Optional.empty();
  }

  public Optional<String> whyBusy() {
    if (service.hasUnfinishedUpdate()) {
      return Optional.of("its update is under way or paused");
    }
    List<Task> live =
        state.tasksOf(service.id()).stream()
            .filter(task ->
                !task.state().isTerminal()
                    && task.nodeId().filter(node -> NodeConditions.isLost(state, node)).isEmpty())
            .toList();
    if (live.stream().anyMatch(state::isMovingAway)) {
      return Optional.of("a move is under way");
    }
    if (live.stream().anyMatch(task -> TaskStaleness.isDirty(state, service, task))) {
      return Optional.of("it has tasks of an older spec");
    }
    boolean allRunning =
        live.size() == service.spec().replicas()
            && live.stream()
                .allMatch(task -> task.status().isServing() && DesiredState.isWanted(task));
    return allRunning
        ? Optional.empty()
        : Optional.of("some of its tasks are missing, starting or stopping");
  }

  boolean isCoolingDown(long nowMillis) {
    long pause = Math.max(COOLDOWN_MILLIS, UpdateRules.of(service).delayMillis());
    return service.endedMoves().stream().anyMatch(move -> nowMillis - move.atMillis() < pause);
  }

  /** Returns the nodes to avoid: a move failed there recently, or one slot failed there twice. */
  public Set<NodeId> avoidedNodes(long nowMillis) {
    Set<NodeId> nodes = new HashSet<>();
    service.endedMoves().stream()
        .filter(move -> blocksItsTarget(move, nowMillis))
        .forEach(move -> move.failedOn().ifPresent(nodes::add));
    Set<TaskSlot> failedOnce = new HashSet<>();
    for (Task task : state.tasksOf(service.id())) {
      if (RestartRule.hasEndedByItself(task)
          && nowMillis - task.bookkeeping().statusAppliedAtMillis() < AVOID_MILLIS
          && !failedOnce.add(new TaskSlot(task.slot(), task.nodeId()))) {
        task.nodeId().ifPresent(nodes::add);
      }
    }
    return nodes;
  }

  static boolean blocksItsTarget(EndedMove move, long nowMillis) {
    return move.failedOn().isPresent() && nowMillis - move.atMillis() < AVOID_MILLIS;
  }
}

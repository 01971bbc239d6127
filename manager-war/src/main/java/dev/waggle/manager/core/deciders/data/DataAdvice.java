package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.DataWriters;
import dev.waggle.manager.core.state.data.NewerCopy;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.DatabaseServer;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.policy.VolumeRules;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.service.UpdateOrder;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Warnings about a service's volumes and host paths that are pinned to a node, with remedies. */
public record DataAdvice(ClusterState state, VolumePins pins, Service service) {
  public static final String PER_NODE = Label.VOLUMES.key() + "=" + VolumeRules.PER_NODE;
  private static final int MAX_SLOTS = 50;

  /** Returns the data that ties the service's first slots to their nodes. */
  public List<LocalData> pinningData() {
    return LongStream.rangeClosed(1, Math.clamp(Stopped.replicas(service.spec()), 1, MAX_SLOTS))
        .boxed()
        .flatMap(slot -> pins.pinnedData(service, slot).stream())
        .distinct()
        .toList();
  }

  /** Returns warnings about settings that may not do what the spec's author expects. */
  public List<String> specWarnings() {
    return Stream.of(
            orderWarning(),
            startFirstWarning(),
            DatabaseServer.secondServer(service.spec(), false).or(this::writersWarning),
            unpinnedWarning())
        .flatMap(Optional::stream)
        .toList();
  }

  /** Returns a warning if the last update dropped a mount of pinned data. */
  public Optional<String> droppedMountWarning() {
    return service.previousSpec().flatMap(before -> droppedMountWarnings(before).findFirst());
  }

  /** Returns a warning for each item of pinned data that only the earlier spec mounts. */
  private Stream<String> droppedMountWarnings(ServiceSpec before) {
    Set<String> keys =
        DataClaims.mounted(service.spec(), 1).stream()
            .map(LocalData::key)
            .collect(Collectors.toSet());
    return Stream.concat(
            DataClaims.mounted(before, 1).stream(),
            coveredVolumes(service.spec())
                .filter(kept -> coveredVolumes(before).noneMatch(kept::equals)))
        .filter(data -> data.writable() && !keys.contains(data.key()))
        .flatMap(data ->
            pins
                .holder(data)
                .map(node ->
                    "it no longer mounts the pinned %s at %s. That data stays on %s"
                        .formatted(data.kindAndName(), data.target(), node.displayName()))
                .stream());
  }

  /**
   * The anonymous volumes that the first slot would keep, if other mounts were not in their place.
   */
  public static Stream<LocalData> coveredVolumes(ServiceSpec spec) {
    return spec.taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty().stream()
        .filter(mount -> !AnonymousVolumes.isAnonymous(mount))
        .flatMap(mount -> mount.target().stream())
        .map(target -> {
          String name = AnonymousVolumes.name(spec.nameOrEmpty(), 1, target);
          return new LocalData(name, name, Optional.empty(), target, true);
        });
  }

  private Optional<String> orderWarning() {
    return pinningData().stream()
        .filter(data ->
            data.writable() && (isDatabase() || !DataWriters.mayOverlap(state, service, data)))
        .findFirst()
        .flatMap(data -> orderWarning(data.kindAndName()));
  }

  private boolean isDatabase() {
    TaskSpec task = service.spec().taskTemplateOrEmpty();
    return DataWriters.isDatabase(state, service, task) || DatabaseServer.hasImage(task);
  }

  /** Returns a warning if this pinned, writable data overrides the start-first order. */
  public Optional<String> orderWarning(String data) {
    if (!DataWriters.startsFirst(service.spec())
        || !service.spec().isReplicated()
        || (service.policies().volumeRules().overlap() && !isDatabase())) {
      return Optional.empty();
    }
    String text =
        "it updates stop-first in spite of start-first, so that %s has one writer".formatted(data);
    return Optional.of(
        isDatabase()
            ? text
            : "%s. The label %s=%s allows the overlap"
                .formatted(text, Label.VOLUMES.key(), VolumeRules.OVERLAP));
  }

  private Optional<String> startFirstWarning() {
    boolean overlaps =
        service.dataPolicy().followsPins()
            && service.spec().updateOrDefault().orderOrDefault() == UpdateOrder.START_FIRST
            && pinningData().isEmpty()
            && !DataWriters.isDatabase(state, service, service.spec().taskTemplateOrEmpty());
    return DataClaims.mounted(service.spec(), 1).stream()
        .filter(data -> overlaps && data.writable())
        .findFirst()
        .map(data ->
            "with start-first its new task writes to %s beside the old one, or to another node's: a database needs stop-first"
                .formatted(data.kindAndName()));
  }

  private Optional<String> writersWarning() {
    boolean autoscaled = service.policies().autoscale().isPresent();
    return pins.pinnedData(service, 1).stream()
        .filter(data -> data.writable() && (!service.spec().isSingle() || autoscaled))
        .filter(pins.pinnedData(service, 2)::contains)
        .findFirst()
        .map(data ->
            "its %s replicas run on one node, and all write to %s. %s"
                .formatted(
                    autoscaled ? "autoscaled" : service.spec().replicas(),
                    data.kindAndName(),
                    autoscaled
                        ? "If each node may have its own copy, set the label " + PER_NODE
                        : "If each needs its own, put {{.Task.Slot}} into the name"));
  }

  private Optional<String> unpinnedWarning() {
    return DataClaims.mounted(service.spec(), 1).stream()
        .filter(data ->
            !pins.pinnedData(service, 1).contains(data)
                && !service.dataPolicy().ignoresPins()
                && pins.isPinned(data))
        .findFirst()
        .map(data ->
            "%s is pinned to %s, and tasks on other nodes do not get its data. %s, or accept that with the label %s"
                .formatted(
                    data.kindAndName(),
                    pins.holder(data).map(Node::displayName).orElse("one node"),
                    !data.isBind()
                            && !service.dataPolicy().followsPins()
                            && service.spec().isReplicated()
                        ? "Keep them there with the label " + Label.VOLUMES.key() + "=pinned"
                        : "Keep them there with a constraint",
                    PER_NODE));
  }

  /** The first reason why a task is without its data, with the remedy. */
  public Optional<String> trouble() {
    return trouble(state.tasksOf(service.id()).stream());
  }

  /** Like {@link #trouble()}, but only for tasks that have a node. */
  public Optional<String> troubleOnNodes() {
    return trouble(state.tasksOf(service.id()).stream().filter(task -> task.nodeId().isPresent()));
  }

  private Optional<String> trouble(Stream<Task> tasks) {
    return tasks
        .filter(task -> DesiredState.isWanted(task) && !task.state().isTerminal())
        .flatMap(task -> trouble(task).stream())
        .findFirst();
  }

  /**
   * Whether the task may not start because its data is gone, old, or used by Compose or a
   * duplicate.
   */
  public static boolean isBlockedByNode(Task task) {
    return task.state().isBefore(TaskState.RUNNING)
        && task.status()
            .err()
            .filter(err ->
                (FrozenText.PINNED.begins(err)
                        && (FrozenText.DATA_GONE.isIn(err) || FrozenText.OLD_COPY.isIn(err)))
                    || FrozenText.COMPOSE_WRITES.begins(err)
                    || FrozenText.TWIN.isIn(err))
            .isPresent();
  }

  private Optional<String> trouble(Task task) {
    if (MovingData.blocks(task)) {
      return task.status().err().map(why -> "it " + why);
    }
    Node taskNode = VolumePins.boundTo(state, task).orElse(null);
    if (taskNode != null) {
      if (isBlockedByNode(task)) {
        return task.status().err().map(err -> "on " + taskNode.displayName() + ": " + err);
      }
      if (NodeConditions.mustRejoin(taskNode)) {
        return Optional.empty(); // its machine may have joined again, and taken the pin over
      }
      return pins.refusal(pins.pinnedData(task), taskNode)
          .map(why ->
              "a task runs on %s with a copy of its own, but %s, and the next task goes there. To keep this copy, add the label %s and a constraint for its node"
                  .formatted(taskNode.displayName(), why, PER_NODE));
    }
    if (isBlockedByNode(task)) {
      return task.status().err();
    }
    Optional<String> search = DataSearch.whyWaits(state, pins, task);
    if (search.isPresent() && task.dataHint().searched()) {
      return search;
    }
    List<LocalData> pinned = pins.pinnedData(task);
    if (NewerCopy.whyWaits(state, pins, pinned).isPresent()) {
      return Optional.empty(); // the task's error says so, and the swarm's own warning
    }
    return pinned.stream()
        .flatMap(data ->
            pins
                .holder(data)
                .filter(node -> NodeConditions.losesTasks(state, node.id()))
                .map(node -> waitMessage(node, data))
                .stream())
        .findFirst();
  }

  private String waitMessage(Node node, LocalData data) {
    return "it waits for %s on %s until that node is %s again. %s"
        .formatted(
            data.kindAndName(),
            node.displayName(),
            NodeConditions.isLost(state, node.id()) ? "Ready" : "active",
            NodePins.howToMove(state, node, data, service.spec()));
  }
}

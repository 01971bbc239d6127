package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.schedule.FreeResources;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.deciders.update.UpdateRules;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Checks whether a simulated outcome is the only possible one. Deciders are deterministic, but have
 * three outside inputs: the timing of agents' reports, the ids of new objects, and the leader's
 * memory of failed tasks. This class watches whether those could change the scheduler's decisions.
 * If unsure, it assumes that they could.
 */
final class DeterminismCheck {
  private final ClusterState initial;
  private final long beginMillis;
  private final Predicate<ServiceId> hasFailedLately;

  /** The services with a task that the scheduler placed or refused, as they were then. */
  private final Map<ServiceId, Service> scheduled = new HashMap<>();

  private final Set<Resources> reservations = new HashSet<>();

  /** For each round, whether it filled a node. Costly, so evaluated only if order matters. */
  private final List<BooleanSupplier> fullNodes = new ArrayList<>();

  /** An update's tasks that have not got the node of the task that they replace. */
  private final Set<TaskId> displaced = new HashSet<>();

  private Optional<VolumePins> pinsOfEntry = Optional.empty();
  private int lostNodes;
  private boolean waitsForPull;
  private boolean replacesIdleSlot;
  private boolean hasTaskOutsideUpdate;
  private boolean hasNewNode;
  private boolean hasNodeChoice;
  private boolean hasLateDecision;
  private boolean hasLateOutsideUpdate;
  private boolean hadPendingTask;
  private boolean hasOtherPendingTask;
  private boolean hasRemoval;
  private boolean hasFullNode;
  private boolean reservesResources;
  private boolean othersFreeResources;

  DeterminismCheck(ClusterState initial, long beginMillis, Predicate<ServiceId> hasFailedLately) {
    this.hasFailedLately = hasFailedLately;
    this.initial = initial;
    this.beginMillis = beginMillis;
  }

  void observe(Applied entry, Predicate<ServiceId> isTracked, long nowMillis) {
    ClusterState state = entry.state();
    Set<NodeId> filled = new HashSet<>();
    pinsOfEntry = Optional.empty();
    for (ClusterEvent event : entry.events()) {
      StoredObject after = event.after().orElse(null);
      if (after instanceof Node node) {
        hasNewNode |= event.before().isEmpty();
        lostNodes += NodeConditions.isLost(state, node.id()) ? 1 : 0;
      } else if (after instanceof Task task && task.serviceId().filter(isTracked).isPresent()) {
        hasRemoval |= task.desiredState() == TaskState.REMOVE && IdealAgents.isStopping(task);
        reservesResources |= reservesResources(state, task);
        boolean wasUnbound =
            !(event.before().orElse(null) instanceof Task old) || ServiceTrace.isPending(old);
        // A held task waits for a dependency, not for resources.
        if (wasUnbound && DesiredState.isWanted(task) && !Scheduler.isHeld(task)) {
          recordDecision(state, task, nowMillis > beginMillis);
          task.nodeId().ifPresent(filled::add);
        }
      } else if (after instanceof Task other) {
        othersFreeResources |= other.state().isTerminal() && reservesResources(state, other);
      }
    }
    fullNodes.add(() -> filled.stream().anyMatch(node -> isFull(state, node)));
  }

  private void recordDecision(ClusterState state, Task task, boolean isLate) {
    Optional<Service> service = task.serviceId().flatMap(state.services()::get);
    if (service.isEmpty()) {
      return;
    }
    scheduled.put(service.get().id(), service.get());
    reservations.add(service.get().spec().taskTemplateOrEmpty().reservations());
    Task.Bookkeeping internal = task.bookkeeping();
    if (internal.monitorPeriod().isPresent()) {
      recordReplacement(service.get(), task);
    } else {
      hasTaskOutsideUpdate = true;
    }
    if (ServiceTrace.isPending(task)) {
      hadPendingTask = hadPendingTask || !waitsForData(state, service.get(), task);
      hasOtherPendingTask |= internal.monitorPeriod().isEmpty() || internal.awaits().isEmpty();
    } else {
      hasNodeChoice |= !TaskSlot.isGlobal(service.get());
      hasLateDecision |= isLate;
      hasLateOutsideUpdate |= isLate && internal.monitorPeriod().isEmpty();
    }
  }

  /** Such a task competes for no room: its data is being searched, or is on a node that is out. */
  private boolean waitsForData(ClusterState state, Service service, Task task) {
    if (!service.dataPolicy().followsPins()) {
      return false;
    }
    VolumePins pins = pinsOfEntry.orElseGet(() -> VolumePins.of(state));
    pinsOfEntry = Optional.of(pins);
    return DataSearch.whyWaits(state, pins, task).isPresent()
        || pins.pinnedData(task).stream()
            .flatMap(data -> pins.holder(data).stream())
            .anyMatch(node -> NodeConditions.losesTasks(state, node.id()));
  }

  private void recordReplacement(Service service, Task task) {
    List<Task> slot = TaskSlot.of(service, task).tasks(initial, service.id());
    replacesIdleSlot |= slot.stream().noneMatch(old -> ServiceTrace.isRunning(initial, old));
    for (Task old : slot) {
      if (ServiceTrace.isRunning(initial, old)) {
        waitsForPull = true;
        boolean keepsNode = !ServiceTrace.isPending(task) && task.nodeId().equals(old.nodeId());
        if (keepsNode) {
          displaced.remove(task.id());
        } else if (service.spec().isGlobal() || service.spec().replicas() > 1) {
          displaced.add(task.id());
        }
      }
    }
  }

  /** Whether the task reserves resources or a host port, which other tasks may wait for. */
  private static boolean reservesResources(ClusterState state, Task task) {
    return state
        .specOf(task)
        .filter(spec ->
            !FreeResources.of(Resources.NONE).has(spec.taskTemplate().reservations())
                || spec.endpoint().stream()
                    .flatMap(endpoint -> endpoint.portsOrEmpty().stream())
                    .anyMatch(port -> port.publishModeOrDefault() == PublishMode.HOST))
        .isPresent();
  }

  /** Whether the node lacks the resources for another task of some service being scheduled. */
  private boolean isFull(ClusterState state, NodeId id) {
    Optional<Node> node = state.nodes().get(id);
    if (!reservesResources || node.isEmpty()) {
      return false;
    }
    FreeResources free = FreeResources.of(node.get().description().resources());
    for (Task task : state.tasksOn(id)) {
      if (!task.state().isBefore(TaskState.ASSIGNED) && !task.state().isTerminal()) {
        state
            .specOf(task)
            .ifPresent(spec ->
                free.reserve(
                    spec.taskTemplate().reservations(), task.genericResources().orElse(List.of())));
      }
    }
    return !reservations.stream().allMatch(free::has);
  }

  /** Whether the numbers of started, stopped and pending tasks are deterministic. */
  boolean areCountsExact() {
    return isOrderFixed() || !(isRoomScarce() || dependsOnJoin());
  }

  /** Whether the task counts of each node are deterministic, too. */
  boolean areNodesExact() {
    return hasNodeChoice || !displaced.isEmpty() ? isOrderFixed() : areCountsExact();
  }

  private boolean isRoomScarce() {
    if (hadPendingTask && (reservesResources || hasNodeChoice)) {
      return true;
    }
    hasFullNode = hasFullNode || fullNodes.stream().anyMatch(BooleanSupplier::getAsBoolean);
    fullNodes.clear();
    return hasFullNode;
  }

  private boolean isOrderFixed() {
    return !dependsOnIds()
        && !dependsOnPulls()
        && !dependsOnJoin()
        && !(othersFreeResources && reservesResources)
        && lostNodes <= 1 // lost nodes are detected in any order
        && scheduled.keySet().stream().noneMatch(hasFailedLately)
        && (!hasLateDecision || isSequential());
  }

  /**
   * An update takes its slots as the nodes report the image. That order matters if a task loses its
   * node, or another service is placed meanwhile. A slot without a running task also competes with
   * new slots.
   */
  private boolean dependsOnPulls() {
    return !displaced.isEmpty()
        || (waitsForPull && scheduled.size() > 1)
        || (replacesIdleSlot && hasTaskOutsideUpdate);
  }

  /** An update may replace a new node's first task before the node is ready to start it. */
  private boolean dependsOnJoin() {
    return hasNewNode && replacesIdleSlot;
  }

  /** Ids break ties: between nodes, between services, and between tasks made for one node. */
  private boolean dependsOnIds() {
    boolean hasNewService =
        scheduled.keySet().stream().anyMatch(id -> !initial.services().contains(id));
    long globalServices = scheduled.values().stream().filter(TaskSlot::isGlobal).count();
    return (hasNewNode && hasNodeChoice)
        || (hasNewService && scheduled.size() > 1)
        || (globalServices > 1 && isRoomScarce());
  }

  /**
   * Whether all tasks scheduled after the first report belong to one update with parallelism 1, and
   * no stopping task can block them.
   */
  private boolean isSequential() {
    if (scheduled.size() != 1 || hasLateOutsideUpdate) {
      return false;
    }
    UpdateRules rules = UpdateRules.of(scheduled.values().iterator().next());
    return rules.parallelism() == 1
        && (!reservesResources || !(rules.isStartFirst() || hasRemoval || hasOtherPendingTask));
  }
}

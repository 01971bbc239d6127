package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.orchestrator.EligibleNodes.Eligibility;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.DirtySlots;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Keeps one task of each global service on every node that meets the constraints and is neither
 * drained nor Down. A global job gets one completion per node and iteration. A paused node keeps
 * its task, but gets no new one. Checks only services and nodes that changed.
 */
public final class GlobalOrchestrator implements Decider {
  private final RestartRule rule = new RestartRule();
  private final Replacement replacement = new Replacement(rule, new TaskFactory());

  @Override
  public void decide(Draft draft, DecisionContext context) {
    SortedSet<ServiceId> changed = draft.dirtyServices();
    SortedSet<NodeId> nodes = draft.changedNodes();
    for (ServiceId id : changed) {
      globalService(draft.state(), id).ifPresent(service -> reconcile(draft, context, service));
    }
    if (!nodes.isEmpty()) {
      List<Service> others =
          draft.state().services().stream()
              .filter(service -> TaskSlot.isGlobal(service) && !changed.contains(service.id()))
              .toList();
      if (!others.isEmpty()) {
        nodes.forEach(node -> reconcile(draft, context, others, node));
      }
    }
  }

  private static Optional<Service> globalService(ClusterState state, ServiceId id) {
    return state.services().get(id).filter(TaskSlot::isGlobal);
  }

  /** Gives one global service a task on the nodes where it belongs. */
  public void reconcile(Draft draft, DecisionContext context, Service service) {
    ClusterState state = draft.state();
    EligibleNodes eligible = EligibleNodes.of(state, service);
    Map<TaskSlot, List<Task>> taskSlots = DirtySlots.of(draft, service);
    if (draft.allSlotsDirty(service.id())) {
      state.nodes().keys().forEach(node -> taskSlots.putIfAbsent(TaskSlot.onNode(node), List.of()));
    } else {
      draft
          .changedNodes()
          .forEach(node ->
              taskSlots.computeIfAbsent(
                  TaskSlot.onNode(node), taskSlot -> taskSlot.tasks(state, service.id())));
    }
    taskSlots.forEach((taskSlot, tasks) ->
        reconcileNode(draft, context, service, eligible, taskSlot, NodeSlot.of(service, tasks)));
  }

  private void reconcile(
      Draft draft, DecisionContext context, List<Service> services, NodeId node) {
    ClusterState state = draft.state();
    Map<ServiceId, List<Task>> nodeTasks = new TreeMap<>();
    for (Task task : state.tasksOn(node)) {
      task.serviceId()
          .ifPresent(id -> nodeTasks.computeIfAbsent(id, _ -> new ArrayList<>()).add(task));
    }
    for (Service service : services) {
      List<Task> tasks = nodeTasks.getOrDefault(service.id(), List.of());
      reconcileNode(
          draft,
          context,
          service,
          EligibleNodes.of(state, service),
          TaskSlot.onNode(node),
          NodeSlot.of(service, tasks));
    }
  }

  private void reconcileNode(
      Draft draft,
      DecisionContext context,
      Service service,
      EligibleNodes eligible,
      TaskSlot taskSlot,
      NodeSlot nodeTasks) {
    if (service.cron().isPresent()) {
      nodeTasks
          .ofEarlierRuns()
          .forEach(task -> ReplicatedJobOrchestrator.cancelEarlierRunTask(draft, context, task));
    } else {
      nodeTasks.ofEarlierRuns().stream()
          .filter(task -> !Migrations.mayFinish(draft.state(), service, task))
          .forEach(task -> draft.put(TaskTransitions.desired(task, TaskState.REMOVE, context)));
    }
    if (nodeTasks.attempts().stream().anyMatch(DesiredState::isJobDone)) {
      setDesired(draft, context, unfinished(nodeTasks), TaskState.SHUTDOWN);
    }
    Eligibility eligibility = taskSlot.node().map(eligible::at).orElse(Eligibility.REMOVED);
    if (eligibility == Eligibility.PAUSED_INELIGIBLE) {
      eligibility = draft.hasChanged(service) ? Eligibility.INELIGIBLE : Eligibility.PAUSED;
    }
    switch (eligibility) {
      case REMOVED -> setDesired(draft, context, nodeTasks.all(), TaskState.REMOVE);
      case INELIGIBLE -> setDesired(draft, context, unfinished(nodeTasks), TaskState.SHUTDOWN);
      case PAUSED, PAUSED_INELIGIBLE ->
          setDesired(draft, context, failed(nodeTasks), TaskState.SHUTDOWN);
      case ELIGIBLE ->
          ensureTask(draft, context, service, taskSlot, nodeTasks.reload(draft.state()));
    }
  }

  private static void setDesired(
      Draft draft, DecisionContext context, Collection<Task> tasks, TaskState desired) {
    tasks.forEach(task -> draft.put(TaskTransitions.desired(task, desired, context)));
  }

  private static List<Task> unfinished(NodeSlot nodeTasks) {
    return nodeTasks.wanted().stream().filter(task -> !DesiredState.isJobDone(task)).toList();
  }

  private static List<Task> failed(NodeSlot nodeTasks) {
    return unfinished(nodeTasks).stream().filter(task -> task.state().isTerminal()).toList();
  }

  private void ensureTask(
      Draft draft,
      DecisionContext context,
      Service service,
      TaskSlot taskSlot,
      NodeSlot nodeTasks) {
    ClusterState state = draft.state();
    long now = context.clusterMillis();
    if (nodeTasks.occupants(state, service, rule, now).isEmpty()) {
      replacement.fill(draft, context, service, taskSlot, nodeTasks.all());
      return;
    }
    for (Task task : nodeTasks.wanted()) {
      if (replacement.needsReplacing(state, task, now)) {
        replacement.replace(draft, context, service, task, nodeTasks.all(), nodeTasks.history());
      }
    }
  }
}

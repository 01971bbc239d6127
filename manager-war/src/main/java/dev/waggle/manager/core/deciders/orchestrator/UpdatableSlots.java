package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Stopped;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The slots that a rolling update visits, each with its current tasks: the slots of a replicated
 * service, or the nodes of a global one. Stopped services have none, nor have jobs, which run
 * again. Paused and ineligible nodes are left to the orchestrator.
 */
public final class UpdatableSlots {
  private static final RestartRule RULE = new RestartRule();
  private static final Replacement REPLACEMENT = new Replacement(RULE, new TaskFactory());

  private UpdatableSlots() {}

  /**
   * The slots and their tasks, in the order of the slots; never one without a task.
   *
   * @param nowMillis cluster time
   */
  public static SortedMap<TaskSlot, List<Task>> of(
      ClusterState state, Service service, long nowMillis) {
    if (service.spec().isReplicated() && !Stopped.is(service.spec())) {
      return ofSlots(state, service, nowMillis);
    }
    return service.spec().isGlobal() ? ofNodes(state, service, nowMillis) : new TreeMap<>();
  }

  private static SortedMap<TaskSlot, List<Task>> ofSlots(
      ClusterState state, Service service, long nowMillis) {
    SortedMap<TaskSlot, List<Task>> taskSlots = new TreeMap<>();
    ServiceSlots.of(state, service, RULE, nowMillis)
        .present()
        .forEach((slot, tasks) -> taskSlots.put(TaskSlot.inSlot(slot), tasks));
    return taskSlots;
  }

  private static SortedMap<TaskSlot, List<Task>> ofNodes(
      ClusterState state, Service service, long nowMillis) {
    EligibleNodes eligible = EligibleNodes.of(state, service);
    Map<TaskSlot, List<Task>> all = TaskSlot.group(service, state.tasksOf(service.id()));
    SortedMap<TaskSlot, List<Task>> taskSlots = new TreeMap<>();
    for (NodeId node : state.nodes().stream().map(Node::id).toList()) {
      NodeSlot nodeTasks = NodeSlot.of(service, all.getOrDefault(TaskSlot.onNode(node), List.of()));
      List<Task> present = nodeTasks.occupants(state, service, RULE, nowMillis);
      if (!present.isEmpty() && eligible.at(node) == EligibleNodes.Eligibility.ELIGIBLE) {
        taskSlots.put(TaskSlot.onNode(node), present);
      }
    }
    return taskSlots;
  }

  /**
   * Creates a task from the current spec, without adding it to the draft. The task waits while a
   * stopping task of the same slot or node may still run.
   *
   * @param attempts the existing tasks of that slot or node; they are reloaded from the draft
   */
  public static Task newTask(
      Draft draft,
      DecisionContext context,
      Service service,
      TaskSlot taskSlot,
      List<Task> attempts) {
    List<Task> earlier =
        attempts.stream().flatMap(task -> draft.state().tasks().get(task.id()).stream()).toList();
    return REPLACEMENT.newTask(draft, context, service, taskSlot, earlier);
  }
}

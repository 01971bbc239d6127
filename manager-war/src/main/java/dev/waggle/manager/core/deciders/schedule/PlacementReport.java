package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.task.TaskState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Explains for each node whether a task could run there now. For a preassigned task, only its own
 * node is listed.
 *
 * @param service the name of the task's service
 * @param err the error in the task's status
 * @param nodes the accepting nodes, best first, then the others
 */
public record PlacementReport(
    String task,
    String service,
    String state,
    String desiredState,
    Optional<String> err,
    List<NodeAnswer> nodes) {

  public PlacementReport {
    nodes = List.copyOf(nodes);
  }

  public PlacementReport withErr(Optional<String> error) {
    return new PlacementReport(task, service, state, desiredState, error, nodes);
  }

  /**
   * The result for one node.
   *
   * @param accepts whether all filters let the task pass
   * @param refusal the reason, if the node does not accept
   * @param tasksOfService active tasks of the service that stay on the node; fewest is best
   * @param tasks active tasks of all services on the node
   * @param recentFailures this spec's failures on the node in five minutes; five rank it last
   */
  public record NodeAnswer(
      String node,
      String hostname,
      boolean accepts,
      Optional<Refusal> refusal,
      int tasksOfService,
      int tasks,
      int recentFailures) {}

  /**
   * Why a node does not accept the task.
   *
   * @param filter the name of the first filter that refused
   * @param reason the text for the task's error if only this node refused
   * @param detail the requirement and the node's actual value
   */
  public record Refusal(String filter, String reason, String detail) {}

  /**
   * Runs the filters for every node.
   *
   * @param takesTasks whether the node has a session and reports that it is ready
   */
  public static PlacementReport of(ClusterState state, Task task, Predicate<NodeId> takesTasks) {
    Optional<RetainedSpec> spec = state.specOf(task);
    return new PlacementReport(
        task.id().value(),
        spec.map(RetainedSpec::serviceName).orElse(""),
        task.state().apiName(),
        task.desiredState().apiName(),
        task.status().err(),
        spec.map(found -> answers(state, task, found, takesTasks)).orElse(List.of()));
  }

  private static List<NodeAnswer> answers(
      ClusterState state, Task task, RetainedSpec spec, Predicate<NodeId> takesTasks) {
    Requirements requirements = Requirements.of(state, spec);
    VolumePins pins = VolumePins.of(state);
    List<LocalData> pinnedData = pins.pinnedData(task);
    Optional<String> waitReason = DataSearch.whyWaits(state, pins, task);
    Collection<NodeView> views =
        nodesToCheck(state, task).stream()
            .map(node -> new NodeView(state, node, takesTasks.test(node.id())))
            .toList();
    return Candidates.of(
            state, requirements, views, Map.of(), new FailureMemory(), state.clusterMillis())
        .stream()
        .sorted(Candidate.SPREAD)
        .map(candidate ->
            answer(
                candidate,
                requirements,
                pins.refusal(pinnedData, candidate.view().node()).or(() -> waitReason)))
        .sorted((a, b) -> Boolean.compare(b.accepts, a.accepts))
        .toList();
  }

  private static Collection<Node> nodesToCheck(ClusterState state, Task task) {
    boolean isBound = task.state().isBefore(TaskState.ASSIGNED) && task.nodeId().isPresent();
    return isBound
        ? task.nodeId().flatMap(state.nodes()::get).stream().toList()
        : state.nodes().values();
  }

  private static NodeAnswer answer(
      Candidate candidate, Requirements requirements, Optional<String> pin) {
    NodeView view = candidate.view();
    Optional<Refusal> refusal =
        Pipeline.refusal(view, requirements)
            .map(filter ->
                new Refusal(filter.name(), filter.explain(1), filter.detail(view, requirements)))
            .or(() -> pin.map(why -> new Refusal("pinned volumes", why, why)));
    return new NodeAnswer(
        view.node().id().value(),
        view.node().hostname(),
        refusal.isEmpty(),
        refusal,
        candidate.tasksOfService(),
        view.activeTasks(),
        candidate.failures());
  }
}

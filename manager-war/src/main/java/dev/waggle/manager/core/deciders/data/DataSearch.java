package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.manager.core.state.data.LostData;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A search for local data on the nodes. An adapter queries them and submits the {@link
 * #resultCommand}. The search is derived from the state, so a new leader repeats it.
 *
 * @param tasks the tasks that wait for the result; empty in a search for pins
 */
public record DataSearch(List<Node> nodes, DataQuery query, List<TaskId> tasks) {
  /** Prefix of a task's status text while the search runs. */
  public static final String UNDER_WAY = "asking the nodes for ";

  /** Returns the search for tasks whose data is neither located nor known to be new. */
  public static Optional<DataSearch> ofWaiting(ClusterState state) {
    if (!(state.hasUnassignedTasks() || SearchAhead.updating(state).findAny().isPresent())
        || (state.nodes().stream().allMatch(node -> NodePins.oldCopies(node).isEmpty())
            && state.servicesWithPolicies().stream()
                .noneMatch(service ->
                    service.policies().pinned() || service.policies().volumes().isPresent()))) {
      return Optional.empty();
    }
    VolumePins pins = VolumePins.of(state);
    List<Task> waiting =
        state.services().stream()
            .filter(service -> service.dataPolicy().followsPins())
            .flatMap(service -> state.unassignedTasksOf(service.id()).stream())
            .filter(task -> DesiredState.isWanted(task) && whyWaits(state, pins, task).isPresent())
            .collect(Collectors.toCollection(ArrayList::new));
    List<LocalData> unlocated = new ArrayList<>();
    waiting.forEach(task -> unlocated.addAll(pins.withoutNode(groupOf(state, pins, task).data())));
    for (SearchAhead ahead : SearchAhead.all(state, pins)) {
      waiting.add(ahead.old());
      unlocated.addAll(ahead.unlocated());
    }
    return waiting.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new DataSearch(
                nodesOf(state),
                queryFor(unlocated),
                waiting.stream().map(Task::id).distinct().toList()));
  }

  /** Returns the search for what is not urgent: unused pins, old copies, removed nodes' data. */
  public static Optional<DataSearch> ofUnusedPins(ClusterState state) {
    List<LocalData> data = new ArrayList<>();
    LostData.all(state)
        .forEach(left -> left.notes().forEach((key, note) -> data.add(NodePins.data(key, note))));
    List<Node> holders =
        state.nodes().stream()
            .filter(node -> NodePins.knownKeys(node).findAny().isPresent())
            .toList();
    Set<NodeId> asked = new HashSet<>();
    if (!holders.isEmpty()) {
      UnusedPins unused = new UnusedPins(state);
      for (Node node : holders) {
        if (data.addAll(unused.of(node))) {
          asked.add(node.id());
        }
      }
    }
    Instant since = LostData.mayTurnUpAfter(state).orElse(Instant.MAX);
    return of(state, node -> asked.contains(node.id()) || node.createdAt().isAfter(since), data);
  }

  /** Returns the search for the pinned data of lost nodes, on the nodes that joined after them. */
  public static Optional<DataSearch> ofLostNodes(ClusterState state) {
    List<Node> lost =
        state.nodes().stream()
            .filter(node -> Takeover.isLost(node) && !Labels.pins(node.spec()).isEmpty())
            .toList();
    Instant since =
        lost.stream()
            .map(node -> LostData.ranUntil(state, node))
            .min(Instant::compareTo)
            .orElse(Instant.MAX);
    return of(
        state,
        node -> !Takeover.isLost(node) && node.createdAt().isAfter(since),
        lost.stream()
            .flatMap(node -> NodePins.knownKeys(node).map(key -> NodePins.data(node, key)))
            .toList());
  }

  static Optional<DataSearch> of(
      ClusterState state, Predicate<Node> isAsked, List<LocalData> data) {
    List<Node> nodes = nodesOf(state).stream().filter(isAsked).toList();
    return nodes.isEmpty()
        ? Optional.empty()
        : Optional.of(new DataSearch(nodes, queryFor(data), List.of()));
  }

  /** Returns the nodes to search. */
  public static List<Node> nodesOf(ClusterState state) {
    return state.nodes().stream()
        .filter(node -> !NodeConditions.hasLeft(state, node.id()))
        .toList();
  }

  /** Why the scheduler may not choose a node for the task's data yet. */
  public static Optional<String> whyWaits(ClusterState state, VolumePins pins, Task task) {
    List<LocalData> unlocated = pins.withoutNode(pins.pinnedData(task));
    if (unlocated.isEmpty() || task.dataHint().isNew()) {
      return Optional.empty();
    }
    return Optional.of(
        task.dataHint().obstacle().orElse(UNDER_WAY + unlocated.getFirst().kindAndName()));
  }

  public static DataGroup groupOf(ClusterState state, VolumePins pins, Task task) {
    return pins.claims().groupOf(new TaskData(state, task).service(), pins.pinnedData(task));
  }

  public static DataQuery queryFor(List<LocalData> data) {
    return new DataQuery(
        data.stream().filter(one -> !one.isBind()).map(LocalData::source).distinct().toList(),
        data.stream().flatMap(one -> one.path().stream()).distinct().toList(),
        List.of(),
        List.of());
  }

  public static boolean covers(DataQuery query, LocalData data) {
    return data.path()
        .map(query.paths()::contains)
        .orElseGet(() ->
            !LocalData.isKeyOfPath(data.key())
                && query.volumes().stream().anyMatch(data.source()::startsWith));
  }

  /** Returns the command that stores the result, or empty if it would change nothing. */
  public Optional<Command<?>> resultCommand(ClusterState now, Inventory inventory, NodeFit fit) {
    Draft dryRun = new Draft(now);
    storeResult(dryRun, Instant.EPOCH, inventory, fit);
    Command<Boolean> command =
        (draft, context) -> {
          storeResult(draft, context.wallClock(), inventory, fit);
          return Verdict.accepted(true);
        };
    return dryRun.isUnchanged() && dryRun.searchedAhead().isEmpty()
        ? Optional.empty()
        : Optional.of(command);
  }

  private void storeResult(Draft draft, Instant now, Inventory inventory, NodeFit fit) {
    // A pin that changed after the query was sent may be newer than the answer.
    if (tasks.isEmpty()
        && nodes.stream()
            .allMatch(node -> draft.state().nodes().get(node.id()).equals(Optional.of(node)))) {
      new UnusedPins(draft.state()).release(draft, now, query, inventory);
    }
    Takeover.apply(draft, now, query, inventory);
    RestoredPins.apply(draft, now, query, inventory);
    if (tasks.isEmpty()) {
      return;
    }
    ClusterState state = draft.state();
    VolumePins pins = VolumePins.of(state);
    Function<DataGroup, Location> locator = Locator.caching(state, pins, inventory, fit);
    SearchAhead.all(state, pins).stream()
        .filter(ahead -> ahead.unlocated().stream().allMatch(data -> covers(query, data)))
        .forEach(ahead -> ahead.answer(draft, now, pins, locator));
    for (Task task : tasks.stream().flatMap(id -> state.tasks().get(id).stream()).toList()) {
      DataGroup group = groupOf(state, pins, task);
      if (whyWaits(state, pins, task).isPresent()
          && pins.withoutNode(group.data()).stream().allMatch(data -> covers(query, data))) {
        Location location = locator.apply(group);
        location.store(draft, now, pins);
        draft.put(
            task.withDataHint(
                task.dataHint().withSearched(true).withObstacle(location.obstacle())));
      }
    }
  }

  /** Simulates the search for a forecast: every reachable node reports that it has no data. */
  public static Decider simulated(Predicate<NodeId> isResponsive) {
    return (draft, context) ->
        ofWaiting(draft.state())
            .ifPresent(search -> search.simulate(draft, context.wallClock(), isResponsive));
  }

  private void simulate(Draft draft, Instant now, Predicate<NodeId> isResponsive) {
    List<TaskId> unsearched =
        tasks.stream()
            .filter(id -> !draft.state().tasks().get(id).orElseThrow().dataHint().searched())
            .toList();
    if (unsearched.isEmpty()) {
      return;
    }
    List<DataReport.HostPath> missing =
        query.paths().stream()
            .map(path -> new DataReport.HostPath(path, DataReport.Content.MISSING, "", "", false))
            .toList();
    DataReport emptyReport = new DataReport("", List.of(), missing, List.of(), Map.of());
    Map<NodeId, DataReport> reports =
        nodes.stream()
            .map(Node::id)
            .filter(isResponsive)
            .collect(Collectors.toMap(id -> id, _ -> emptyReport));
    new DataSearch(nodes, query, unsearched)
        .storeResult(draft, now, new Inventory(reports, Map.of()), (_, _, _) -> Optional.empty());
  }
}

package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.deciders.schedule.RefusalMemory.Group;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.spec.GenericResource;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** One round of the scheduler. Each placement sees the earlier placements of the round. */
final class SchedulingRound {
  private static final int MAX_UNRANKED_CHECKS = 64;
  private static final String ASSIGNED = "scheduler assigned task to node";
  private static final String CONFIRMED = "scheduler confirmed task can run on preassigned node";
  private static final String UNKNOWN_SPEC =
      "no suitable node (the task's spec is no longer stored)";

  private final Draft draft;
  private final DecisionContext context;
  private final ClusterState before;
  private final Predicate<NodeId> hasSession;
  private final RefusalMemory memory;
  private final FailureMemory failures;
  private final ReturningNodes arrivals;
  private final List<NodeId> changedNodes;
  private final Map<String, Group> groups = new HashMap<>();
  private final Map<String, String> duplicates = new HashMap<>();
  private final Set<String> waitingSpecs = new HashSet<>();
  private final Map<NodeId, NodeView> views = new HashMap<>();
  private Optional<List<NodeView>> allViews = Optional.empty();
  private final Outcomes outcomes;
  private final ImagePeers peers;
  private final Set<ServiceId> unflushedServices = new HashSet<>();
  private Optional<PinnedPlacement> pinned = Optional.empty();
  private Optional<Set<String>> pinOwners = Optional.empty();
  private boolean hasUnknownSpecs;

  SchedulingRound(
      Draft draft,
      DecisionContext context,
      Predicate<NodeId> hasSession,
      RefusalMemory memory,
      FailureMemory failures,
      ReturningNodes arrivals) {
    this.draft = draft;
    this.context = context;
    this.before = draft.state();
    this.hasSession = hasSession;
    this.memory = memory;
    this.failures = failures;
    this.arrivals = arrivals;
    this.outcomes = new Outcomes(draft);
    this.peers = new ImagePeers(before, service -> pinned().nodeOf(service));
    if (draft.isFullCheck()) {
      memory.clear(); // refusals may be based on placements that were never committed
    }
    this.changedNodes = memory.begin(before, hasSession);
  }

  /** Whether all pending tasks must be checked, because the cached refusals may be incomplete. */
  boolean needsFullCheck() {
    return !memory.isComplete() || draft.isFullCheck();
  }

  /**
   * Returns the pending tasks that changed, or for which a changed node has a new result. All
   * others are still refused by every node, since no resources are freed within a round.
   */
  List<Task> tasksToCheck() {
    Table<TaskId, Task> byId = Table.empty();
    for (Task task : affectedTasks()) {
      byId = task.state().isBefore(TaskState.ASSIGNED) ? byId.with(task.id(), task) : byId;
    }
    return List.copyOf(byId.values());
  }

  private List<Task> affectedTasks() {
    List<Task> tasks = new ArrayList<>();
    draft.changedTasks().forEach(id -> before.tasks().get(id).ifPresent(tasks::add));
    // Always recheck tasks with local data, because a change of any node can affect them.
    memory.groups().stream()
        .filter(Group::isPinned)
        .forEach(group -> tasks.addAll(before.unassignedTasksOf(group.requirements().service())));
    if (!changedNodes.isEmpty()) {
      changedNodes.forEach(node -> tasks.addAll(before.tasksOn(node)));
      memory.groups().stream()
          .filter(this::hasNewResult)
          .forEach(group -> tasks.addAll(before.unassignedTasksOf(group.requirements().service())));
    }
    return tasks;
  }

  private boolean hasNewResult(Group group) {
    if (!group.isForAnyNode()) {
      return false;
    }
    boolean accepted = false;
    for (NodeId node : changedNodes) {
      accepted |= view(node).filter(view -> group.check(view).isEmpty()).isPresent();
    }
    return accepted || group.hasNewExplanation();
  }

  /**
   * Ends the round and writes its results.
   *
   * @param all whether all pending tasks were checked
   * @param couldPlace whether the round was allowed to place tasks
   */
  void end(boolean all, boolean couldPlace) {
    flush();
    memory.end(
        all ? Optional.empty() : Optional.of(groups.keySet()),
        waitingSpecs,
        couldPlace && !arrivals.holdsBack() && !hasUnknownSpecs);
  }

  private void flush() {
    outcomes.write();
    unflushedServices.clear();
  }

  private Optional<NodeView> view(NodeId id) {
    Optional<NodeView> cached = Optional.ofNullable(views.get(id));
    return cached.isPresent() ? cached : before.nodes().get(id).map(this::view);
  }

  private NodeView view(Node node) {
    return views.computeIfAbsent(
        node.id(), id -> new NodeView(before, draft::state, node, hasSession.test(id)));
  }

  /** All nodes, in the order of their ids: each group is ranked over the very same list. */
  private List<NodeView> allViews() {
    List<NodeView> all = allViews.orElseGet(() -> before.nodes().stream().map(this::view).toList());
    allViews = Optional.of(all);
    return all;
  }

  /** Confirms a preassigned task if its node passes the filters. */
  void confirm(WaitingTask task) {
    Optional<Group> found = group(task);
    Optional<NodeView> view = task.task().nodeId().flatMap(this::view);
    if (found.isEmpty() || view.isEmpty()) {
      hasUnknownSpecs = true;
      refuse(task, found.isEmpty() ? UNKNOWN_SPEC : new Explanation(Map.of()).text());
      return;
    }
    Group group = found.get();
    unflushedServices.add(group.requirements().service());
    group
        .check(view.get())
        .ifPresentOrElse(
            filter -> refuse(task, group, group.hintOf(view.get().node().id()) + filter.explain(1)),
            () -> {
              if (isHeldByDuplicate(task, view.get(), group)) {
                refuse(task, group, whyUnplaced(group));
              } else {
                assign(task, view.get(), group.requirements(), CONFIRMED);
              }
            });
  }

  /**
   * A task that follows no pin may still meet pinned data, and there the duplicate that owns it.
   */
  private boolean isHeldByDuplicate(WaitingTask waiting, NodeView view, Group group) {
    Task task = waiting.task();
    Optional<String> why =
        new TaskData(before, task)
                .mounted().stream().anyMatch(data -> NodePins.has(view.node(), data.key()))
            ? pinned().claim(task, view.node())
            : Optional.empty();
    if (why.isPresent()) {
      group.markPinned();
      duplicates.put(group.spec(), "on " + view.node().displayName() + " " + why.get());
    }
    return why.isPresent();
  }

  private String whyUnplaced(Group group) {
    return Optional.ofNullable(duplicates.get(group.spec())).orElseGet(group::publishExplanation);
  }

  private Optional<Group> group(WaitingTask waiting) {
    return draft
        .state()
        .specOf(waiting.task())
        .map(spec ->
            groups.computeIfAbsent(
                spec.key(), key -> memory.of(key, Requirements.of(draft.state(), spec))));
  }

  /** Places tasks of one spec as far as there are nodes for them. */
  void place(List<WaitingTask> tasks) {
    Optional<Group> found = group(tasks.getFirst());
    if (found.isEmpty()) {
      hasUnknownSpecs = true;
      tasks.forEach(task -> refuse(task, UNKNOWN_SPEC));
      return;
    }
    Group group = found.get();
    List<WaitingTask> unpinned = new ArrayList<>();
    List<WaitingTask> withPinnedData = new ArrayList<>();
    boolean mayHavePinnedData = mayHavePinnedData(tasks.getFirst().task());
    for (WaitingTask task : tasks) {
      if (mayHavePinnedData && pinned().hasPinnedData(task.task())) {
        withPinnedData.add(task);
      } else if (!placeOnLastNode(task, group)) {
        unpinned.add(task);
      }
    }

    if (!withPinnedData.isEmpty()) {
      group.markPinned();
      placePinned(withPinnedData, group);
    }
    if (!unpinned.isEmpty()) {
      spread(unpinned, group);
    }
  }

  /** A cheap pre-check, so that most services avoid loading all pins. */
  private boolean mayHavePinnedData(Task task) {
    TaskData data = new TaskData(before, task);
    return data.service()
        .filter(service ->
            (service.dataPolicy().followsPins() && !data.mounted().isEmpty())
                || !task.dataHint().kept().isEmpty()
                || pinOwners().contains(service.name()))
        .isPresent();
  }

  /** The names of the services whose anonymous volumes have pins. */
  private Set<String> pinOwners() {
    pinOwners =
        pinOwners.or(() ->
            Optional.of(
                before.nodes().stream()
                    .flatMap(NodePins::knownKeys)
                    .flatMap(key -> AnonymousVolumes.serviceOf(key).stream())
                    .collect(Collectors.toSet())));
    return pinOwners.orElseThrow();
  }

  private PinnedPlacement pinned() {
    pinned = pinned.or(() -> Optional.of(new PinnedPlacement(before, this::view)));
    return pinned.orElseThrow();
  }

  /** Tries the slot's last node. Returns whether the task was assigned to it or waits for it. */
  private boolean placeOnLastNode(WaitingTask task, Group group) {
    LastNode last = new LastNode(before, task.task());
    NodeView view = last.node().flatMap(this::view).orElse(null);
    if (view == null) {
      return false;
    }
    Optional<PlacementFilter> refusal = group.check(view);
    if (refusal.isEmpty()) {
      if (isHeldByDuplicate(task, view, group)) {
        return false;
      }
      assign(task, view, group.requirements(), ASSIGNED);
    } else if (refusal.get().dependsOnTasks() && last.awaitsRoomOn(view.node().id())) {
      group.markPinned();
      refuse(
          task,
          group,
          "waits for the earlier task on " + view.node().displayName() + ", where its data is");
    } else if (refusal.get() instanceof NetworkFilter && !last.hasOtherReplicas()) {
      group.markPinned();
      refuse(
          task,
          group,
          "waits for "
              + view.node().displayName()
              + ", where its data is: "
              + refusal.get().detail(view, group.requirements()));
    } else {
      return false;
    }
    unflushedServices.add(group.requirements().service());
    return true;
  }

  private void spread(List<WaitingTask> tasks, Group group) {
    List<WaitingTask> unplaced = isRefusedByAll(group) ? tasks : assignInOrder(tasks, group);
    unflushedServices.add(group.requirements().service());
    if (!unplaced.isEmpty()) {
      waitingSpecs.add(group.spec());
    }
    boolean isHeldBack =
        tasks.getFirst().groupKey().priority() == WaitingTask.Priority.REFUSED_BEFORE
            && arrivals.holdsBack(group.requirements().service());
    if (!isHeldBack) {
      unplaced.forEach(task -> refuse(task, group, whyUnplaced(group)));
    }
  }

  private void placePinned(List<WaitingTask> tasks, Group group) {
    // Rank lazily: most pinned tasks have only one possible node.
    Map<Requirements, SpreadRanker.Branch> rankCache = new HashMap<>();
    Function<Map<NodeId, Integer>, SpreadRanker.Branch> ranked =
        affinities ->
            rankCache.computeIfAbsent(
                group.requirements(), requirements -> ranked(requirements, affinities));
    for (WaitingTask task : tasks) {
      Optional<String> why =
          pinned()
              .place(
                  task.task(),
                  group,
                  ranked,
                  view -> assign(task, view, group.requirements(), ASSIGNED));
      why.ifPresent(text -> refuse(task, group, text));
      unflushedServices.add(group.requirements().service());
    }
  }

  private SpreadRanker.Branch ranked(Requirements requirements, Map<NodeId, Integer> affinities) {
    return SpreadRanker.rank(
        candidates(requirements, affinities), requirements.placement().preferencesOrEmpty());
  }

  /** Whether all nodes refuse the group. Returns false if too many nodes have no cached result. */
  private boolean isRefusedByAll(Group group) {
    List<NodeId> unchecked =
        before
            .nodes()
            .keys()
            .filter(node -> !group.isRefusedBy(node))
            .limit(MAX_UNRANKED_CHECKS + 1)
            .toList();
    return unchecked.size() <= MAX_UNRANKED_CHECKS
        && unchecked.stream()
            .flatMap(node -> view(node).stream())
            .allMatch(view -> group.check(view).isPresent());
  }

  /** Assigns tasks to the best nodes until one fits no node. Returns the rest. */
  private List<WaitingTask> assignInOrder(List<WaitingTask> tasks, Group group) {
    GroupQueue queue =
        new GroupQueue(tasks, new ReplacedTasks(before, group.requirements().service()));
    SpreadRanker.Branch ranked =
        ranked(
            group.requirements(),
            peers.avoidedBy(group.requirements().service(), queue.affinities()));
    Predicate<Candidate> attempt =
        best -> queue.offer(best.view().node().id(), task -> tryAssign(best, task, group));
    while (!queue.isEmpty()) {
      if (!ranked.place(attempt)) {
        break;
      }
    }
    return queue.unplaced();
  }

  private boolean tryAssign(Candidate candidate, WaitingTask task, Group group) {
    if (group.check(candidate.view()).isPresent()
        || isHeldBack(candidate, task, group.requirements())
        || isHeldByDuplicate(task, candidate.view(), group)) {
      return false;
    }
    assign(task, candidate.view(), group.requirements(), ASSIGNED);
    return true;
  }

  private boolean isHeldBack(Candidate candidate, WaitingTask task, Requirements requirements) {
    return task.groupKey().priority() == WaitingTask.Priority.REFUSED_BEFORE
        && !arrivals.mayTake(candidate.view().node().id(), requirements.service());
  }

  private List<Candidate> candidates(Requirements requirements, Map<NodeId, Integer> affinities) {
    if (unflushedServices.contains(requirements.service())) {
      flush();
    }
    return Candidates.of(
        draft.state(), requirements, allViews(), affinities, failures, context.clusterMillis());
  }

  private void assign(
      WaitingTask waiting, NodeView view, Requirements requirements, String message) {
    List<GenericResource> resources = view.place(requirements);
    peers.record(requirements.service(), view.node().id());
    arrivals.recordAssignment(view.node().id(), requirements.service());
    Task bound =
        TaskTransitions.observed(
            waiting.task().withNodeId(view.node().id()),
            TaskStatus.of(context.wallClock(), TaskState.ASSIGNED, message),
            context);
    if (!requirements.clusterVolumes().isEmpty()) {
      bound = view.volumes(requirements).claim(draft, bound, context);
    }
    outcomes.add(waiting, resources.isEmpty() ? bound : bound.withGenericResources(resources));
  }

  private void refuse(WaitingTask task, Group group, String why) {
    waitingSpecs.add(group.spec());
    refuse(task, why);
  }

  /** Leaves the task pending with this error. An unchanged error is not written again. */
  private void refuse(WaitingTask waiting, String why) {
    Task task = waiting.task();
    if (!task.status().err().equals(Optional.of(why))) {
      TaskStatus status = task.status().withErr(why).withTimestamp(context.wallClock());
      outcomes.add(waiting, TaskTransitions.observed(task, status, context));
    }
  }
}

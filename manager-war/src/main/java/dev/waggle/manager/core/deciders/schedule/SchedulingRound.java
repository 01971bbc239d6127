package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.deciders.schedule.RefusalMemory.Group;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Features;
import dev.waggle.manager.core.state.decision.Stamps;
import dev.waggle.manager.core.state.slot.TaskData;
import dev.waggle.manager.core.state.slot.VolumePins;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.Labels;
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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** One round of the scheduler. Each placement sees the earlier placements of the round. */
final class SchedulingRound {
  private static final int FEW = 64;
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
  private final Arrivals arrivals;
  private final List<NodeId> changedNodes;
  private final Map<String, Group> groups = new HashMap<>();
  private final Set<String> waitingSpecs = new HashSet<>();
  private final Map<NodeId, NodeView> views = new HashMap<>();
  private Optional<List<NodeView>> everyView = Optional.empty();
  private final Outcomes outcomes;
  private final Set<ServiceId> servicesOfDecided = new HashSet<>();
  private Optional<PinnedPlacement> pinned = Optional.empty();
  private Optional<Set<String>> keepers = Optional.empty();
  private boolean hasUnknownSpecs;

  SchedulingRound(
      Draft draft,
      DecisionContext context,
      Predicate<NodeId> hasSession,
      RefusalMemory memory,
      FailureMemory failures,
      Arrivals arrivals) {
    this.draft = draft;
    this.context = context;
    this.before = draft.state();
    this.hasSession = hasSession;
    this.memory = memory;
    this.failures = failures;
    this.arrivals = arrivals;
    this.outcomes = new Outcomes(draft);
    if (draft.isAboutEverything()) {
      memory.clear(); // refusals may be based on placements that were never committed
    }
    this.changedNodes = memory.begin(before, hasSession);
  }

  /** Whether all pending tasks must be checked, because the cached refusals may be incomplete. */
  boolean needsFullCheck() {
    return !memory.isComplete() || draft.isAboutEverything();
  }

  /**
   * Returns the pending tasks that changed, or for which a changed node has a new result. All
   * others are still refused by every node, since no resources are freed within a round.
   */
  List<Task> due() {
    Table<TaskId, Task> due = Table.empty();
    for (Task task : dueTasks()) {
      due = task.state().isBefore(TaskState.ASSIGNED) ? due.with(task.id(), task) : due;
    }
    return List.copyOf(due.values());
  }

  private List<Task> dueTasks() {
    List<Task> tasks = new ArrayList<>();
    draft.changedTasks().forEach(id -> before.tasks().get(id).ifPresent(tasks::add));
    // Always recheck tasks with local data, because a change of any node can affect them.
    memory.groups().stream()
        .filter(Group::isTiedToData)
        .forEach(group -> tasks.addAll(before.unassignedTasksOf(group.demand().service())));
    if (!changedNodes.isEmpty()) {
      changedNodes.forEach(node -> tasks.addAll(before.tasksOn(node)));
      memory.groups().stream()
          .filter(this::hasNewAnswer)
          .forEach(group -> tasks.addAll(before.unassignedTasksOf(group.demand().service())));
    }
    return tasks;
  }

  private boolean hasNewAnswer(Group group) {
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
   * @param hasPlaced whether the round was allowed to place tasks
   */
  void end(boolean all, boolean hasPlaced) {
    write();
    memory.end(
        all ? Optional.empty() : Optional.of(groups.keySet()),
        waitingSpecs,
        hasPlaced && !arrivals.holdsBack() && !hasUnknownSpecs);
  }

  private void write() {
    outcomes.write();
    servicesOfDecided.clear();
  }

  private Optional<NodeView> view(NodeId id) {
    Optional<NodeView> known = Optional.ofNullable(views.get(id));
    return known.isPresent() ? known : before.nodes().get(id).map(this::view);
  }

  private NodeView view(Node node) {
    return views.computeIfAbsent(
        node.id(), id -> new NodeView(before, draft::state, node, hasSession.test(id)));
  }

  /** All nodes, in the order of their ids: each group is ranked over the very same list. */
  private List<NodeView> everyView() {
    List<NodeView> all =
        everyView.orElseGet(() -> before.nodes().stream().map(this::view).toList());
    everyView = Optional.of(all);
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
    servicesOfDecided.add(group.demand().service());
    group
        .check(view.get())
        .ifPresentOrElse(
            filter -> refuse(task, group, group.hintOf(view.get().node().id()) + filter.explain(1)),
            () -> assign(task, view.get(), group.demand(), CONFIRMED));
  }

  private Optional<Group> group(WaitingTask waiting) {
    return draft
        .state()
        .specOf(waiting.task())
        .map(
            spec ->
                groups.computeIfAbsent(
                    spec.key(), key -> memory.of(key, Demand.of(draft.state(), spec))));
  }

  /** Places tasks of one spec as far as there are nodes for them. */
  void place(List<WaitingTask> tasks) {
    Optional<Group> found = group(tasks.get(0));
    if (found.isEmpty()) {
      hasUnknownSpecs = true;
      tasks.forEach(task -> refuse(task, UNKNOWN_SPEC));
      return;
    }
    Group group = found.get();
    List<WaitingTask> free = new ArrayList<>();
    List<WaitingTask> tied = new ArrayList<>();
    boolean mayBeTied = mayBeTied(tasks.get(0).task());
    for (WaitingTask task : tasks) {
      if (mayBeTied && pinned().isTied(task.task())) {
        tied.add(task);
      } else if (!placeOnLastNode(task, group)) {
        free.add(task);
      }
    }

    if (!tied.isEmpty()) {
      group.markTiedToData();
      placePinned(tied, group);
    }
    if (!free.isEmpty()) {
      spread(free, group);
    }
  }

  /** A cheap pre-check, so that most services avoid loading all pins. */
  private boolean mayBeTied(Task task) {
    TaskData data = new TaskData(before, task);
    return Features.isEnabled(before, Feature.POLICIES)
        && data.service()
            .filter(
                service ->
                    (VolumePins.follows(service) && !data.mounted().isEmpty())
                        || !task.dataHint().kept().isEmpty()
                        || keepers().contains(service.name()))
            .isPresent();
  }

  /** The names of the services whose anonymous volumes have pins. */
  private Set<String> keepers() {
    keepers =
        keepers.or(
            () ->
                Optional.of(
                    before.nodes().stream()
                        .flatMap(node -> Labels.pins(node.spec()).stream())
                        .flatMap(key -> AnonymousVolumes.serviceOf(key).stream())
                        .collect(Collectors.toSet())));
    return keepers.orElseThrow();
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
      assign(task, view, group.demand(), ASSIGNED);
    } else if (refusal.get().countsTasks() && last.awaitsRoomOn(view.node().id())) {
      group.markTiedToData();
      refuse(
          task,
          group,
          "waits for the earlier task on " + view.node().displayName() + ", where its data is");
    } else if (refusal.get() instanceof NetworkFilter && !last.hasPeers()) {
      group.markTiedToData();
      refuse(
          task,
          group,
          "waits for "
              + view.node().displayName()
              + ", where its data is: "
              + refusal.get().detail(view, group.demand()));
    } else {
      return false;
    }
    servicesOfDecided.add(group.demand().service());
    return true;
  }

  private void spread(List<WaitingTask> tasks, Group group) {
    int placed = isRefusedByAll(group) ? 0 : placed(tasks, group);
    servicesOfDecided.add(group.demand().service());
    List<WaitingTask> left = tasks.subList(placed, tasks.size());
    if (!left.isEmpty()) {
      waitingSpecs.add(group.spec());
    }
    boolean isHeldBack =
        tasks.get(0).origin().claim() == WaitingTask.Claim.WAITED
            && arrivals.holdsBack(group.demand().service());
    if (!isHeldBack) {
      left.forEach(task -> refuse(task, group, group.publishExplanation()));
    }
  }

  private void placePinned(List<WaitingTask> tasks, Group group) {
    // Rank lazily: most pinned tasks have only one possible node.
    Map<Demand, SpreadRanker.Branch> once = new HashMap<>();
    Supplier<SpreadRanker.Branch> ranked = () -> once.computeIfAbsent(group.demand(), this::ranked);
    for (WaitingTask task : tasks) {
      Optional<String> why =
          pinned()
              .place(
                  task.task(), group, ranked, view -> assign(task, view, group.demand(), ASSIGNED));
      why.ifPresent(text -> refuse(task, group, text));
      servicesOfDecided.add(group.demand().service());
    }
  }

  private SpreadRanker.Branch ranked(Demand demand) {
    return SpreadRanker.rank(candidates(demand), demand.placement().preferencesOrEmpty());
  }

  /** Whether all nodes refuse the group. Returns false if too many nodes have no cached result. */
  private boolean isRefusedByAll(Group group) {
    List<NodeId> unknown =
        before.nodes().keys().filter(node -> !group.isRefusedBy(node)).limit(FEW + 1).toList();
    return unknown.size() <= FEW
        && unknown.stream()
            .flatMap(node -> view(node).stream())
            .allMatch(view -> group.check(view).isPresent());
  }

  /** Assigns the tasks in order until one fits no node. Returns how many were assigned. */
  private int placed(List<WaitingTask> tasks, Group group) {
    SpreadRanker.Branch ranked = ranked(group.demand());
    int placed = 0;
    for (WaitingTask task : tasks) {
      if (!ranked.place(candidate -> take(candidate, task, group))) {
        return placed;
      }
      placed++;
    }
    return placed;
  }

  private boolean take(Candidate candidate, WaitingTask task, Group group) {
    if (group.check(candidate.view()).isPresent() || isHeldBack(candidate, task, group.demand())) {
      return false;
    }
    assign(task, candidate.view(), group.demand(), ASSIGNED);
    return true;
  }

  private boolean isHeldBack(Candidate candidate, WaitingTask task, Demand demand) {
    return task.origin().claim() == WaitingTask.Claim.WAITED
        && !arrivals.mayTake(candidate.view().node().id(), demand.service());
  }

  private List<Candidate> candidates(Demand demand) {
    if (servicesOfDecided.contains(demand.service())) {
      write();
    }
    return Candidates.of(draft.state(), demand, everyView(), failures, context.clusterMillis());
  }

  private void assign(WaitingTask waiting, NodeView view, Demand demand, String message) {
    List<GenericResource> given = view.place(demand);
    arrivals.took(view.node().id(), demand.service());
    Task bound =
        Stamps.observed(
            waiting.task().withNodeId(view.node().id()),
            TaskStatus.of(context.wallClock(), TaskState.ASSIGNED, message),
            context);
    if (!demand.clusterVolumes().isEmpty()) {
      bound = view.volumes(demand).claim(draft, bound, context);
    }
    outcomes.add(waiting, given.isEmpty() ? bound : bound.withGenericResources(given));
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
      outcomes.add(waiting, Stamps.observed(task, status, context));
    }
  }
}

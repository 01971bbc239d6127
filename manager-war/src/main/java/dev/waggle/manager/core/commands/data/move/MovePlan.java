package dev.waggle.manager.core.commands.data.move;

import dev.waggle.manager.core.deciders.data.MovingData;
import dev.waggle.manager.core.deciders.orchestrator.ServingRelease;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.update.Successors;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.NewerCopy;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.Unavailability;
import dev.waggle.model.constraint.ConstraintMatcher;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.DataMove;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a move would do in one state, and why it cannot. Both nodes may be the same. */
public record MovePlan(ClusterState state, Node from, Node to, MoveGroup group) {
  /**
   * @param name a volume, an absolute path, or the suffix of a pin's label
   */
  public static Verdict<MovePlan> of(ClusterState state, String name, String node) {
    LocalData data = LocalData.named(name);
    Node from =
        state.nodes().stream()
            .filter(one -> NodePins.has(one, data.key()))
            .findFirst()
            .orElse(null);
    if (from == null) {
      return Verdict.refused(
          Rejection.conflict(
              "%s is not pinned to a node. Check the name with \"waggle volume ls\", or first pin it where it is: \"%s\""
                  .formatted(data.kindAndName(), NodePins.command(List.of(data)))));
    }
    return References.node(state, node)
        .then(to ->
            new MovePlan(state, from, to, MoveGroup.of(state, from, List.of(data))).checked());
  }

  /** Plans a move under way again: a deploy or a change of a node may have made it wrong. */
  static Verdict<MovePlan> of(ClusterState state, MovingData moving) {
    DataMove move = moving.move();
    Node to = state.nodes().get(move.to()).orElse(null);
    if (to == null) {
      return Verdict.refused(Rejection.conflict("node " + move.toName() + " was removed"));
    }
    MovePlan plan =
        new MovePlan(state, moving.from(), to, MoveGroup.of(state, moving.from(), move.data()));
    return plan.items().equals(move.items()) ? plan.checked() : Verdict.refused(MoveChange.CHANGED);
  }

  public boolean isDone() {
    return from.id().equals(to.id());
  }

  public List<String> items() {
    return group.data().stream().map(LocalData::source).toList();
  }

  /** The data to copy: a directory brings along what lies within it. */
  public List<LocalData> outermost() {
    List<LocalData> outer = new ArrayList<>();
    for (LocalData data : outerFirst()) {
      if (outer.stream().noneMatch(other -> LocalData.overlap(other.location(), data.location()))) {
        outer.add(data);
      }
    }
    return outer;
  }

  public List<LocalData> outerFirst() {
    return group.data().stream().sorted(Comparator.comparing(LocalData::location)).toList();
  }

  MovingData moving(String id) {
    return new MovingData(
        from,
        new DataMove(
            id,
            to.id(),
            to.displayName(),
            items(),
            group.data().stream().flatMap(data -> data.path().stream()).toList()));
  }

  public List<Task> runningJobs() {
    return moving("").runningJobs(state);
  }

  /** Says why the label {@code max-unavailable} lets the move's tasks not stop now. */
  public Optional<String> limitWait() {
    Map<ServiceId, List<Task>> byService = new TreeMap<>();
    for (Task task : moving("").users(state)) {
      task.serviceId()
          .ifPresent(id -> byService.computeIfAbsent(id, _ -> new ArrayList<>()).add(task));
    }
    return byService.entrySet().stream()
        .flatMap(tasks ->
            state
                .services()
                .get(tasks.getKey())
                .flatMap(service -> Unavailability.of(state, service))
                .filter(now -> !now.allows(tasks.getValue()))
                .map(now -> limitText(now, now.slotsLostWith(tasks.getValue()).size()))
                .stream())
        .findFirst();
  }

  private static String limitText(Unavailability now, int stopped) {
    return "Waiting, because the move would stop too much of %s: %s"
            .formatted(now.service().name(), now.text())
        + (stopped > now.limit()
            ? ". It stops %d replicas together: raise the label, or stop the service"
                .formatted(stopped)
            : "");
  }

  /** The tasks that stop for the move, or already wait for the data. */
  List<Task> tasks() {
    return Stream.concat(
            moving("").users(state).stream(),
            state.unassignedTasks().stream().filter(group::isFollowedBy))
        .filter(DesiredState::isWanted)
        .toList();
  }

  /** The services that have to run again afterwards. */
  public List<String> services() {
    return namesOf(state, tasks().stream().filter(task -> task.jobIteration().isEmpty()).toList());
  }

  public static List<String> namesOf(ClusterState state, List<Task> tasks) {
    return tasks.stream()
        .flatMap(task -> state.specOf(task).stream())
        .map(RetainedSpec::serviceName)
        .distinct()
        .sorted()
        .toList();
  }

  private Verdict<MovePlan> checked() {
    return Verdict.of(
        this,
        otherMove()
            .or(() -> NewerCopy.whyWaits(state, VolumePins.of(state), group.data()))
            .or(() -> isDone() ? Optional.empty() : obstacle())
            .map(Rejection::conflict));
  }

  private Optional<String> obstacle() {
    return unable(from)
        .or(() -> unable(to))
        .or(this::unknownPath)
        .or(this::pinConflict)
        .or(this::cannotRun);
  }

  /** A node takes part in one move at a time. The same move may be taken over. */
  private Optional<String> otherMove() {
    return MovingData.all(state).stream()
        .filter(other ->
            other.move().items().contains(items().getFirst())
                ? !other.move().to().equals(to.id())
                : !isDone() && !Collections.disjoint(other.nodes(), List.of(from.id(), to.id())))
        .findFirst()
        .map(other ->
            "%s is moving %s: try again when that has ended"
                .formatted(other.from().displayName(), other.move().dataAndTarget()));
  }

  private Optional<String> unable(Node node) {
    return NodeConditions.isLost(state, node.id())
        ? Optional.of(node.displayName() + " is Down: a move needs both nodes")
        : Optional.empty();
  }

  private Optional<String> unknownPath() {
    return items().stream()
        .filter(LocalData::isKeyOfPath)
        .findFirst()
        .map(key -> "no service mounts " + key + ": name the path itself");
  }

  private Optional<String> pinConflict() {
    if (NodePins.oldCopies(from).size() + items().size() > VolumePins.MAX_ON_A_NODE) {
      return Optional.of(
          from.displayName()
              + " would exceed the limit of 1,000 old copies: remove some with \"waggle volume rm\"");
    }
    List<String> keys = Labels.pins(to.spec());
    if (keys.size() + items().size() > VolumePins.MAX_ON_A_NODE) {
      return Optional.of(to.displayName() + " would exceed the limit of 1,000 pinned volumes");
    }
    return keys.stream()
        .map(key -> NodePins.data(to, key))
        .filter(moving("").move()::touches)
        .findFirst()
        .map(data ->
            VolumePins.describe(to, data)
                + ", which is pinned and overlaps the data: choose another node");
  }

  private Optional<String> cannotRun() {
    List<Task> tasks = tasks().stream().filter(group::isFollowedBy).toList();
    Successors successors = new Successors(state, tasks);
    for (Service service : group.services()) {
      // Jobs can take turns, and a slot in an update needs room only once.
      Map<Long, Task> bySlot = new TreeMap<>();
      tasks.stream()
          .filter(task ->
              task.serviceId().equals(Optional.of(service.id())) && task.jobIteration().isEmpty())
          .forEach(task -> bySlot.put(task.slot(), task));
      Optional<String> refusal =
          bySlot.isEmpty()
              ? successors.refusal(TaskFactory.effective(service), to)
              : bySlot.values().stream()
                  .flatMap(task -> successors.place(release(service, task), task, to).stream())
                  .findFirst();
      if (refusal.isPresent()) {
        return Optional.of(
            "%s cannot run on %s (%s): change that, or choose another node"
                .formatted(service.name(), to.displayName(), refusal.get()));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the service with the spec of the task's successor. A stalled update keeps the old spec,
   * unless its constraints exclude the target.
   */
  Service release(Service service, Task task) {
    Service kept = new ServingRelease(state, service).after(task);
    return allowsTarget(kept.spec().taskTemplateOrEmpty()) ? kept : TaskFactory.effective(service);
  }

  /** The services whose images the target needs: for the stopped tasks, and for cron jobs. */
  public List<Service> needingImages() {
    return Stream.concat(
            tasks().stream()
                .filter(group::isFollowedBy)
                .flatMap(task -> serviceOf(task).map(own -> release(own, task)).stream()),
            group.services().stream()
                .filter(service -> service.cron().isPresent())
                .map(TaskFactory::effective))
        .distinct()
        .toList();
  }

  /** The services whose update has paused because its new constraints need this move. */
  List<Service> awaitingMove() {
    return tasks().stream()
        .filter(task -> group.isFollowedBy(task) && !allowsTarget(state.templateOf(task)))
        .flatMap(task -> serviceOf(task).stream())
        .filter(Service::isUpdatePaused)
        .distinct()
        .toList();
  }

  private boolean allowsTarget(TaskSpec spec) {
    return ConstraintParser.parseAll(spec.placementOrDefault().constraintsOrEmpty()).stream()
        .allMatch(constraints -> ConstraintMatcher.matches(to, constraints));
  }

  private Optional<Service> serviceOf(Task task) {
    return task.serviceId().flatMap(state.services()::get);
  }
}

package dev.waggle.sim.check;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.UpdateOrder;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.check.PolicyChecks.Situation;
import dev.waggle.sim.manager.SimManager;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that each rebalancing move is enabled, improves the spread, keeps its limits, and never
 * reduces the running tasks.
 */
public final class RebalanceChecks implements PolicyCheck {
  private static final long STEADY = 60_000;
  private static final long PAUSE = 10_000;
  private static final long START_LIMIT = 600_000;
  private static final long REST = 1_800_000;

  private final Invariants invariants;
  private final Set<Situation> reached;
  private final Map<NodeId, Long> steadySince = new HashMap<>();
  private final Map<TaskId, Long> runsSince = new HashMap<>();
  private final Map<ServiceId, Long> lastEnd = new HashMap<>();
  private final Map<Spot, Long> restsUntil = new HashMap<>();

  /** Where a move was cancelled or a task failed. The rebalancer may avoid these targets. */
  private final Set<Spot> doubtful = new HashSet<>();

  private record Spot(Optional<ServiceId> service, Optional<NodeId> node) {
    static Spot of(Task task) {
      return new Spot(task.serviceId(), task.nodeId());
    }
  }

  RebalanceChecks(Invariants invariants, Set<Situation> reached) {
    this.invariants = invariants;
    this.reached = reached;
  }

  @Override
  public void applied(Step step) {
    for (Node node : step.put(Node.class)) {
      if (node.status().state() == NodeState.READY
          && node.spec().availabilityOrDefault() == Availability.ACTIVE) {
        steadySince.putIfAbsent(node.id(), step.now());
      } else {
        steadySince.remove(node.id());
      }
    }
    step.became(Step::serves).forEach(task -> runsSince.put(task.id(), step.now()));
    step.failed().forEach(task -> doubtful.add(Spot.of(task)));
    moves(step.before()).forEach(next -> goesOn(step, next));
    step.created().stream().filter(RebalanceChecks::isMove).forEach(next -> begins(step, next));
  }

  private static boolean isMove(Task task) {
    return Invariants.wanted(task) && task.runningMove().filter(move -> !move.drain()).isPresent();
  }

  private static List<Task> moves(ClusterState state) {
    return state.tasks().stream().filter(RebalanceChecks::isMove).toList();
  }

  private void begins(Step step, Task next) {
    ClusterState state = step.after();
    long now = step.now();
    Service service = step.serviceOf(next).orElseThrow();
    Task old = state.tasks().get(next.runningMove().orElseThrow().from()).orElseThrow();
    NodeId target = next.nodeId().orElseThrow();
    List<Task> moves = moves(state);
    require(mayMove(state, service), "is not asked for", next);
    require(moves.size() <= 4, "is the fifth", next);
    require(
        moves.stream()
                .filter(other ->
                    other.serviceId().equals(next.serviceId())
                        || other.nodeId().equals(next.nodeId()))
                .count()
            == 1,
        "shares its service or its target",
        next);
    require(now - steadySince.getOrDefault(target, now) >= STEADY, "has no steady target", next);
    require(now - runsSince.getOrDefault(old.id(), now) >= STEADY, "takes a young task", next);
    require(now >= restsUntil.getOrDefault(Spot.of(next), 0L), "has a resting target", next);
    long pause = Math.max(PAUSE, service.spec().updateOrDefault().delayOrZero().toMillis());
    require(now - lastEnd.getOrDefault(service.id(), 0L) >= pause, "comes without a pause", next);
    List<Task> serving = serving(state, service);
    require(serving.size() == service.spec().replicas(), "begins while tasks are missing", next);
    require(!isUpdating(service), "begins during an update", next);
    require(
        count(serving, target) < count(serving, old.nodeId().orElseThrow()),
        "spreads its service worse",
        next);
  }

  private void goesOn(Step step, Task was) {
    Service service = step.serviceOf(was).orElse(null);
    Optional<Task> next = step.after().tasks().get(was.id());
    if (service == null) {
      return;
    }
    if (step.changesSpecOf(service)) {
      require(next.filter(RebalanceChecks::isMove).isEmpty(), "outlasts a change", was);
      return;
    }
    TaskId from = was.runningMove().orElseThrow().from();
    if (step.stopped().stream().anyMatch(old -> old.id().equals(from) && !step.isDrained(old))) {
      require(
          next.filter(Step::serves).isPresent(), "stops a task whose successor does not run", was);
      long monitor = service.spec().updateOrDefault().monitorOrDefault().toMillis();
      require(
          step.now() - runsSince.getOrDefault(was.id(), step.now()) >= monitor,
          "ends within the monitor period",
          was);
      reached.add(Situation.MOVE_FINISHED);
    }
    if (next.filter(RebalanceChecks::isMove).isEmpty()) {
      lastEnd.put(service.id(), step.now());
    }
    if (next.filter(Invariants::wanted).isEmpty()) {
      doubtful.add(Spot.of(was));
    }
    // The entry that learns of a failure may remove the task, too.
    if (next.map(Step::hasFailed).orElse(!was.state().isBefore(TaskState.ASSIGNED))) {
      restsUntil.put(Spot.of(was), step.now() + REST);
      reached.add(Situation.MOVE_FAILED);
    }
  }

  @Override
  public void poll(SimManager leader) {
    for (Task next : moves(leader.state())) {
      long age = leader.context().clusterMillis() - next.bookkeeping().createdAtMillis();
      require(Step.serves(next) || age <= START_LIMIT + REACTS_WITHIN, "is never given up", next);
    }
  }

  @Override
  public void restored(ClusterState state, Instant now) {
    lastEnd.clear();
    restsUntil.clear();
    state.nodes().keys().forEach(node -> steadySince.put(node, state.clusterMillis()));
  }

  /** Describes an open or still useful move, if any. Assumes each task fits each node. */
  public Optional<String> unrest(ClusterState state) {
    List<Task> all =
        state.services().stream()
            .filter(service -> service.spec().isReplicated())
            .flatMap(service -> serving(state, service).stream())
            .toList();
    for (Service service : state.services()) {
      List<Task> own =
          mayMove(state, service) && !isUpdating(service) ? serving(state, service) : List.of();
      for (Task task : own) {
        NodeId source = task.nodeId().orElseThrow();
        for (Node target : state.nodes()) {
          long gain = count(own, source) - 1 - count(own, target.id());
          boolean lighter = count(all, target.id()) * 5 < (count(all, source) - 1) * 4;
          if ((gain > 0 || (gain == 0 && lighter))
              && !doubtful.contains(Spot.of(task.withNodeId(target.id())))) {
            return Optional.of(service.name() + " would be better on " + target.hostname());
          }
        }
      }
    }
    return moves(state).stream().findFirst().map(next -> "a move is under way: " + next);
  }

  private static boolean mayMove(ClusterState state, Service service) {
    ServiceSpec spec = service.spec();
    String label = Step.label(service, "rebalance");
    boolean safe =
        spec.taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty().isEmpty()
            && (spec.replicas() > 1
                || spec.updateOrDefault().orderOrDefault() == UpdateOrder.START_FIRST);
    boolean bySetting = safe && state.cluster().orElseThrow().bookkeeping().settings().rebalance();
    return spec.isReplicated()
        && Step.label(service, "volumes").isEmpty()
        && (label.isEmpty() ? bySetting : label.equals("auto"));
  }

  private static boolean isUpdating(Service service) {
    return service
        .updateStatus()
        .map(UpdateStatus::state)
        .filter(state -> state != UpdateState.COMPLETED && state != UpdateState.ROLLBACK_COMPLETED)
        .isPresent();
  }

  private static List<Task> serving(ClusterState state, Service service) {
    return state.tasksOf(service.id()).stream().filter(Step::serves).toList();
  }

  private static long count(List<Task> tasks, NodeId node) {
    return tasks.stream().filter(task -> task.nodeId().equals(Optional.of(node))).count();
  }

  private void require(boolean holds, String what, Task next) {
    invariants.require(holds, () -> "a move " + what + ": " + next);
  }
}

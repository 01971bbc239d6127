package dev.waggle.sim.check;

import dev.waggle.manager.core.deciders.policy.MoveSupervisor;
import dev.waggle.manager.core.membership.backup.RestoreHold;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.TaskMove;
import dev.waggle.model.spec.Availability;
import dev.waggle.sim.check.PolicyChecks.Situation;
import dev.waggle.sim.manager.SimManager;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Checks that a drain honours a service's start-first order and ends in time. */
final class DrainChecks implements PolicyCheck {
  private static final long LIMIT = MoveSupervisor.DRAIN_TIMEOUT.toMillis();

  private final Invariants invariants;
  private final Set<Situation> reached;
  private final Map<NodeId, Long> drainedSince = new TreeMap<>();

  /** When a task's move began anew, for another spec or because its target was gone. */
  private final Map<TaskId, Long> renewed = new HashMap<>();

  DrainChecks(Invariants invariants, Set<Situation> reached) {
    this.invariants = invariants;
    this.reached = reached;
  }

  @Override
  public void applied(Step step) {
    for (Node node : step.after().nodes()) {
      if (node.spec().availabilityOrDefault() == Availability.DRAIN
          && !RestoreHold.isActive(step.after())) {
        drainedSince.putIfAbsent(node.id(), step.now());
      } else {
        drainedSince.remove(node.id());
      }
    }
    for (Task next : step.became(DrainChecks::isMove)) {
      invariants.require(
          startsFirst(step, next)
              && Step.beside(step.after(), next).stream()
                  .allMatch(other -> step.isDrained(other) || Step.isUnplacedUpdate(other)),
          () -> "a drain starts first unasked: " + next);
      if (Step.beside(step.before(), next).stream()
          .filter(DrainChecks::isMove)
          .anyMatch(was ->
              step.isLost(was)
                  || step.isDrained(was)
                  || was.bookkeeping().specVersion() != next.bookkeeping().specVersion())) {
        renewed.put(next.runningMove().orElseThrow().from(), step.now());
      }
    }
    step.stopped().stream()
        .filter(old -> step.isDrained(old) && startsFirst(step, old))
        .forEach(old -> stops(step, old));
  }

  private static boolean isMove(Task task) {
    return task.runningMove().filter(TaskMove::drain).isPresent();
  }

  private static boolean startsFirst(Step step, Task task) {
    return step.serviceOf(task)
        .filter(service ->
            service.spec().isReplicated()
                && Invariants.startsFirst(service)
                && Step.label(service, "volumes").isEmpty())
        .isPresent();
  }

  private void stops(Step step, Task old) {
    List<Task> beside = Step.beside(step.before(), old);
    if (!beside.stream().allMatch(DrainChecks::isMove)
        || step.changesSpecOf(step.serviceOf(old).orElseThrow())) {
      return; // an update is replacing this task
    }
    Optional<Task> next =
        beside.stream().findFirst().flatMap(was -> step.after().tasks().get(was.id()));
    if (next.filter(Step::serves).isPresent()) {
      reached.add(Situation.DRAIN_FINISHED);
    } else if (step.now() - drainedSince.getOrDefault(old.nodeId().orElseThrow(), 0L) >= LIMIT
        || next.filter(task -> step.now() - task.bookkeeping().createdAtMillis() >= LIMIT)
            .isPresent()) {
      reached.add(Situation.DRAIN_OVERDUE);
    } else {
      invariants.require(
          next.filter(task -> task.state().isTerminal()).isPresent()
              || beside.stream().anyMatch(was -> was.status().err().isPresent()),
          () -> "a drain stops a task whose successor may still come: " + old);
    }
  }

  @Override
  public void poll(SimManager leader) {
    long overdue = leader.context().clusterMillis() - LIMIT - REACTS_WITHIN;
    drainedSince.forEach((node, since) ->
        invariants.require(
            leader.state().tasksOn(node).stream()
                .filter(old -> Step.serves(old) && !isLimited(leader.state(), old))
                .allMatch(old -> Math.max(since, renewed.getOrDefault(old.id(), since)) >= overdue),
            () -> "a drained node keeps a task beyond the limit: " + node));
  }

  private static boolean isLimited(ClusterState state, Task task) {
    return task.serviceId()
        .flatMap(state.services()::get)
        .filter(service -> !Step.label(service, LimitChecks.LABEL).isEmpty())
        .isPresent();
  }

  @Override
  public void restored(ClusterState state, Instant now) {
    drainedSince.clear();
  }
}

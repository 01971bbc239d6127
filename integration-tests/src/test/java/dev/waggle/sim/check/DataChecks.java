package dev.waggle.sim.check;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.agent.SimLocalVolumes;
import dev.waggle.sim.world.Budgets;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Judges each start of a container by the hosts' disks and containers alone. In these runs all
 * volumes are pinned, and no two slots of a service share one.
 */
public final class DataChecks implements PolicyCheck {
  private final Simulation world;
  private final Map<Seen, Integer> seen = new EnumMap<>(Seen.class);

  /** Cases that must each occur in some run, or their invariants are untested. */
  public enum Seen {
    EARLIER_DATA_FOUND,
    SILENT_NODE_AWAITED,
    JOB_FOLLOWED,
    REPLICA_FOLLOWED,
    UNUSED_PIN_RELEASED,
    START_FIRST_WRITER_AWAITED,
    OVERDUE_WRITER_AWAITED,
    EVICTED_WRITER_AWAITED,
    CUT_OFF_WRITER_AWAITED,
    SCALED_AWAY_WRITER_AWAITED,
    REMOVED_WRITER_AWAITED
  }

  public DataChecks(Simulation world) {
    this.world = world;
  }

  public Map<Seen, Integer> seen() {
    return seen;
  }

  @Override
  public void started(SimHost host, TaskId id) {
    SimLocalVolumes.Writer writer = host.volumes().writer(id).orElse(null);
    if (writer == null) {
      return;
    }
    for (SimHost other : world.hosts()) {
      world
          .invariants()
          .require(
              other == host || writer.volumes().stream().noneMatch(other.volumes()::hasData),
              () ->
                  "%s starts on %s, away from its data on %s: %s"
                      .formatted(writer, host, other, id));
    }
    List<TaskId> writers =
        host.containers().running().stream()
            .filter(task -> host.volumes().writer(task).equals(Optional.of(writer)))
            .toList();
    world
        .invariants()
        .require(
            writers.size() == 1, () -> "two writers on " + host + ": " + writer + " " + writers);
    world
        .state()
        .serviceNamed(writer.service())
        .ifPresent(service ->
            count(
                service.spec().isJob() ? Seen.JOB_FOLLOWED : Seen.REPLICA_FOLLOWED,
                Step.label(service, "volumes").isEmpty()));
  }

  @Override
  public void applied(Step step) {
    for (Task task : step.put(Task.class)) {
      count(Seen.SILENT_NODE_AWAITED, task.status().err().orElse("").contains("cannot tell"));
    }
    for (Node node : step.put(Node.class)) {
      int before =
          step.before().nodes().get(node.id()).map(old -> Labels.pins(old.spec()).size()).orElse(0);
      int after = Labels.pins(node.spec()).size();
      count(Seen.UNUSED_PIN_RELEASED, after < before);
      count(Seen.EARLIER_DATA_FOUND, after > before && step.before().tasksOn(node.id()).isEmpty());
    }
    for (SimHost host : world.hosts()) {
      for (TaskId id : host.containers().running()) {
        step.after()
            .tasks()
            .get(id)
            .filter(old -> !Invariants.wanted(old))
            .ifPresent(old -> countWait(step, host, old));
      }
    }
  }

  /** Counts why a successor is waiting for this old task, whose container still runs. */
  private void countWait(Step step, SimHost host, Task old) {
    Service service =
        host.volumes()
            .writer(old.id())
            .flatMap(writer -> step.after().serviceNamed(writer.service()))
            .orElse(null);
    if (service == null
        || step.after().tasksIn(service.id(), old.slot()).stream().noneMatch(Invariants::wanted)) {
      return;
    }
    boolean removed = step.serviceOf(old).isEmpty();
    count(Seen.REMOVED_WRITER_AWAITED, removed);
    count(Seen.SCALED_AWAY_WRITER_AWAITED, !removed && old.desiredState() == TaskState.REMOVE);
    count(Seen.CUT_OFF_WRITER_AWAITED, step.isLost(old));
    count(Seen.EVICTED_WRITER_AWAITED, old.state() == TaskState.REJECTED);
    count(
        Seen.START_FIRST_WRITER_AWAITED,
        Invariants.startsFirst(service) && service.bookkeeping().updateRun().isPresent());
    count(
        Seen.OVERDUE_WRITER_AWAITED,
        old.bookkeeping().desiredShutdownAtMillis().orElse(step.now())
            < step.now() - Budgets.STUCK);
  }

  private void count(Seen what, boolean happened) {
    if (happened) {
      seen.merge(what, 1, Integer::sum);
    }
  }
}

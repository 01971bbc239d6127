package dev.waggle.sim.check;

import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.sim.agent.SimContainers;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks the invariants of a container start. */
final class StartChecks {
  private static final String OVERDUE = "did not report in time that it stopped";
  private static final long STOPS_WITHIN = ContainerSpec.DEFAULT_STOP_GRACE_PERIOD.toMillis();

  private final Simulation world;
  private final Invariants invariants;
  private final Map<NodeId, Long> lastDown = new TreeMap<>();
  private final Set<NodeId> downAtLast = new TreeSet<>();
  private final Map<TaskId, Long> made = new TreeMap<>();
  private final Map<TaskId, Long> unwanted = new TreeMap<>();
  private final Map<TaskId, Long> toldToStop = new TreeMap<>();
  private final Map<TaskId, TaskId> movedFrom = new TreeMap<>();
  private final Set<TaskId> overdue = new TreeSet<>();

  StartChecks(Simulation world, Invariants invariants) {
    this.world = world;
    this.invariants = invariants;
  }

  /**
   * Records when each task was created and told to stop, and whether its stop was overdue. The
   * state shows the latter only until the agent's next report.
   */
  void changed(ClusterEvent event) {
    if (event.after().orElse(null) instanceof Task task) {
      made.putIfAbsent(task.id(), world.now());
      task.runningMove().ifPresent(move -> movedFrom.put(task.id(), move.from()));
      if (task.status().err().filter(err -> err.contains(OVERDUE)).isPresent()) {
        overdue.add(task.id());
      }
      if (!Invariants.wanted(task)) {
        isUnwanted(task);
      }
    } else if (event.before().orElse(null) instanceof Task task) {
      isUnwanted(task);
    }
  }

  private void isUnwanted(Task task) {
    unwanted.putIfAbsent(task.id(), world.now());
    toldToStop.putIfAbsent(task.id(), invariants.newest().clusterMillis());
  }

  /** Forgets the decisions after this state, because the log was truncated there. */
  void cutBackTo(ClusterState state) {
    made.keySet().stream().filter(id -> !state.tasks().contains(id)).forEach(overdue::add);
    unwanted.keySet().removeIf(id -> state.tasks().get(id).filter(Invariants::wanted).isPresent());
    toldToStop.keySet().retainAll(unwanted.keySet());
  }

  /** Notes which nodes are Down. */
  void noteDown(Node node) {
    if (node.status().state() == NodeState.DOWN) {
      lastDown.put(node.id(), world.now());
      downAtLast.add(node.id());
    } else {
      downAtLast.remove(node.id());
    }
  }

  void started(SimHost host, TaskId id) {
    wasWanted(host, id);
    isAlone(host, id);
  }

  /** Asserts that the task was not already told to stop when this agent process started. */
  private void wasWanted(SimHost host, TaskId id) {
    Optional<Long> since = Optional.ofNullable(unwanted.get(id));
    invariants.require(
        since.filter(at -> at < host.processSince()).isEmpty(),
        "started on " + host + ", and not wanted since before its process began: " + id);
  }

  /**
   * Asserts that no other container of the task's slot runs. Exceptions: the task was moved from
   * the other; either machine was marked Down since the task was created; the other's stop is
   * reported overdue; the service is start-first; or the other belongs to an earlier node id of its
   * machine. A removed node reports nothing, so its task is ignored after the stop grace period, or
   * at once if the node was Down. {@link Invariants} checks the number of desired tasks.
   */
  private void isAlone(SimHost host, TaskId id) {
    Optional<SimContainers.Slot> slot = host.containers().slotOf(id);
    for (SimHost other : world.isLarge() ? hostsOfSlot(id) : world.hosts()) {
      boolean mayDiffer =
          wasDownSince(id, other) || wasDownSince(id, host) || isDown(other) || isGivenUp(host, id);
      List<TaskId> duplicates =
          other.containers().running().stream()
              .filter(task -> !task.equals(id) && other.containers().slotOf(task).equals(slot))
              .filter(task -> !overdue.contains(task) && other.containers().isOwn(task))
              .filter(task -> !isGivenUp(other, task) && !task.equals(movedFrom.get(id)))
              .toList();
      invariants.require(
          duplicates.isEmpty() || mayDiffer || startsFirst(id),
          () ->
              "two containers of "
                  + slot
                  + ": "
                  + id
                  + " on "
                  + host
                  + ", "
                  + duplicates
                  + " on "
                  + other);
    }
  }

  private List<SimHost> hostsOfSlot(TaskId id) {
    ClusterState state = invariants.newest();
    return state.tasks().get(id).stream()
        .flatMap(task ->
            state.tasksOf(task.serviceId().orElseThrow()).stream()
                .filter(other -> other.slot() == task.slot() && !other.id().equals(id)))
        .flatMap(other -> other.nodeId().flatMap(world::hostOf).stream())
        .toList();
  }

  private boolean startsFirst(TaskId id) {
    return invariants
        .newest()
        .tasks()
        .get(id)
        .flatMap(Task::serviceId)
        .flatMap(invariants.newest().services()::get)
        .filter(Invariants::startsFirst)
        .isPresent();
  }

  private boolean wasDownSince(TaskId task, SimHost host) {
    return lastDown.getOrDefault(host.id(), -1L) >= made.getOrDefault(task, Long.MAX_VALUE);
  }

  /** Returns whether the node is Down, or was when it was removed. */
  private boolean isDown(SimHost host) {
    return downAtLast.contains(host.id());
  }

  private boolean isGivenUp(SimHost host, TaskId task) {
    long told = toldToStop.getOrDefault(task, Long.MAX_VALUE);
    return !invariants.newest().nodes().contains(host.id())
        && told <= invariants.newest().clusterMillis() - STOPS_WITHIN;
  }
}

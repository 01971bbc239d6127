package dev.waggle.sim;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Counts what really happens to tasks, from one state of the log to the next. It shares no code
 * with the forecast that it is compared with.
 */
final class Witness {
  private final ClusterState first;
  private final Set<TaskId> started = new HashSet<>();
  private final Map<TaskId, Move> moves = new HashMap<>();
  private final List<Move> starts = new ArrayList<>();
  private final List<Move> stops = new ArrayList<>();
  private final Map<String, Long> fewest = new TreeMap<>();
  private final Map<String, String> aliases = new HashMap<>();
  private ClusterState last;

  /** A task of this service on the node of this name. */
  record Move(String service, String node) {}

  Witness(ClusterState first) {
    this.first = first;
    this.last = first;
    first.tasks().stream().filter(Witness::hasRun).forEach(task -> started.add(task.id()));
    moves.putAll(running(first));
    first.services().forEach(service -> fewest.put(service.name(), runningOf(service.name())));
  }

  /** Maps a host name to the name that the plan uses for an added node. */
  void addAlias(String hostname, String alias) {
    aliases.put(hostname, alias);
  }

  void see(ClusterState state) {
    if (state.appliedIndex() <= last.appliedIndex()) {
      return;
    }
    last = state;
    for (Task task : state.tasks()) {
      if (hasRun(task) && started.add(task.id())) {
        starts.add(move(state, task));
      }
    }
    Map<TaskId, Move> running = running(state);
    moves.forEach((id, move) -> {
      boolean isDone =
          state.tasks().get(id).filter(task -> task.state() == TaskState.COMPLETE).isPresent();
      if (!running.containsKey(id) && !isDone) {
        stops.add(move);
      }
    });
    moves.clear();
    moves.putAll(running);
    fewest.replaceAll((service, min) -> Math.min(min, runningOf(service)));
  }

  private static boolean hasRun(Task task) {
    return task.state() == TaskState.RUNNING || task.state() == TaskState.COMPLETE;
  }

  private Map<TaskId, Move> running(ClusterState state) {
    Map<TaskId, Move> running = new HashMap<>();
    for (Task task : state.tasks()) {
      if (task.state() == TaskState.RUNNING && !task.desiredState().isAfter(TaskState.COMPLETE)) {
        running.put(task.id(), move(state, task));
      }
    }
    return running;
  }

  private Move move(ClusterState state, Task task) {
    String node = task.nodeId().flatMap(state.nodes()::get).orElseThrow().hostname();
    return new Move(
        state.specOf(task).orElseThrow().serviceName(), aliases.getOrDefault(node, node));
  }

  List<Move> starts() {
    return starts;
  }

  List<Move> stops() {
    return stops;
  }

  Collection<Move> ranAtFirst() {
    return running(first).values();
  }

  Collection<Move> running() {
    return moves.values();
  }

  long runningOf(String service) {
    return moves.values().stream().filter(move -> move.service().equals(service)).count();
  }

  long fewestOf(String service) {
    return fewest.getOrDefault(service, 0L);
  }

  /** The service of each task that waits for a node in a slot that was not pending at first. */
  List<String> newlyWaiting() {
    Map<List<Object>, String> waiting = waiting(last);
    waiting.keySet().removeAll(waiting(first).keySet());
    return List.copyOf(waiting.values());
  }

  private static Map<List<Object>, String> waiting(ClusterState state) {
    Map<List<Object>, String> waiting = new HashMap<>();
    for (Task task : state.unassignedTasks()) {
      if (!task.desiredState().isAfter(TaskState.COMPLETE)) {
        String service = state.specOf(task).orElseThrow().serviceName();
        waiting.put(List.of(service, task.slot(), task.nodeId()), service);
      }
    }
    return waiting;
  }
}

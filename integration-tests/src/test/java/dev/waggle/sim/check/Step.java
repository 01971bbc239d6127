package dev.waggle.sim.check;

import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The effect of one log entry. */
public record Step(ClusterState before, ClusterState after, List<ClusterEvent> events) {
  /** Cluster time. */
  long now() {
    return after.clusterMillis();
  }

  /** Returns the objects of this kind that the entry created or changed. */
  <T> List<T> put(Class<T> kind) {
    return events.stream()
        .flatMap(event -> event.after().stream())
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  /** Returns the tasks that match after the entry and did not match before it. */
  List<Task> became(Predicate<Task> so) {
    return put(Task.class).stream()
        .filter(task -> so.test(task) && before.tasks().get(task.id()).filter(so).isEmpty())
        .toList();
  }

  List<Task> created() {
    return became(_ -> true);
  }

  List<Task> failed() {
    return became(Step::hasFailed);
  }

  List<Task> assigned() {
    return became(task -> !task.state().isBefore(TaskState.ASSIGNED) && Invariants.wanted(task));
  }

  /** Returns the running tasks on live nodes whose desired state became SHUTDOWN. */
  List<Task> stopped() {
    return became(task -> task.desiredState() == TaskState.SHUTDOWN).stream()
        .filter(task ->
            task.state() == TaskState.RUNNING && !isLost(task) && serviceOf(task).isPresent())
        .toList();
  }

  Optional<Service> serviceOf(Task task) {
    return task.serviceId().flatMap(after.services()::get);
  }

  boolean changesSpecOf(Service service) {
    return before
        .services()
        .get(service.id())
        .filter(old -> old.spec().equals(service.spec()))
        .isEmpty();
  }

  boolean isLost(Task task) {
    return task.nodeId().isPresent()
        && task.nodeId()
            .flatMap(after.nodes()::get)
            .filter(node -> node.status().state() != NodeState.DOWN)
            .isEmpty();
  }

  boolean isDrained(Task task) {
    return task.nodeId()
        .flatMap(after.nodes()::get)
        .filter(node -> node.spec().availabilityOrDefault() == Availability.DRAIN)
        .isPresent();
  }

  /** Returns the other desired tasks in the task's slot. */
  static List<Task> beside(ClusterState state, Task task) {
    return state.tasksOf(task.serviceId().orElseThrow()).stream()
        .filter(other -> other.slot() == task.slot() && !other.id().equals(task.id()))
        .filter(Invariants::wanted)
        .toList();
  }

  static boolean hasFailed(Task task) {
    return task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED;
  }

  /** Whether an update has created the task, and found no node. A drain's move may pass it. */
  static boolean isUnplacedUpdate(Task task) {
    return task.bookkeeping().monitorPeriod().isPresent() && task.nodeId().isEmpty();
  }

  static boolean serves(Task task) {
    return task.state() == TaskState.RUNNING && Invariants.wanted(task);
  }

  /** The value of {@code dev.waggle.NAME}; empty text without it. */
  static String label(Service service, String name) {
    return service.spec().labelsOrEmpty().getOrDefault("dev.waggle." + name, "");
  }
}

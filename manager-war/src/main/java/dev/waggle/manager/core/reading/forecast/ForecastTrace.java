package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The record of one simulation. To keep it cheap, only affected services are tracked: those that
 * change, and those with a task that is created, scheduled, lost or given a new desired state.
 * Times are cluster time in milliseconds.
 */
public final class ForecastTrace {
  /** No estimate is longer than this: 100 years still fit the API's nanoseconds. */
  static final long HORIZON_MILLIS = Duration.ofDays(36_500).toMillis();

  /**
   * The work above which the remaining steps of rolling updates are extrapolated. A step costs the
   * number of the service's tasks plus the number of nodes.
   */
  private static final long MAX_REPEATED_WORK = 20_000;

  private final ClusterState first;
  private final long beginMillis;
  private final SortedMap<ServiceId, ServiceTrace> services = new TreeMap<>();
  private final SortedSet<NodeId> requestNodes = new TreeSet<>();
  private final Set<ServiceId> requestServices = new HashSet<>();
  private final DeterminismCheck determinism;
  private ClusterState last;
  private Ending ending = Ending.SETTLED;

  /** Why the simulation ended. */
  public enum Ending {
    /** Nothing changes any more. */
    SETTLED,
    /** Only the uniform steps of rolling updates remain. */
    REPEATING,
    OUT_OF_BUDGET
  }

  public ForecastTrace(ClusterState first, long beginMillis) {
    this.first = first;
    this.last = first;
    this.beginMillis = beginMillis;
    this.determinism =
        new DeterminismCheck(
            first, beginMillis, id -> of(id).filter(ServiceTrace::hasFailedLately).isPresent());
  }

  /** Records the services and nodes that the request changes directly. */
  public void recordRequest(Draft draft) {
    for (Change change : draft.toTransaction(0, 0).changes()) {
      if (change.ref().kind() == ObjectKind.NODE) {
        requestNodes.add(new NodeId(change.ref().key()));
      } else if (change.ref().kind() == ObjectKind.SERVICE) {
        requestServices.add(new ServiceId(change.ref().key()));
      }
    }
  }

  /** Records a transaction. Returns the services that are newly tracked because of it. */
  public List<ServiceId> observe(Applied entry, long nowMillis) {
    last = entry.state();
    List<ServiceId> newlyTracked = new ArrayList<>();
    Set<ServiceTrace> touched = new HashSet<>();
    List<Task> changedTasks = new ArrayList<>();
    for (ClusterEvent event : entry.events()) {
      StoredObject object = event.after().or(event::before).orElseThrow();
      if (object instanceof Service service) {
        track(service.id(), newlyTracked);
        of(service.id()).ifPresent(trace -> trace.onChanged(service));
      } else if (object instanceof Node node && NodeConditions.isLost(last, node.id())) {
        for (Task task : last.tasksOn(node.id())) {
          if (ServiceTrace.isRunning(first, task)) {
            task.serviceId().ifPresent(id -> track(id, newlyTracked));
            changedTasks.add(task);
          }
        }
      } else if (object instanceof Task task) {
        if (startsTracking(event.before(), task)) {
          task.serviceId().ifPresent(id -> track(id, newlyTracked));
        }
        // A task that is shut down and deleted in one round still has its old desired state.
        changedTasks.add(
            event.after().isPresent() ? task : task.withDesiredState(TaskState.REMOVE));
      }
    }
    for (Task task : changedTasks) {
      Optional<ServiceTrace> trace = task.serviceId().flatMap(this::of);
      trace.ifPresent(found -> found.observe(last, task, nowMillis));
      trace.ifPresent(touched::add);
    }
    touched.forEach(ServiceTrace::updateMinimum);
    determinism.observe(entry, this::isTracked, nowMillis);
    return newlyTracked;
  }

  private static boolean startsTracking(Optional<StoredObject> before, Task task) {
    return !(before.orElse(null) instanceof Task old)
        || old.desiredState() != task.desiredState()
        || (old.state() != task.state() && DesiredState.isWanted(task));
  }

  private void track(ServiceId id, List<ServiceId> newlyTracked) {
    int from = newlyTracked.size();
    if (track(id)) {
      newlyTracked.add(id);
    }
    // Simulate a service's dependencies too, or it would wait forever.
    for (int next = from; next < newlyTracked.size(); next++) {
      last.services().get(newlyTracked.get(next)).stream()
          .flatMap(service -> service.policies().dependsOn().stream())
          .flatMap(name -> last.serviceNamed(name).stream())
          .map(Service::id)
          .filter(this::track)
          .forEach(newlyTracked::add);
    }
  }

  /** Starts tracking the service. Returns false if it is already tracked or unknown. */
  public boolean track(ServiceId id) {
    if (services.containsKey(id)) {
      return false;
    }
    Optional<Service> service = first.services().get(id).or(() -> last.services().get(id));
    service.ifPresent(found -> services.put(id, new ServiceTrace(first, found, beginMillis)));
    return service.isPresent();
  }

  public boolean isTracked(ServiceId id) {
    return services.containsKey(id);
  }

  public Set<ServiceId> tracked() {
    return Collections.unmodifiableSet(services.keySet());
  }

  /** Whether all tracked services were stable when the simulation began. */
  public boolean beganStable() {
    return services.values().stream().allMatch(ServiceTrace::beganStable);
  }

  /** Whether the pace of rolling updates is known, and too many steps remain to simulate. */
  public boolean isRepeating() {
    return services.entrySet().stream()
            .mapToLong(row ->
                row.getValue().stepsToRepeat(2)
                    * (last.taskCountOf(row.getKey()) + last.nodes().size()))
            .sum()
        > MAX_REPEATED_WORK;
  }

  /** Returns the ending to report if the simulation's budget runs out now. */
  public Ending endingAtBudget() {
    boolean isPaceKnown = services.values().stream().anyMatch(trace -> trace.stepsToRepeat(1) > 0);
    boolean hasJob = services.values().stream().anyMatch(trace -> trace.service().spec().isJob());
    return isPaceKnown && !hasJob ? Ending.REPEATING : Ending.OUT_OF_BUDGET;
  }

  /** Returns the tasks that are pending at the end, by service, including untracked services. */
  Map<ServiceId, List<Task>> waiting() {
    Map<ServiceId, List<Task>> waiting = new HashMap<>();
    for (Task task : last.unassignedTasks()) {
      if (ServiceTrace.isPending(task)) {
        task.serviceId()
            .filter(id -> of(id).filter(trace -> trace.countsAsRunning(task)).isEmpty())
            .ifPresent(id -> waiting.computeIfAbsent(id, _ -> new ArrayList<>()).add(task));
      }
    }
    return waiting;
  }

  /** Ends the simulation, and extrapolates unfinished work. */
  public void end(Ending how, long nowMillis) {
    ending = how;
    if (how != Ending.SETTLED) {
      services.values().forEach(trace -> trace.extrapolate(last, nowMillis));
    }
  }

  Optional<ServiceTrace> of(ServiceId id) {
    return Optional.ofNullable(services.get(id));
  }

  Collection<ServiceTrace> services() {
    return Collections.unmodifiableCollection(services.values());
  }

  boolean isInRequest(ServiceId id) {
    return requestServices.contains(id);
  }

  Set<NodeId> requestNodes() {
    return Collections.unmodifiableSet(requestNodes);
  }

  ClusterState initial() {
    return first;
  }

  ClusterState latest() {
    return last;
  }

  long beginMillis() {
    return beginMillis;
  }

  Ending ending() {
    return ending;
  }

  DeterminismCheck determinism() {
    return determinism;
  }
}

package dev.waggle.manager.core.reading.forecast;

import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeStanding;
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
 * The record of one played future. It follows only the services that come into play, so that it
 * costs what the request touches: those that change, and those with a task that is created, bound,
 * told something new or lost. Times are cluster time in milliseconds.
 */
public final class ForecastTrace {
  /** No estimate is longer than this: 100 years still fit the API's nanoseconds. */
  static final long HORIZON_MILLIS = Duration.ofDays(36_500).toMillis();

  /**
   * Each step of a rolling update costs its service's tasks and the swarm's nodes. If those that
   * are left would cost more than this, they are extrapolated.
   */
  private static final long MOST_REPEATED_WORK = 20_000;

  private final ClusterState first;
  private final long beginMillis;
  private final SortedMap<ServiceId, ServiceTrace> services = new TreeMap<>();
  private final SortedSet<NodeId> namedNodes = new TreeSet<>();
  private final Set<ServiceId> namedServices = new HashSet<>();
  private final DeterminismCheck determinism;
  private ClusterState last;
  private Ending ending = Ending.SETTLED;

  /** Why the play has ended. */
  public enum Ending {
    /** Nothing changes any more. */
    SETTLED,
    /** Only rolling updates go on, step after step alike. */
    REPEATING,
    OUT_OF_BUDGET
  }

  /** A future in which nothing has happened yet. */
  public ForecastTrace(ClusterState first, long beginMillis) {
    this.first = first;
    this.last = first;
    this.beginMillis = beginMillis;
    this.determinism =
        new DeterminismCheck(
            first, beginMillis, id -> of(id).filter(ServiceTrace::hasFailedLately).isPresent());
  }

  /** Notes the services and nodes that the question itself changes. */
  public void asked(Draft draft) {
    for (Change change : draft.toTransaction(0, 0).changes()) {
      if (change.ref().kind() == ObjectKind.NODE) {
        namedNodes.add(new NodeId(change.ref().key()));
      } else if (change.ref().kind() == ObjectKind.SERVICE) {
        namedServices.add(new ServiceId(change.ref().key()));
      }
    }
  }

  /** Takes in a transaction; the answer is the services that came into play with it. */
  public List<ServiceId> saw(Applied entry, long nowMillis) {
    last = entry.state();
    List<ServiceId> entered = new ArrayList<>();
    Set<ServiceTrace> touched = new HashSet<>();
    List<Task> seen = new ArrayList<>();
    for (ClusterEvent event : entry.events()) {
      StoredObject object = event.after().or(event::before).orElseThrow();
      if (object instanceof Service service) {
        enter(service.id(), entered);
        of(service.id()).ifPresent(trace -> trace.changed(service));
      } else if (object instanceof Node node && NodeStanding.isLost(last, node.id())) {
        for (Task task : last.tasksOn(node.id())) {
          if (ServiceTrace.runs(first, task)) {
            task.serviceId().ifPresent(id -> enter(id, entered));
            seen.add(task);
          }
        }
      } else if (object instanceof Task task) {
        if (bringsIntoPlay(event.before(), task)) {
          task.serviceId().ifPresent(id -> enter(id, entered));
        }
        // One that is deleted in the round that gives it up was last seen as wanted.
        seen.add(event.after().isPresent() ? task : task.withDesiredState(TaskState.REMOVE));
      }
    }
    for (Task task : seen) {
      Optional<ServiceTrace> trace = task.serviceId().flatMap(this::of);
      trace.ifPresent(found -> found.saw(last, task, nowMillis));
      trace.ifPresent(touched::add);
    }
    touched.forEach(ServiceTrace::settled);
    determinism.saw(entry, this::isInPlay, nowMillis);
    return entered;
  }

  private static boolean bringsIntoPlay(Optional<StoredObject> before, Task task) {
    return !(before.orElse(null) instanceof Task old)
        || old.desiredState() != task.desiredState()
        || (old.state() != task.state() && DesiredState.isWanted(task));
  }

  private void enter(ServiceId id, List<ServiceId> entered) {
    int from = entered.size();
    if (enter(id)) {
      entered.add(id);
    }
    // What a service waits for must go on, or it would wait for ever.
    for (int next = from; next < entered.size(); next++) {
      last.services().get(entered.get(next)).stream()
          .flatMap(service -> service.policies().dependsOn().stream())
          .flatMap(name -> last.serviceNamed(name).stream())
          .map(Service::id)
          .filter(this::enter)
          .forEach(entered::add);
    }
  }

  /** Follows the service from now on; the answer is whether that is new. */
  public boolean enter(ServiceId id) {
    if (services.containsKey(id)) {
      return false;
    }
    Optional<Service> service = first.services().get(id).or(() -> last.services().get(id));
    service.ifPresent(found -> services.put(id, new ServiceTrace(first, found, beginMillis)));
    return service.isPresent();
  }

  public boolean isInPlay(ServiceId id) {
    return services.containsKey(id);
  }

  public Set<ServiceId> inPlay() {
    return Collections.unmodifiableSet(services.keySet());
  }

  /** Whether nothing was under way in the services in play when the future began. */
  public boolean beganAtRest() {
    return services.values().stream().allMatch(ServiceTrace::beganAtRest);
  }

  /** Whether rolling updates have shown their pace, and have too many steps left to play them. */
  public boolean isRepeating() {
    return services.entrySet().stream()
            .mapToLong(
                row ->
                    row.getValue().stepsToRepeat(2)
                        * (last.taskCountOf(row.getKey()) + last.nodes().size()))
            .sum()
        > MOST_REPEATED_WORK;
  }

  /** How the play ends if its budget does now. */
  public Ending cutShort() {
    boolean hasShownPace = services.values().stream().anyMatch(trace -> trace.stepsToRepeat(1) > 0);
    boolean hasJob = services.values().stream().anyMatch(trace -> trace.service().spec().isJob());
    return hasShownPace && !hasJob ? Ending.REPEATING : Ending.OUT_OF_BUDGET;
  }

  /** The tasks that wait for a node in the end, by service, whether it is in play or not. */
  Map<ServiceId, List<Task>> waiting() {
    Map<ServiceId, List<Task>> waiting = new HashMap<>();
    for (Task task : last.unassignedTasks()) {
      task.serviceId()
          .filter(id -> ServiceTrace.waits(task))
          .filter(id -> of(id).filter(trace -> trace.countsAsRunning(task)).isEmpty())
          .ifPresent(id -> waiting.computeIfAbsent(id, first -> new ArrayList<>()).add(task));
    }
    return waiting;
  }

  /** The play is over. What it has left undone is extrapolated. */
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

  boolean names(ServiceId id) {
    return namedServices.contains(id);
  }

  Set<NodeId> namedNodes() {
    return Collections.unmodifiableSet(namedNodes);
  }

  ClusterState first() {
    return first;
  }

  ClusterState last() {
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

package dev.waggle.sim.check;

import dev.waggle.manager.core.deciders.orchestrator.ServingRelease;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.usage.Use;
import dev.waggle.sim.world.Simulation;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** Checks each replica change against the labels and the true load, which no leader knows. */
public final class AutoscaleChecks implements PolicyCheck {
  /** A label in which the operator repeats the count that it sends. */
  public static final String SENT = "sent";

  private static final long PAUSE = 60_000;

  /** The maximum age of the load that a leader sees. */
  private static final long LAG = 45_000;

  private final Simulation world;
  private final Invariants invariants;
  private final Set<Seen> seen = EnumSet.noneOf(Seen.class);
  private final Map<ServiceId, NavigableMap<Long, Use>> loads = new HashMap<>();
  private final Map<ServiceId, Long> grownAt = new HashMap<>();
  private long term;
  private long electedAt;
  private long changedAt;

  /** Cases that must each occur in some run, or their invariants are untested. */
  public enum Seen {
    UP,
    DOWN,
    KEPT_BY_DEPLOY,
    KEPT_BY_ROLLBACK,
    MOVED_INTO_RANGE,
    STOPPED
  }

  public AutoscaleChecks(Simulation world) {
    this.world = world;
    this.invariants = world.invariants();
  }

  public void loaded(ServiceId service, Use load) {
    loads
        .computeIfAbsent(service, _ -> new TreeMap<>(Map.of(Long.MIN_VALUE, Use.of(0, 0))))
        .put(world.now(), load);
  }

  @Override
  public void applied(Step step) {
    if (term != step.after().appliedTerm()) {
      term = step.after().appliedTerm();
      electedAt = world.now();
    }
    for (Service service : step.put(Service.class)) {
      if (!Step.label(service, "autoscale").isEmpty() && step.changesSpecOf(service)) {
        changedAt = world.now();
        long count = service.spec().replicas();
        world.trace().line("swarm", service.name() + " wants " + count);
        require(count == 0 || count == inRange(service, count), service, "is out of its range");
        step.before()
            .services()
            .get(service.id())
            .ifPresent(old -> {
              if (old.spec().withReplicas(count).equals(service.spec())) {
                scaled(step, old, service);
              } else {
                deployed(old, service);
              }
            });
      }
    }
  }

  private void deployed(Service old, Service service) {
    long from = old.spec().replicas();
    long to = service.spec().replicas();
    long sent = Long.parseLong(service.spec().labelsOrEmpty().getOrDefault(SENT, "1"));
    boolean back =
        old.previousSpec()
            .filter(spec -> spec.labels().equals(service.spec().labels()))
            .isPresent();
    if (sent == 0) {
      require(to == 0 || back, service, "does not obey 0");
      seen.add(Seen.STOPPED);
    } else if (from > 0) {
      require(to == inRange(service, from), service, "has another count by a deploy");
      seen.add(
          to != from ? Seen.MOVED_INTO_RANGE : back ? Seen.KEPT_BY_ROLLBACK : Seen.KEPT_BY_DEPLOY);
    } else {
      require(to > 0 || back, service, "stays stopped");
    }
  }

  private void scaled(Step step, Service old, Service service) {
    long from = old.spec().replicas();
    long to = service.spec().replicas();
    require(from > 0 && to > 0, service, "is started or stopped by its load");
    require(old.previousSpec().equals(service.previousSpec()), service, "loses its previous spec");
    // The status stays paused even after restarts have replaced the last outdated task.
    boolean isOver = old.isUpdatePaused() && !TaskStaleness.hasDirtyTask(step.before(), old);
    require(
        !isUpdating(service) || isOver || new ServingRelease(step.before(), old).isOld(),
        service,
        "scales during an update");
    seen.add(to > from ? Seen.UP : Seen.DOWN);
    if (to > from) {
      require(to <= Math.max(2 * from, from + 4), service, "grows too much at once");
      Long last = grownAt.put(service.id(), step.now());
      require(last == null || step.now() - last >= PAUSE, service, "grows again too soon");
      return;
    }
    long downAfter = 1_000 * number(service, "down-after");
    require(
        world.now() - electedAt >= downAfter - REACTS_WITHIN,
        service,
        "shrinks under a new leader");
    NavigableMap<Long, Use> past = Objects.requireNonNull(loads.get(service.id()));
    require(
        past.tailMap(past.floorKey(world.now() - downAfter - LAG)).values().stream()
            .anyMatch(load -> need(service, load) <= to),
        service,
        "shrinks below its need");
  }

  /** Returns whether the replica count matches the true load, or is up to a tenth lower. */
  public boolean fits(Service service) {
    double need = need(service, world.load().of(service.id()));
    long count = service.spec().replicas();
    return count >= inRange(service, (long) Math.ceil(need / 1.1))
        && count <= inRange(service, (long) Math.ceil(need));
  }

  private static double need(Service service, Use load) {
    Resources reserved =
        service.spec().taskTemplateOrEmpty().resources().orElseThrow().reservations().orElseThrow();
    return Math.max(
        need(load.nanoCpus(), reserved.nanoCpus(), number(service, "cpu")),
        need(load.memoryBytes(), reserved.memoryBytes(), number(service, "memory")));
  }

  private static double need(OptionalLong used, Optional<Long> reserved, long percent) {
    return percent == 0 ? 0 : 100.0 * used.orElseThrow() / reserved.orElseThrow() / percent;
  }

  /** Returns an autoscale label's number without its unit, or 0 if the label is absent. */
  private static long number(Service service, String name) {
    return Long.parseLong("0" + Step.label(service, "autoscale." + name).replaceAll("\\D", ""));
  }

  private static long inRange(Service service, long count) {
    String[] range = Step.label(service, "autoscale").split("-", 2);
    return Math.max(Long.parseLong(range[0]), Math.min(count, Long.parseLong(range[1])));
  }

  public static boolean isUpdating(Service service) {
    return service
        .updateStatus()
        .filter(status -> !status.state().apiName().endsWith("completed"))
        .isPresent();
  }

  private void require(boolean holds, Service service, String otherwise) {
    invariants.require(holds, service.name() + " " + otherwise + ": " + service.spec().replicas());
  }

  @Override
  public void restored(ClusterState state, Instant now) {
    grownAt.clear();
  }

  /** For how long no count or spec has changed. */
  public long restedFor() {
    return world.now() - changedAt;
  }

  public Set<Seen> seen() {
    return seen;
  }
}

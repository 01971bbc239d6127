package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.deciders.orchestrator.ServingRelease;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.usage.UsageCollector;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.ScaleStep;
import dev.waggle.model.object.service.UpdatePhase;
import dev.waggle.model.policy.Autoscale;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.usage.UsageReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Scales services by their resource usage. A step changes only the replica count: it stores no
 * previous spec and starts no rolling update.
 */
public final class Autoscaler implements Decider {
  /** Cooldown after a scaling step, until the usage samples show its effect. */
  private static final long COOLDOWN_MILLIS = 60_000;

  private static final long BEYOND_MAX_WARN_MILLIS = 600_000;
  private static final int MIN_STEP_LIMIT = 4;
  private static final int KEPT_STEPS = 10;

  private final UsageCollector usage;
  private Map<ServiceId, NeedWindow> windows = Map.of();
  private long nextMillis = Long.MAX_VALUE;

  public Autoscaler(UsageCollector usage) {
    this.usage = usage;
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    long now = context.clusterMillis();
    if (draft.isFullCheck()) {
      windows = Map.of(); // another leader may have seen a higher need meanwhile
    }
    for (ServiceId id : draft.state().updatingServices()) {
      draft
          .state()
          .servicesWithPolicies()
          .get(id)
          .ifPresent(service -> removeUnschedulable(draft, service, context));
    }
    if (!windows.isEmpty() && now < nextMillis) {
      return;
    }
    Map<ServiceId, NeedWindow> oldWindows = windows;
    windows = new HashMap<>();
    for (Service service : draft.state().servicesWithPolicies()) {
      Autoscale policy = service.policies().autoscale().orElse(null);
      if (policy == null || service.spec().replicas() == 0) {
        continue;
      }
      boolean paused = whyPaused(draft.state(), service).isPresent();
      NeedWindow window =
          Optional.ofNullable(oldWindows.get(service.id()))
              .filter(old -> old.isValidFor(policy, now) && (!paused || draft.hasChanged(service)))
              .orElseGet(() -> new NeedWindow(policy, now));
      windows.put(service.id(), window);
      // Do not scale in a round with a client's change: the history would attribute the step to
      // that client.
      if (!paused && !draft.hasChanged(service)) {
        scale(draft, service, policy, window, context);
      }
    }
    nextMillis = windows.isEmpty() ? Long.MAX_VALUE : now + UsageReport.PERIOD.toMillis();
  }

  @Override
  public long nextMillis() {
    return nextMillis;
  }

  public static Optional<String> whyPaused(ClusterState state, Service service) {
    if (service.spec().replicas() == 0) {
      return Optional.of("it is scaled to 0");
    }
    if (new ServingRelease(state, service).isOld()) {
      return Optional.empty();
    }
    if (isHalfUpdated(state, service)) {
      return Optional.of("its update is paused");
    }
    return switch (service.updatePhase()) {
      case HELD -> Optional.of("it waits for its dependencies");
      case RUNNING -> Optional.of("it is being updated");
      case NONE -> Optional.empty();
    };
  }

  /** Whether a paused update left outdated tasks, and no good release is there to scale. */
  public static boolean isHalfUpdated(ClusterState state, Service service) {
    return service.isUpdatePaused()
        && TaskStaleness.hasDirtyTask(state, service)
        && !new ServingRelease(state, service).isOld();
  }

  /** Whether a replica has no node. One of another release says nothing about new replicas. */
  public static boolean lacksRoom(ClusterState state, Service service) {
    Service release = new ServingRelease(state, service).forNewReplica();
    return ReplicaNeed.replicas(state, service).stream()
        .filter(ReplicaNeed::isUnplaced)
        .anyMatch(task -> !TaskStaleness.isDirty(state, release, task));
  }

  /** Removes unschedulable replicas in an update, or updater and autoscaler would deadlock. */
  private static void removeUnschedulable(Draft draft, Service service, DecisionContext context) {
    if (service.updatePhase() != UpdatePhase.RUNNING
        || new ServingRelease(draft.state(), service).isOld()
        || draft.hasChanged(service)) {
      return;
    }
    List<List<Task>> slots = UnschedulableSlots.of(draft.state(), service);
    if (!slots.isEmpty()) {
      long from = service.spec().replicas();
      ScaleStep step =
          new ScaleStep(
              context.wallClock(),
              context.clusterMillis(),
              from,
              from - slots.size(),
              "the update does not wait for replicas that no node has room for");
      draft.byPolicy(
          Label.AUTOSCALE,
          () -> {
            write(draft, context, service, step);
            slots.stream()
                .flatMap(List::stream)
                .forEach(
                    task -> draft.put(TaskTransitions.desired(task, TaskState.REMOVE, context)));
          });
    }
  }

  private void scale(
      Draft draft, Service service, Autoscale policy, NeedWindow window, DecisionContext context) {
    long now = context.clusterMillis();
    ReplicaNeed need = ReplicaNeed.of(draft.state(), service, policy, usage.at(now));
    window.add(need, now);
    long from = service.spec().replicas();
    long to = policy.clamp(targetReplicas(draft.state(), service, need, window, now));
    boolean beyondMax =
        to == policy.max()
            && (service.isBeyondMax()
                ? need.max() > policy.max()
                : window.beyondMaxMillis(now) >= BEYOND_MAX_WARN_MILLIS);
    Service next = service.withPolicyState(ps -> ps.withBeyondMax(beyondMax));
    if (to != from) {
      ScaleStep step = new ScaleStep(context.wallClock(), now, from, to, need.figures());
      draft.byPolicy(Label.AUTOSCALE, () -> write(draft, context, next, step));
    } else if (beyondMax != service.isBeyondMax()) {
      draft.byPolicy(Label.AUTOSCALE, () -> draft.put(next));
    }
  }

  private static long targetReplicas(
      ClusterState state, Service service, ReplicaNeed need, NeedWindow window, long now) {
    long current = service.spec().replicas();
    Optional<ScaleStep> recentStep =
        service.scaleSteps().stream()
            .findFirst()
            .filter(step -> now - step.atMillis() < COOLDOWN_MILLIS);
    if (ReplicaNeed.replicas(state, service).stream().anyMatch(state::isMovingAway)) {
      return current; // wait while a task moves to another node
    }
    if (need.exceeds(current)) {
      boolean waits =
          recentStep.filter(step -> step.to() > step.from()).isPresent()
              || lacksRoom(state, service);
      return waits
          ? current
          : Math.min((long) Math.ceil(need.min()), current + Math.max(current, MIN_STEP_LIMIT));
    }
    // Without its pending slot, a stuck update would stop the next healthy task.
    boolean isStuck = new ServingRelease(state, service).waitsForNode();
    return recentStep.isPresent() || isStuck ? current : Math.min(current, window.highest());
  }

  private static void write(Draft draft, DecisionContext context, Service service, ScaleStep step) {
    List<ScaleStep> steps =
        Stream.concat(Stream.of(step), service.scaleSteps().stream()).limit(KEPT_STEPS).toList();
    Service withSteps = service.withPolicyState(ps -> ps.withScaleSteps(steps));
    ServiceSpec spec = service.spec().withReplicas(step.to());
    SpecWrite.of(Cause.AUTOSCALE, draft, context, withSteps, spec).store().orThrow();
  }
}

package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.deciders.allocate.Allocator;
import dev.waggle.manager.core.deciders.csi.VolumeOutcomes;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.policy.CronClock;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.deciders.update.RollingUpdater;
import dev.waggle.manager.core.reading.forecast.ForecastTrace;
import dev.waggle.manager.core.reading.forecast.ForecastTrace.Ending;
import dev.waggle.manager.core.reading.forecast.IdealAgents;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectRef;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.Volume;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Simulates the leader's rounds on a copy of the state in virtual time, with its own deciders and
 * {@link IdealAgents}. Only the affected services (see {@link ForecastTrace}) advance. Others are
 * frozen, except that their stopping tasks end and free their resources.
 */
final class DryRun {
  private static final int MAX_ROUNDS = 2_000;

  /** Below an orchestrator's tasks per round, so the round after a full batch is never skipped. */
  private static final int FEW_CHANGES = 1_000;

  private final Forecast.Environment env;
  private final ClusterState initial;
  private final VirtualContext context;
  private final ForecastTrace trace;
  private final IdealAgents agents;
  private final List<ClusterEvent> events = new ArrayList<>();
  private final Deadlines deadlines = new Deadlines();
  private List<Decider> deciders;
  private ClusterState state;
  private long lastRoundMillis;
  private boolean foundWork;

  DryRun(ClusterState initial, Forecast.Environment env) {
    this.env = env;
    this.initial = initial;
    this.state = initial;
    context =
        new VirtualContext(env.now(), Math.max(env.now().clusterMillis(), initial.clusterMillis()));
    lastRoundMillis = context.clusterMillis();
    trace = new ForecastTrace(initial, lastRoundMillis);
    agents = new IdealAgents(initial, this::isAvailable);
    deciders = newDeciders();
  }

  /** Returns whether the node takes tasks. Nodes added by a what-if always do. */
  boolean isAvailable(NodeId node) {
    return initial
        .nodes()
        .get(node)
        .map(known -> known.status().state() == NodeState.READY && env.takesTasks().test(node))
        .orElse(true);
  }

  private List<Decider> newDeciders() {
    return Stream.concat(
            Stream.of(
                VolumeOutcomes.simulated(this::isAvailable),
                DataSearch.simulated(this::isAvailable)),
            Deciders.taskDeciders(
                new CronClock(false),
                new RollingUpdater(),
                new Allocator(),
                this::isAvailable,
                _ -> true)
                .stream())
        .toList();
  }

  DecisionContext context() {
    return context;
  }

  ForecastTrace trace() {
    return trace;
  }

  /** Returns whether work was pending at the start, which would continue without the request. */
  boolean wasBusy() {
    return foundWork || !trace.beganStable();
  }

  /** Applies the draft without running any decider, as in a swarm that has lost its quorum. */
  void applyWithoutLeader(Draft request) {
    trace.recordRequest(request);
    apply(request);
  }

  /** Simulates the draft's effects, starting rounds until {@code share} of the budget is used. */
  void simulate(Draft request, double share) {
    trace.recordRequest(request);
    warmUp();
    Optional<Ending> ending = Optional.empty();
    if (!decide(request.fork())) {
      apply(request);
      ending = Optional.of(Ending.OUT_OF_BUDGET);
    }
    for (int round = 1; ending.isEmpty(); round++) {
      ending = step(round < MAX_ROUNDS && env.budgetUsed().getAsDouble() < share);
    }
    trace.end(ending.get(), context.clusterMillis());
  }

  /** Simulates these services without any request, as the baseline. */
  void simulateBaseline(Set<ServiceId> services) {
    Draft draft = new Draft(initial);
    for (ServiceId id : services) {
      if (trace.track(id)) {
        draft.markDirty(id);
        unfreeze(id);
      }
    }
    simulate(draft, 1);
  }

  /**
   * Runs a round on the unchanged state, which should decide nothing. It fills the deciders' caches
   * of nodes and waiting tasks, as the leader's are filled.
   */
  private void warmUp() {
    Draft idle = new Draft(initial);
    for (Task task : initial.unassignedTasks()) {
      if (Allocator.awaitsAllocation(task) || Scheduler.isHeld(task)) {
        idle.markDirty(touchEvent(task));
      }
    }
    deciders.forEach(decider -> decider.decide(idle, context));
    if (!idle.isUnchanged()) {
      foundWork = true;
      deciders = newDeciders(); // their caches hold changes that were never applied
    }
    for (Task task : initial.tasks()) {
      if (IdealAgents.isStopping(task)) {
        agents.onAssigned(initial, task, context.clusterMillis());
      }
    }
    foundWork |= nextMillis() != Long.MAX_VALUE;
  }

  /** Runs a round at the time of the next event, or returns why the simulation ends. */
  private Optional<Ending> step(boolean hasBudget) {
    long next = nextMillis();
    if (next == Long.MAX_VALUE && events.isEmpty()) {
      return Optional.of(Ending.SETTLED);
    }
    if (next == Long.MAX_VALUE || !canSkipRecheck()) {
      next = context.clusterMillis();
    }
    if (!hasBudget) {
      return Optional.of(trace.endingAtBudget());
    }
    context.advanceTo(next);
    if (agents.nextMillis() <= next) {
      Draft reports = new Draft(state);
      agents.report(reports, context);
      apply(reports);
      if (trace.isRepeating()) {
        return Optional.of(Ending.REPEATING);
      }
    }
    return decide(new Draft(state)) ? Optional.empty() : Optional.of(trace.endingAtBudget());
  }

  /**
   * Whether to skip the round in which the leader rechecks its own changes. That round would do
   * nothing after a few task assignments or stops, and the next round sees them anyway.
   */
  private boolean canSkipRecheck() {
    return events.size() < FEW_CHANGES
        && events.stream().noneMatch(DryRun::mayResumeUpdate)
        && events.stream()
            .allMatch(event -> event.after().filter(after -> !needsRound(after)).isPresent());
  }

  /** An update spares some slots only while one of its tasks has no node. */
  private static boolean mayResumeUpdate(ClusterEvent event) {
    return event.before().orElse(null) instanceof Task old
        && old.state() == TaskState.PENDING
        && old.bookkeeping().monitorPeriod().isPresent();
  }

  private static boolean needsRound(StoredObject changed) {
    if (changed instanceof Task task) {
      return task.state().isTerminal()
          || task.state().isBefore(TaskState.ASSIGNED)
          || task.runningMove().isPresent();
    }
    return changed instanceof Volume
        || changed instanceof Service service && service.bookkeeping().policy().isPresent();
  }

  private long nextMillis() {
    long ofDeciders = deciders.stream().mapToLong(Decider::nextMillis).min().orElse(Long.MAX_VALUE);
    return Math.min(
        Math.min(agents.nextMillis(), ofDeciders), deadlines.next(state, lastRoundMillis));
  }

  /** Whether the round was decided and applied; if the budget ends within it, it is dropped. */
  private boolean decide(Draft draft) {
    events.forEach(draft::markDirty);
    events.clear();
    deadlines.markDue(draft, lastRoundMillis, context.clusterMillis());
    lastRoundMillis = context.clusterMillis();
    for (Decider decider : deciders) {
      if (env.budgetUsed().getAsDouble() >= 1) {
        return false;
      }
      decider.decide(draft, context);
    }
    apply(draft);
    return true;
  }

  private void apply(Draft draft) {
    if (draft.isUnchanged()) {
      return;
    }
    long now = context.clusterMillis();
    long term = state.appliedTerm();
    Applied entry =
        StateReducer.apply(state, state.appliedIndex() + 1, term, draft.toTransaction(term, now));
    state = entry.state();
    trace.observe(entry, now).forEach(this::unfreeze);
    for (ClusterEvent event : entry.events()) {
      StoredObject object = event.after().or(event::before).orElseThrow();
      if (!(object instanceof Task task)) {
        events.add(event);
        // Skip node deadlines: orphaning a lost node's tasks a day later is not part of a plan.
        deadlines.onApplied(object instanceof Service ? List.of(event) : List.of());
      } else if (task.serviceId().filter(trace::isTracked).isPresent()) {
        events.add(event);
        deadlines.onApplied(List.of(event));
        event.after().ifPresent(_ -> agents.onAssigned(state, task, now));
      }
    }
  }

  /** Resumes the pending work of a service that was frozen. */
  private void unfreeze(ServiceId service) {
    state
        .services()
        .get(service)
        .ifPresent(found -> deadlines.onApplied(List.of(touchEvent(found))));
    for (Task task : state.tasksOf(service)) {
      agents.onAssigned(state, task, context.clusterMillis());
      if (task.desiredState() == TaskState.READY) {
        deadlines.onApplied(List.of(touchEvent(task)));
        events.add(touchEvent(task)); // its deadline may have passed while the service stood still
      }
    }
  }

  private static ClusterEvent touchEvent(StoredObject object) {
    return new ClusterEvent(
        0, ObjectRef.of(object), Optional.of(object), Optional.of(object), Optional.empty());
  }
}

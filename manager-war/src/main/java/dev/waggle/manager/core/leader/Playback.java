package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.deciders.allocate.Allocator;
import dev.waggle.manager.core.deciders.csi.VolumeOutcomes;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.policy.CronClock;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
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
 * One future, played on a copy of the state in virtual time: the leader's rounds with deciders of
 * its own, and {@link IdealAgents}. Only services in play ({@link ForecastTrace}) move. The others
 * stand still, but for tasks that were told to stop, whose room is about to be free.
 */
final class Playback {
  private static final int MOST_ROUNDS = 2_000;

  /** Fewer than the tasks that an orchestrator creates before it leaves the rest to later. */
  private static final int FEW_CHANGES = 1_000;

  private final Forecast.Surroundings around;
  private final ClusterState first;
  private final VirtualContext context;
  private final ForecastTrace trace;
  private final IdealAgents agents;
  private final List<ClusterEvent> events = new ArrayList<>();
  private final Deadlines deadlines = new Deadlines();
  private List<Decider> deciders;
  private ClusterState state;
  private long lastRoundMillis;
  private boolean foundWork;

  Playback(ClusterState first, Forecast.Surroundings around) {
    this.around = around;
    this.first = first;
    this.state = first;
    context =
        new VirtualContext(
            around.now(), Math.max(around.now().clusterMillis(), first.clusterMillis()));
    lastRoundMillis = context.clusterMillis();
    trace = new ForecastTrace(first, lastRoundMillis);
    agents = new IdealAgents(this::answers);
    deciders = newDeciders();
  }

  /** A node that the question adds answers, too. */
  boolean answers(NodeId node) {
    return first
        .nodes()
        .get(node)
        .map(known -> known.status().state() == NodeState.READY && around.takesTasks().test(node))
        .orElse(true);
  }

  private List<Decider> newDeciders() {
    return Stream.concat(
            Stream.of(VolumeOutcomes.ideal(this::answers), DataSearch.assumed(this::answers)),
            Deciders.ofTasks(new CronClock(false), new Allocator(), this::answers, any -> true)
                .stream())
        .toList();
  }

  DecisionContext context() {
    return context;
  }

  ForecastTrace trace() {
    return trace;
  }

  /** Whether something was under way when the play began, so that it may go on unasked. */
  boolean wasBusy() {
    return foundWork || !trace.beganAtRest();
  }

  /** Only notes what the draft does: nobody decides after it. */
  void withoutLeader(Draft asked) {
    trace.asked(asked);
    apply(asked);
  }

  /**
   * Plays what follows from the draft.
   *
   * @param share of the budget after which no round begins
   */
  void play(Draft asked, double share) {
    trace.asked(asked);
    warmUp();
    Optional<Ending> ending = Optional.empty();
    if (!decide(asked.fork())) {
      apply(asked);
      ending = Optional.of(Ending.OUT_OF_BUDGET);
    }
    for (int round = 1; ending.isEmpty(); round++) {
      ending = step(round < MOST_ROUNDS && around.spent().getAsDouble() < share);
    }
    trace.end(ending.get(), context.clusterMillis());
  }

  /** Plays what these services do unasked. */
  void playOnly(Set<ServiceId> services) {
    Draft draft = new Draft(first);
    for (ServiceId id : services) {
      if (trace.enter(id)) {
        draft.markDirty(id);
        bringIntoPlay(id);
      }
    }
    play(draft, 1);
  }

  /**
   * The leader's deciders remember which nodes were there and which tasks wait for what. These
   * learn it in a round on the state as it is, which should decide nothing.
   */
  private void warmUp() {
    Draft idle = new Draft(first);
    for (Task task : first.unassignedTasks()) {
      if (Allocator.holdsBack(task) || Scheduler.isHeld(task)) {
        idle.markDirty(unchanged(task));
      }
    }
    deciders.forEach(decider -> decider.decide(idle, context));
    if (!idle.isUnchanged()) {
      foundWork = true;
      deciders = newDeciders(); // what they remember now was never applied
    }
    for (Task task : first.tasks()) {
      if (IdealAgents.isStopping(task)) {
        agents.assigned(first, task, context.clusterMillis());
      }
    }
    foundWork |= nextMillis() != Long.MAX_VALUE;
  }

  /** One more round, at the next instant at which something happens; or why there is none. */
  private Optional<Ending> step(boolean mayGoOn) {
    long next = nextMillis();
    if (next == Long.MAX_VALUE && events.isEmpty()) {
      return Optional.of(Ending.SETTLED);
    }
    if (next == Long.MAX_VALUE || !mayWait()) {
      next = context.clusterMillis();
    }
    if (!mayGoOn) {
      return Optional.of(trace.cutShort());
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
    return decide(new Draft(state)) ? Optional.empty() : Optional.of(trace.cutShort());
  }

  /**
   * The leader checks its own changes in a round of their own. If they are few and only bind or
   * stop tasks, it decides nothing there: that round is saved, and the next one sees them.
   */
  private boolean mayWait() {
    return events.size() < FEW_CHANGES
        && events.stream()
            .allMatch(event -> event.after().filter(after -> !needsRound(after)).isPresent());
  }

  private static boolean needsRound(StoredObject changed) {
    if (changed instanceof Task task) {
      return task.state().isTerminal()
          || task.state().isBefore(TaskState.ASSIGNED)
          || task.openMove().isPresent();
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
    deadlines.mark(draft, lastRoundMillis, context.clusterMillis());
    lastRoundMillis = context.clusterMillis();
    for (Decider decider : deciders) {
      if (around.spent().getAsDouble() >= 1) {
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
    trace.saw(entry, now).forEach(this::bringIntoPlay);
    for (ClusterEvent event : entry.events()) {
      StoredObject object = event.after().or(event::before).orElseThrow();
      if (!(object instanceof Task task)) {
        events.add(event);
        // Not a lost node's: that its tasks are orphaned a day later is no news for a plan.
        deadlines.applied(object instanceof Service ? List.of(event) : List.of());
      } else if (task.serviceId().filter(trace::isInPlay).isPresent()) {
        events.add(event);
        deadlines.applied(List.of(event));
        event.after().ifPresent(exists -> agents.assigned(state, task, now));
      }
    }
  }

  /** What was under way in the service goes on. */
  private void bringIntoPlay(ServiceId service) {
    state.services().get(service).ifPresent(found -> deadlines.applied(List.of(unchanged(found))));
    for (Task task : state.tasksOf(service)) {
      agents.assigned(state, task, context.clusterMillis());
      if (task.desiredState() == TaskState.READY) {
        deadlines.applied(List.of(unchanged(task)));
        events.add(unchanged(task)); // its deadline may have passed while the service stood still
      }
    }
  }

  private static ClusterEvent unchanged(StoredObject object) {
    return new ClusterEvent(
        0, ObjectRef.of(object), Optional.of(object), Optional.of(object), Optional.empty());
  }
}

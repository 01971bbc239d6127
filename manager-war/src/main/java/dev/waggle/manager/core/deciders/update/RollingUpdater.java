package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.orchestrator.GlobalOrchestrator;
import dev.waggle.manager.core.deciders.orchestrator.ReplicatedOrchestrator;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.restart.AffectedServices;
import dev.waggle.manager.core.rules.write.ReleaseRules;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.DataOwners;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DirtySlots;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.DataHint;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.FailureAction;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * Replaces the tasks of changed services a few slots at a time, monitors the new tasks, and pauses
 * or rolls back when too many fail. An update run starts when the spec changes and ends completed
 * or paused; all its progress is in the state. It waits indefinitely for a task that cannot be
 * scheduled or whose node is lost; the task's status gives the reason. But it pauses rather than
 * stop a task with data for such a one.
 */
public final class RollingUpdater implements Decider {
  /** How long a run waits for a node that is not Down, and does not answer a search. */
  private static final long SILENCE_MILLIS = 60_000;

  private final ReplicatedOrchestrator replicated = new ReplicatedOrchestrator();
  private final GlobalOrchestrator global = new GlobalOrchestrator();
  private final Optional<ImagePulls> pulls;

  /**
   * Read once in a round, which may update hundreds of services. It assigns none of their tasks.
   */
  private Optional<DataOwners> owners = Optional.empty();

  /**
   * Creates an updater for which every node has every image, and no search is awaited, as in a
   * forecast.
   */
  public RollingUpdater() {
    this.pulls = Optional.empty();
  }

  public RollingUpdater(ImagePulls pulls) {
    this.pulls = Optional.of(pulls);
  }

  @Override
  public long nextMillis() {
    return pulls.map(ImagePulls::nextMillis).orElse(Long.MAX_VALUE);
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    pulls.ifPresent(all -> all.markDue(draft, context.clusterMillis()));
    pulls.ifPresent(all -> all.answerMoves(draft, context));
    owners = Optional.empty();
    Set<ServiceId> dirty = draft.dirtyServices();
    for (ServiceId id : AffectedServices.of(draft)) {
      draft
          .state()
          .services()
          .get(id)
          .filter(service -> !service.spec().isJob())
          .filter(service -> dirty.contains(id) || dependsOnNodes(service))
          .ifPresent(service -> advance(draft, context, service));
    }
  }

  private DataOwners owners(ClusterState state) {
    owners = owners.or(() -> Optional.of(new DataOwners(state, VolumePins.of(state))));
    return owners.orElseThrow();
  }

  private static boolean dependsOnNodes(Service service) {
    return service.spec().isGlobal() || needsAllSlots(service);
  }

  /** With a limit, one slot's old task may wait for a change in another, also after the run. */
  private static boolean needsAllSlots(Service service) {
    return service.bookkeeping().updateRun().isPresent()
        || Labels.maxUnavailable(service.spec()).isPresent();
  }

  private void advance(Draft draft, DecisionContext context, Service service) {
    if (needsAllSlots(service) || (service.spec().isGlobal() && !draft.changedNodes().isEmpty())) {
      draft.markDirty(service.id()); // a run needs all slots, and a node may have missed an update
    }
    updateMonitorPeriods(draft, context, service);
    List<OverlappingSlot> overlapping = OverlappingSlot.all(draft, service);
    overlapping.forEach(slot -> slot.reduce(draft, context));
    Optional<UpdateRun> run = service.bookkeeping().updateRun();
    if (service.hold().isPresent()) {
      if (run.isPresent()) {
        pulls.ifPresent(all -> all.track(draft.state(), service, context));
      }
    } else if (run.isEmpty()) {
      CatchUp.apply(draft, context, service, pulls);
      ReleaseRules.forgetIfWorked(draft, context, service.id());
    } else if (run.get().slots().isEmpty()) {
      begin(draft, context, service, run.get(), overlapping);
    } else {
      continueRun(draft, context, service, run.get());
    }
  }

  private static void updateMonitorPeriods(Draft draft, DecisionContext context, Service service) {
    DirtySlots.tasks(draft, service.id()).stream()
        .filter(task -> task.bookkeeping().monitorPeriod().isPresent())
        .map(task -> MonitoredTasks.updated(task, context.clusterMillis()))
        .forEach(draft::put);
  }

  // Adopt the still-starting tasks of a superseded run, or no run would count their failures. A
  // slot whose extra task was just stopped, or lacked its image, counts as updated, as in Docker.
  private void begin(
      Draft draft,
      DecisionContext context,
      Service service,
      UpdateRun run,
      List<OverlappingSlot> overlapping) {
    List<Task> adopted = MonitoredTasks.undecided(draft.state(), service);
    Set<TaskSlot> taskSlots = new HashSet<>();
    overlapping.forEach(overlap -> taskSlots.add(overlap.slot().taskSlot()));
    SlotUpdate.of(draft, context, service).stream()
        .filter(slot -> slot.isDirty() || (service.isRollingBack() && slot.lastLackedImage()))
        .forEach(slot -> taskSlots.add(slot.taskSlot()));
    adopted.forEach(task -> taskSlots.add(TaskSlot.of(service, task)));
    if (taskSlots.isEmpty()) {
      Service finished =
          service.isRollingBack() ? UpdateStatuses.completed(service, context) : service;
      end(draft, context, finished);
      return;
    }
    adopted.forEach(task -> draft.put(MonitoredTasks.startMonitorPeriod(run, task)));
    UpdateRun begun = run.begin(taskSlots.size(), context.clusterMillis());
    Service updating = withRun(UpdateStatuses.begun(service, context), Optional.of(begun), context);
    draft.put(updating);
    continueRun(draft, context, updating, begun);
  }

  private void continueRun(Draft draft, DecisionContext context, Service service, UpdateRun run) {
    MonitoredTasks monitored = MonitoredTasks.of(draft.state(), service, run);
    Optional<Task> failed =
        monitored.rules().failureAction() == FailureAction.CONTINUE
            ? Optional.empty()
            : monitored.failureOverLimit(run.slots().orElse(0));
    if (failed.isPresent()) {
      fail(draft, context, service, failed.get());
    } else {
      updateNextSlots(draft, context, service, run, monitored);
    }
  }

  private void fail(Draft draft, DecisionContext context, Service service, Task failed) {
    String cause = UpdateFailure.dueTo(draft.state(), failed);
    boolean rollsBack = UpdateRules.of(service).failureAction() == FailureAction.ROLLBACK;
    if (rollsBack && service.isRollingBack()) {
      end(draft, context, UpdateStatuses.paused(service, "rollback paused" + cause));
      return;
    }
    if (rollsBack) {
      Service failing =
          UpdateStatuses.transition(
              service, UpdateState.ROLLBACK_STARTED, "update rolled back" + cause);
      Optional<String> refusal = AutoRollback.attempt(draft, context, failing, Optional.of(failed));
      if (refusal.isEmpty()) {
        Service restored = draft.state().services().get(service.id()).orElseThrow();
        reconcile(draft, context, restored);
        advance(draft, context, restored);
        return;
      }
      cause += refusal.get();
    }
    end(draft, context, UpdateStatuses.paused(service, "update paused" + cause));
  }

  /** Runs the orchestrator again: it ran earlier in this round, before the rollback. */
  private void reconcile(Draft draft, DecisionContext context, Service service) {
    if (service.spec().isGlobal()) {
      global.reconcile(draft, context, service);
    } else {
      replicated.reconcile(draft, context, service);
    }
  }

  private void updateNextSlots(
      Draft draft,
      DecisionContext context,
      Service service,
      UpdateRun run,
      MonitoredTasks monitored) {
    long now = context.clusterMillis();

    List<SlotUpdate> waiting =
        SlotUpdate.of(draft, context, service).stream()
            .filter(slot -> slot.isDirty() && !slot.isTried(run))
            .sorted(Comparator.comparing(SlotUpdate::rank))
            .toList();
    long inFlight = monitored.inFlight(now);
    long room = Math.max(0, monitored.rules().parallelism() - inFlight);
    Optional<ImageGate> gate = pulls.map(all -> new ImageGate(draft, context, monitored, all));
    List<SlotUpdate> due = monitored.withinLimit(monitored.withoutSpared(waiting));
    List<SlotUpdate> next =
        gate.map(images -> images.admit(due, room))
            .orElseGet(() -> due.stream().limit(room).toList());
    if (gate.filter(ImageGate::hasRejected).isPresent()) {
      return; // the next round counts the failure
    }
    Function<SlotUpdate, Optional<DataHint>> search =
        slot -> pulls.flatMap(_ -> Successors.search(draft, this::owners, slot, monitored.rules()));
    boolean isLate = now > run.begunAtMillis().orElse(0) + SILENCE_MILLIS;
    Optional<String> obstacle =
        Successors.obstacle(draft.state(), this::owners, next, monitored.rules())
            .or(() ->
                next.stream()
                    .flatMap(slot -> search.apply(slot).stream())
                    .filter(answer -> answer.searched() || isLate)
                    .flatMap(answer -> answer.obstacle().stream())
                    .map(why -> "deploy again once this is settled: " + why)
                    .findFirst());
    if (obstacle.isPresent()) {
      // No failure action: the spec must stay, because a move of the data may be what it needs.
      String what = service.isRollingBack() ? "rollback paused" : "update paused";
      String cause = FrozenText.NO_SUCCESSOR.text(Printable.line(obstacle.get()));
      end(draft, context, UpdateStatuses.paused(service, what + cause));
      return;
    }
    for (SlotUpdate slot : next) {
      Optional<DataHint> answer = search.apply(slot);
      if (answer.map(DataHint::isNew).orElse(true)) {
        Task successor = slot.replace(draft, context, run, monitored.rules());
        answer.ifPresent(hint -> draft.put(successor.withDataHint(hint)));
      }
    }
    boolean isIdle = next.isEmpty() && inFlight == 0;
    Optional<String> imageWait = isIdle ? gate.flatMap(ImageGate::waitReason) : Optional.empty();
    Service explained =
        WaitMessage.with(
            service,
            imageWait.orElseGet(() -> WaitMessage.forLimit(draft.state(), service, isIdle)));
    draft.put(explained);
    boolean isOver = waiting.isEmpty() && monitored.areAllDecided();
    if (isOver && monitored.monitorEnd().orElse(now) <= now) {
      end(draft, context, UpdateStatuses.completed(explained, context));
    }
  }

  private static void end(Draft draft, DecisionContext context, Service service) {
    // With the failure action continue, an update that has failed completes, too.
    UpdateRun run = service.bookkeeping().updateRun().orElseThrow();
    boolean succeeded =
        service.updateStatus().flatMap(UpdateStatus::completedAt).isPresent()
            && MonitoredTasks.of(draft.state(), service, run)
                .failureOverLimit(run.slots().orElse(0))
                .isEmpty();
    boolean keptAllTasks =
        run.slots().isEmpty()
            && TaskFactory.lastGood(service)
                .filter(good -> TaskStaleness.isSameButForPlacement(good, service))
                .isPresent();
    Service ended =
        succeeded || keptAllTasks ? ReleaseRules.afterSuccess(draft.state(), service) : service;
    draft.put(withRun(ended, Optional.empty(), context));
    ReleaseRules.forgetIfWorked(draft, context, service.id());
  }

  private static Service withRun(
      Service service, Optional<UpdateRun> run, DecisionContext context) {
    return service
        .withBookkeeping(service.bookkeeping().withUpdateRun(run))
        .withUpdatedAt(context.wallClock());
  }

  /** Returns the deadlines of the service's update in cluster time; empty without an update. */
  public static LongStream deadlines(ClusterState state, Service service) {
    Optional<MonitoredTasks> monitored =
        service.bookkeeping().updateRun().map(run -> MonitoredTasks.of(state, service, run));
    return monitored.stream()
        .flatMapToLong(t ->
            LongStream.concat(
                t.tasks().stream().flatMapToLong(task -> t.delayEnd(task).stream()),
                t.monitorEnd().stream()));
  }
}

package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.deciders.policy.Dependencies;
import dev.waggle.manager.core.deciders.policy.UnschedulableSlots;
import dev.waggle.manager.core.deciders.reap.TaskReaper;
import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.deciders.restart.Failing;
import dev.waggle.manager.core.deciders.restart.Orphaning;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.update.RollingUpdater;
import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.deciders.update.UpdateRules;
import dev.waggle.manager.core.rules.diagnosis.Diagnosis;
import dev.waggle.manager.core.rules.diagnosis.SpecSlots;
import dev.waggle.manager.core.rules.diagnosis.SpecSlots.SlotState;
import dev.waggle.manager.core.rules.diagnosis.Wait;
import dev.waggle.manager.core.rules.text.TaskErrors;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.stack.Reason;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackStatus.Part;
import dev.waggle.model.task.ExitMessages;
import dev.waggle.model.task.Failures;
import dev.waggle.model.task.TaskState;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The deploy's verdict on a service's {@link Diagnosis}. The texts must be safe for viewers. */
public final class ServiceRollout {

  /** The longest time that a task from before the revision is watched for a crash loop. */
  private static final long OLD_TASK_MILLIS = 10_000;

  private final ClusterState state;
  private final Service service;
  private final Diagnosis diagnosis;
  private final long sinceMillis;

  /**
   * @param sinceMillis only failures since this time count against a slot that is still restarting
   */
  public ServiceRollout(ClusterState state, Service service, long sinceMillis) {
    this.state = state;
    this.service = service;
    this.diagnosis = new Diagnosis(state, service);
    this.sinceMillis = sinceMillis;
  }

  public Part progress() {
    Part part = judge();
    if (part.state() == Rollout.CONVERGED) {
      return PortWait.of(state, service).map(wait -> wait.applyTo(part)).orElse(part);
    }
    return part.state() == Rollout.PROGRESSING && diagnosis.awayReplicas() > 0
        ? part.with(Reason.NODE_AWAY)
        : part;
  }

  private Part judge() {
    if (Stopped.is(service.spec())) {
      return ofStopped();
    }
    if (service.cron().isPresent()) {
      return ofCronJob();
    }
    if (service.isRunClosed()) {
      return progress(Rollout.CONVERGED, 0, 0, "not run by a rollback");
    }
    long wanted = slots().wanted();
    long ready = slots().ready();
    // Paused alone is no failure: the status stays even if the task came up on a retry.
    if (diagnosis.waits().stream().anyMatch(Wait::failsRollout)
        || service.runFailure().isPresent()
        || (service.isUpdatePaused() && (ready < wanted || !isStable()))) {
      return failedUpdate(ready, wanted);
    }
    if (diagnosis.hasPendingSpec()) {
      return progress(Rollout.PROGRESSING, ready, wanted, diagnosis.rolloutText());
    }
    if (wanted == 0 && TaskSlot.isGlobal(service)) {
      return withoutNodes();
    }
    Optional<Part> crashLoop = service.spec().isJob() ? Optional.empty() : crashLoop(ready, wanted);
    if (crashLoop.isPresent()) {
      return crashLoop.get();
    }
    if (ready + UnschedulableSlots.of(state, service).size() >= wanted) {
      return progress(Rollout.CONVERGED, ready, wanted, "");
    }
    return slots().all().stream()
        .filter(slot -> !slot.isReady())
        .flatMap(slot -> failure(slot).stream())
        .findFirst()
        .map(task ->
            progress(
                Rollout.FAILED,
                ready,
                wanted,
                UpdateFailure.ofTask(state, task)
                    + (slots().hasFailed(task)
                        ? ""
                        : " was stopped, and its restart policy allows no other")))
        .orElseGet(() -> progress(Rollout.PROGRESSING, ready, wanted, diagnosis.rolloutText()));
  }

  private SpecSlots slots() {
    return diagnosis.specSlots();
  }

  private Part ofStopped() {
    List<NodeId> nodes =
        state
            .streamTasksOf(service.id())
            .filter(task -> Orphaning.mayHaveContainer(state, task, state.clusterMillis()))
            .flatMap(task -> task.nodeId().stream())
            .toList();
    long stopping = nodes.stream().filter(node -> !NodeConditions.isLost(state, node)).count();
    if (stopping > 0) {
      return progress(Rollout.PROGRESSING, stopping, 0, "stopping", Reason.STOPPED);
    }
    List<String> down =
        nodes.stream()
            .distinct()
            .flatMap(node -> state.nodes().get(node).stream())
            .map(Node::displayName)
            .toList();
    return down.isEmpty()
        ? progress(Rollout.CONVERGED, 0, 0, "stopped", Reason.STOPPED)
        : progress(
            Rollout.CONVERGED,
            0,
            0,
            "stopped, but not confirmed by " + Words.names(down),
            Reason.STOPPED,
            Reason.NODE_DOWN);
  }

  /** No deploy waits for a cron job's held spec: its dependency may not run until tomorrow. */
  private Part ofCronJob() {
    Dependencies dependencies = new Dependencies(state, _ -> true, state.clusterMillis());
    Dependencies.Unready blocker =
        service.previousSpecServes() ? dependencies.blockerOfHold(service).orElse(null) : null;
    if (blocker == null) {
      return ofLastRun();
    }
    String text = "runs its previous spec: its new spec waits for " + blocker.name();
    // The failed run of another cron job may be just what this deploy mends.
    return blocker.failed() && state.serviceNamed(blocker.name()).flatMap(Service::cron).isEmpty()
        ? progress(Rollout.FAILED, 0, 0, text + ", which has failed")
        : progress(Rollout.CONVERGED, 0, 0, text);
  }

  private Part ofLastRun() {
    String text = "runs by its schedule";
    return service
        .cron()
        .flatMap(CronState::last)
        .filter(run -> run.result() == CronState.Result.FAILED)
        .map(run -> "run failed: " + run.why())
        .or(() -> service.failedVerification().map(last -> "verification failed: " + last.why()))
        .map(failure -> text + "; its last " + TaskErrors.withoutTemplates(failure))
        .map(failed -> progress(Rollout.CONVERGED, 0, 0, failed, Reason.RUN_FAILED))
        .orElseGet(() -> progress(Rollout.CONVERGED, 0, 0, text));
  }

  /** Reports a crash loop. A looping service has not converged, even while its tasks run. */
  private Optional<Part> crashLoop(long ready, long wanted) {
    List<Task> tasks =
        slots().all().stream()
            .flatMap(slot -> slot.tasks().stream())
            .filter(task -> CrashLoop.of(state, task).isPresent())
            .toList();
    Failing failing =
        Failing.of(tasks.stream().flatMap(task -> CrashLoop.of(state, task).stream()).toList())
            .orElse(null);
    if (failing == null) {
      return Optional.empty();
    }
    Task newest = Collections.max(tasks, SpecSlots.BY_AGE);
    String text = failing.text(wanted, Texts.inheritedError(newest));
    boolean inRollout = TaskReaper.isInRollout(state, newest);
    if (slots().all().stream().anyMatch(slot -> hasFailedTooOften(slot, inRollout))) {
      return Optional.of(progress(Rollout.FAILED, ready, wanted, text));
    }
    boolean allRun = ready + UnschedulableSlots.of(state, service).size() >= wanted;
    if (allRun && !inRollout) {
      String again = text + FrozenText.RUNS_AGAIN.text();
      return Optional.of(progress(Rollout.PROGRESSING, ready, wanted, again, Reason.RUNS_AGAIN));
    }
    // A rollout does not wait for the end of a crash loop that began before it.
    boolean isOldLoop = allRun && newest.bookkeeping().createdAtMillis() < sinceMillis;
    return Optional.of(
        isOldLoop
            ? progress(Rollout.CONVERGED, ready, wanted, text, Reason.RUNS_AGAIN)
            : progress(Rollout.PROGRESSING, ready, wanted, text));
  }

  /** A rollout counts only failures since it began. Outside one, a running slot never fails. */
  private boolean hasFailedTooOften(SlotState slot, boolean inRollout) {
    long count = CrashLoop.of(state, slot.newest()).map(Failures::count).orElse(0L);
    return slot.isReady()
        ? inRollout && count > 0 && failure(slot).isPresent()
        : (!inRollout && count >= Rollout.ATTEMPTS) || failure(slot).isPresent();
  }

  /** Whether no task has failed since the revision, and no dependency is awaited. */
  public boolean isStable() {
    return service.hold().isEmpty()
        && slots()
            .lastFailed()
            .filter(task -> task.bookkeeping().statusAppliedAtMillis() >= sinceMillis)
            .isEmpty();
  }

  /**
   * A global service with no eligible node has converged, unless its nodes are Down (progressing)
   * or this deploy stopped its tasks (failed).
   */
  private Part withoutNodes() {
    List<String> down =
        diagnosis.awayNodes().stream()
            .filter(node -> NodeConditions.isLost(state, node.id()))
            .map(Node::displayName)
            .toList();
    if (!down.isEmpty()) {
      return progress(
          Rollout.PROGRESSING, 0, 0, "only nodes that are Down suit it: " + Words.names(down));
    }
    boolean stoppedByDeploy =
        state.tasksOf(service.id()).stream()
            .anyMatch(task ->
                task.bookkeeping().desiredShutdownAtMillis().equals(OptionalLong.of(sinceMillis)));
    return progress(stoppedByDeploy ? Rollout.FAILED : Rollout.CONVERGED, 0, 0, "no node suits it");
  }

  Part failedUpdate(long ready, long wanted) {
    return progress(Rollout.FAILED, ready, wanted, diagnosis.updateMessage());
  }

  private Part progress(Rollout rollout, long ready, long wanted, String text, Reason... known) {
    Part part =
        Part.of(
            service.key(),
            service.name(),
            rollout,
            ready,
            wanted,
            ExitMessages.plain(text),
            rollout == Rollout.FAILED && service.hold().isEmpty()
                ? slots().lastFailed().map(Task::key)
                : Optional.empty(),
            known);
    return part.withFirstFailedTask(
        part.failedTask()
            .flatMap(_ ->
                state
                    .streamTasksOf(service.id())
                    .filter(task -> task.bookkeeping().createdAtMillis() >= sinceMillis)
                    .filter(slots()::hasFailed)
                    .min(SpecSlots.BY_AGE))
            .map(Task::key));
  }

  /** Returns when all running tasks will have survived the monitor period. */
  long steadyAtMillis() {
    long monitor = UpdateRules.of(service).monitorMillis();
    // An update that waits for a node does not end with its last monitor period.
    long ofUpdate = RollingUpdater.deadlines(state, service).max().orElse(0);
    return state.tasksOf(service.id()).stream()
        .filter(task ->
            task.state() == TaskState.RUNNING
                && task.desiredState() == TaskState.RUNNING
                && task.bookkeeping().monitorPeriod().isEmpty())
        .mapToLong(task -> {
          long millis = task.bookkeeping().statusAppliedAtMillis();
          long watch = millis >= sinceMillis ? monitor : Math.min(monitor, OLD_TASK_MILLIS);
          long min = CrashLoop.of(state, task).isPresent() ? Failures.MIN_STEADY_MILLIS : 0;
          return millis + Math.max(watch, min);
        })
        .reduce(ofUpdate, Math::max);
  }

  /**
   * Returns the task that fails the slot: no restart is left, or three attempts have failed. A job
   * may allow more attempts.
   */
  private Optional<Task> failure(SlotState slot) {
    Task last = slot.newest();
    if (!DesiredState.isWanted(last)
        && (last.state().isTerminal()
            || last.nodeId().filter(node -> NodeConditions.isLost(state, node)).isPresent())) {
      boolean isFinal =
          slots().hasFailed(last)
              || !new RestartRule().mayRestart(state, last, slot.tasks(), state.clusterMillis());
      return isFinal ? Optional.of(last) : Optional.empty();
    }
    List<Task> failed =
        slot.tasks().stream()
            .filter(task ->
                slots().hasFailed(task)
                    && task.bookkeeping().statusAppliedAtMillis() >= sinceMillis)
            .toList();
    boolean mayYetComplete =
        service.spec().isJob() && failed.size() <= RestartRule.maxAttempts(state, last);
    return failed.size() < Rollout.ATTEMPTS || mayYetComplete
        ? Optional.empty()
        : failed.stream().max(SpecSlots.BY_AGE);
  }
}

package dev.waggle.manager.core.rules.write;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;

/** The rules of {@link SpecWrite} for a service that becomes {@link Stopped}, or ceases to be. */
final class StopRules {
  private static final RestartRule RULE = new RestartRule();

  private StopRules() {}

  /**
   * A failure that is noticed after the stop must not start the service. But each write of a client
   * runs a job without a schedule, which is then stopped no longer. A write that ends a stop drops
   * its label, or a later scale to 0 would bring back the old count.
   */
  static Service keepStopped(SpecWrite write, Service next) {
    return switch (write.cause()) {
      case AUTO_ROLLBACK -> next.withSpec(stoppedAs(write.before().spec(), next.spec()));
      case UPDATE, ADJUST ->
          !Stopped.is(next.spec())
                  || (next.spec().isJob()
                      && !next.spec().labelsOrEmpty().containsKey(Label.CRON.key()))
              ? next.withSpec(Stopped.start(next.spec()))
              : next;
      case CREATE, REPLACE_SECRET, AUTOSCALE, STOP_OR_START, ROLLBACK, STACK_ROLLBACK -> next;
    };
  }

  private static ServiceSpec stoppedAs(ServiceSpec before, ServiceSpec next) {
    if (Stopped.isByReset(before)) {
      return Stopped.stopForReset(next, Stopped.resetData(before));
    }
    return Stopped.is(before) ? Stopped.stop(next) : next;
  }

  /** Prepares the tasks when the write stops or starts the service. */
  static Service tasks(SpecWrite write, Service next) {
    boolean isStopped = Stopped.is(next.spec());
    return switch (write.cause()) {
      case CREATE, REPLACE_SECRET, AUTOSCALE, AUTO_ROLLBACK -> next;
      // A job may have been run by hand since its stop.
      case STOP_OR_START -> isStopped ? stop(write, next) : start(write, next);
      // A deferred job's earlier run may finish.
      case UPDATE, ADJUST, ROLLBACK, STACK_ROLLBACK ->
          isStopped == Stopped.is(write.before().spec()) || Stopped.isDeferred(next.spec())
              ? next
              : isStopped ? stop(write, next) : start(write, next);
    };
  }

  private static Service start(SpecWrite write, Service next) {
    Draft draft = write.draft();
    if (!next.spec().isJob()) {
      // The others stay for their logs, and to tell on which node the service has run.
      draft.state().tasksOf(next.id()).stream()
          .filter(task -> wouldHinderStart(write, task))
          .forEach(
              task -> draft.put(TaskTransitions.desired(task, TaskState.REMOVE, write.context())));
    }
    // All tasks are new, so they decide, and not the failure of one before the stop.
    return next.isUpdatePaused() ? next.withoutUpdateStatus() : next;
  }

  private static Service stop(SpecWrite write, Service next) {
    Draft draft = write.draft();
    TaskTransitions.shutDownAll(draft, next.id(), write.context());
    boolean isInRun = next.cron().flatMap(CronState::run).isPresent();
    if (!isInRun && !next.isUnscheduledJob()) {
      return next;
    }
    Service closed = PolicyRules.closeRun(draft, next, write.context());
    return isInRun
        ? CronRuns.endRun(closed, Optional.of("the job was stopped"), write.context())
        : closed;
  }

  /** Old failures would count against the start, and a restart policy could forbid it. */
  private static boolean wouldHinderStart(SpecWrite write, Task task) {
    return RestartRule.hasEndedByItself(task)
        || !RULE.mayRestart(
            write.draft().state(), task, List.of(task), write.context().clusterMillis());
  }
}

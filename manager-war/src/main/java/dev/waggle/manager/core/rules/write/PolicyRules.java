package dev.waggle.manager.core.rules.write;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.DataWriters;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.task.TaskState;
import java.util.Optional;

/** The rules of {@link SpecWrite} for policies and jobs. */
public final class PolicyRules {
  private PolicyRules() {}

  /** Refuses policy labels that the swarm cannot apply. Partial changes add no labels. */
  static Verdict<Service> admission(SpecWrite write, Service next) {
    return switch (write.cause()) {
      case CREATE, UPDATE, STACK_ROLLBACK ->
          PolicyAdmission.admit(write.draft().state(), write.before(), next);
      case ADJUST, REPLACE_SECRET, AUTOSCALE, STOP_OR_START, ROLLBACK, AUTO_ROLLBACK ->
          Verdict.accepted(next);
    };
  }

  /** Stores the policies that the labels ask for. An autoscaled service keeps its replicas. */
  static Service policiesAndReplicas(SpecWrite write, Service next) {
    return switch (write.cause()) {
      case CREATE, UPDATE, ADJUST, REPLACE_SECRET, ROLLBACK, STACK_ROLLBACK ->
          withPolicies(next, write.origin().spec().replicas());
      // The failed update may have changed the replicas, so restore the previous spec's count.
      case AUTO_ROLLBACK, STOP_OR_START -> withPolicies(next, next.spec().replicas());
      case AUTOSCALE -> next;
    };
  }

  private static Service withPolicies(Service next, long replicas) {
    if (next.bookkeeping().policy().isEmpty()) {
      return next;
    }
    Policies policies = Labels.policies(next.spec());
    ServiceSpec spec = keepReplicas(next.spec(), replicas);
    boolean sameScaling =
        spec.replicas() > 0 && policies.autoscale().equals(next.policies().autoscale());
    return next.withSpec(spec)
        .withPolicyState(policy ->
            policy
                .withPolicies(policies)
                .withBeyondMax(policy.beyondMax() && sameScaling)
                .withWrittenOver(next.version().index())
                .withCron(policies.cron().isPresent() ? policy.cron() : Optional.empty()));
  }

  /** Lets an autoscaled service keep its {@code current} replicas when the spec is written. */
  public static ServiceSpec keepReplicas(ServiceSpec spec, long current) {
    return Labels.policies(spec)
        .autoscale()
        .map(auto -> auto.specToStore(spec, current))
        .orElse(spec);
  }

  /** The spec that a client's rollback would store. */
  public static Optional<ServiceSpec> specAfterRollback(Service service) {
    long current = service.spec().replicas();
    return service.previousSpec().map(spec -> withPolicies(service.withSpec(spec), current).spec());
  }

  /** Restores this round's job and policy state: partial changes start from the committed one. */
  static Service keepRoundState(SpecWrite write, Service next) {
    Service before = write.before();
    return switch (write.cause()) {
      case ADJUST, REPLACE_SECRET ->
          withPolicies(
              next.withJobStatus(before.jobStatus())
                  .withBookkeeping(next.bookkeeping().withPolicy(before.bookkeeping().policy())),
              next.spec().replicas());
      case CREATE, UPDATE, AUTOSCALE, STOP_OR_START, ROLLBACK, AUTO_ROLLBACK, STACK_ROLLBACK ->
          next;
    };
  }

  /** Keeps a service pinned to its data's node, unless a client's update drops the label. */
  static Service keepPin(SpecWrite write, Service next) {
    Policies pinned = next.policies().withPinned(true).withAutoscale(Optional.empty());
    return switch (write.cause()) {
      case CREATE, UPDATE, AUTOSCALE -> next;
      case ADJUST, REPLACE_SECRET, STOP_OR_START, ROLLBACK, AUTO_ROLLBACK, STACK_ROLLBACK ->
          !next.policies().pinned() && (write.before().policies().pinned() || restoresPin(write))
              ? next.withPolicyState(policy -> policy.withPolicies(pinned))
              : next;
    };
  }

  /** Refuses a second database server on the same files. */
  static Verdict<Service> oneServer(SpecWrite write, Service next) {
    boolean isChecked =
        switch (write.cause()) {
          case CREATE, UPDATE, ADJUST -> DataWriters.isGuarded(write.draft().state(), next);
          // Without a pin, the old replicas return to their own copies.
          case ROLLBACK, STACK_ROLLBACK -> next.policies().pinned();
          // What these write has passed before, and the orchestrator starts no second server.
          case REPLACE_SECRET, AUTOSCALE, STOP_OR_START, AUTO_ROLLBACK -> false;
        };
    if (!isChecked) {
      return Verdict.accepted(next);
    }
    Optional<ServiceSpec> before =
        write.draft().base().services().get(next.id()).map(Service::spec);
    return DataWriters.furtherServer(before, next.spec(), false)
        .map(why -> Verdict.<Service>refused(Rejection.badParameter(why)))
        .orElseGet(() -> Verdict.accepted(next));
  }

  private static boolean restoresPin(SpecWrite write) {
    return write.cause() == Cause.AUTO_ROLLBACK
        && write.before().lastGood().filter(good -> good.policies().pinned()).isPresent();
  }

  /** Starts a job's next run on each client write. A cron job starts only with --force. */
  static Service jobRun(SpecWrite write, Service next) {
    // Clients that do not know ForceUpdate send 0, which is no request for a run.
    boolean forced = forceCounter(next) != 0 && forceCounter(next) != forceCounter(write.before());
    return switch (write.cause()) {
      case CREATE, UPDATE, ADJUST -> applyRun(write, next, forced);
      case ROLLBACK -> applyRun(write, next, false);
      case STOP_OR_START ->
          next.isUnscheduledJob() && Stopped.is(next.spec()) ? next : applyRun(write, next, false);
      // A stack rollback starts no job, because it may be an old database migration.
      case STACK_ROLLBACK ->
          next.isUnscheduledJob()
              ? closeRun(
                  write.draft(),
                  write.isNew() ? applyRun(write, next, false) : next,
                  write.context())
              : applyRun(write, next, false);
      case REPLACE_SECRET, AUTOSCALE, AUTO_ROLLBACK -> next;
    };
  }

  private static Service applyRun(SpecWrite write, Service next, boolean forced) {
    if (next.policies().cron().isPresent()) {
      return CronRuns.afterWrite(
          write.draft().state(), write.before(), next, forced, write.context());
    }
    return next.spec().isJob() ? next.inNextRun(write.context().wallClock()) : next;
  }

  private static long forceCounter(Service service) {
    return service.spec().taskTemplateOrEmpty().forceUpdateOrZero();
  }

  /** Ends the job's run, so no more tasks start. Running ones stay, as they may be migrations. */
  public static Service closeRun(Draft draft, Service job, DecisionContext context) {
    draft.state().tasksOf(job.id()).stream()
        .filter(task -> task.state().isBefore(TaskState.STARTING))
        .forEach(task -> draft.put(TaskTransitions.desired(task, TaskState.SHUTDOWN, context)));
    return Holds.release(job)
        .withoutUpdateStatus()
        .withPolicyState(policy -> policy.withRunClosed(true));
  }

  /** Holds a client's new spec or run until the service's dependencies are ready. */
  static Service startOrder(SpecWrite write, Service next) {
    return switch (write.cause()) {
      case CREATE, UPDATE, ADJUST -> Holds.afterWrite(write.draft(), next, false, write.context());
      case ROLLBACK, STACK_ROLLBACK -> Holds.afterWrite(write.draft(), next, true, write.context());
      case STOP_OR_START ->
          Stopped.is(next.spec())
              ? next
              : Holds.afterWrite(write.draft(), next, false, write.context());
      case AUTO_ROLLBACK -> next.hold().isPresent() ? Holds.release(next) : next;
      case REPLACE_SECRET, AUTOSCALE -> next;
    };
  }
}

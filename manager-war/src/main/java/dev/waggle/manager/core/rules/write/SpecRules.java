package dev.waggle.manager.core.rules.write;

import dev.waggle.manager.core.deciders.image.ImageAdmission;
import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.manager.core.state.lookup.PublishedPorts;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.policy.Stopped;
import java.util.Optional;

/** The rules of {@link SpecWrite} for updates and rollbacks. */
final class SpecRules {
  private SpecRules() {}

  /** Refuses a new image that should be a stored one, and is not. */
  static Verdict<Service> storedImage(SpecWrite write, Service next) {
    String image = next.spec().imageOrEmpty();
    boolean isNew =
        switch (write.cause()) {
          case CREATE, UPDATE, ADJUST, STACK_ROLLBACK ->
              write.isNew() || !image.equals(write.before().spec().imageOrEmpty());
          // The image stays, or is one that cannot have been removed.
          case REPLACE_SECRET, AUTOSCALE, STOP_OR_START, ROLLBACK, AUTO_ROLLBACK -> false;
        };
    return Verdict.of(
        next, isNew ? ImageAdmission.refusal(write.draft().state(), image) : Optional.empty());
  }

  /** Chooses the spec that a rollback will restore. */
  static Service previousSpec(SpecWrite write, Service next) {
    return switch (write.cause()) {
      case CREATE, AUTOSCALE, STOP_OR_START -> next;
      // Skip a spec that still waits for its dependencies, because it has never run.
      case UPDATE, ADJUST, REPLACE_SECRET, STACK_ROLLBACK ->
          write.isNew() ? next : withPrevious(next, TaskFactory.lastReleased(write.origin()));
      // As in Docker, a second rollback undoes the first.
      case ROLLBACK -> withPrevious(next, write.before());
      case AUTO_ROLLBACK -> withoutPrevious(next);
    };
  }

  static Service withPrevious(Service next, Service previous) {
    return next.withPreviousSpec(Stopped.start(previous.spec()))
        .withBookkeeping(
            next.bookkeeping()
                .withPreviousSpecVersion(previous.bookkeeping().specVersion())
                .withPreviousRegistryAuth(previous.bookkeeping().registryAuth()));
  }

  static Service withoutPrevious(Service next) {
    Service.Bookkeeping bookkeeping = next.bookkeeping().withPreviousSpecVersion(0);
    return next.withoutPreviousSpec()
        .withBookkeeping(bookkeeping.withPreviousRegistryAuth(Optional.empty()));
  }

  /** Sets the endpoint and the update status, and requests a run of the updater. */
  static Service rollingUpdate(SpecWrite write, Service next) {
    boolean needsUpdate = !write.isNew() && !next.spec().isJob();
    Optional<UpdateRun> run =
        needsUpdate ? Optional.of(UpdateRun.pending(next.version().index())) : Optional.empty();
    Service updated =
        next.withEndpoint(next.endpoint().forSpec(next.spec()))
            .withUpdatedAt(write.context().wallClock())
            .withBookkeeping(next.bookkeeping().withUpdateRun(run));
    return switch (write.cause()) {
      case AUTOSCALE, STOP_OR_START -> next;
      case CREATE, UPDATE, ADJUST, REPLACE_SECRET ->
          write.isNew() ? updated : updated.withoutUpdateStatus();
      case ROLLBACK -> Statuses.rollbackRequested(updated, write.context());
      // Mark it as a rollback, so that a failure pauses instead of restoring the bad spec.
      case STACK_ROLLBACK ->
          needsUpdate
              ? Statuses.rollbackRequested(updated, write.context())
              : updated.withoutUpdateStatus();
      case AUTO_ROLLBACK -> updated; // the decider has put the failure into the status
    };
  }

  /** Numbers a new spec with the service's current version, as its log index is not known yet. */
  static Service specVersion(SpecWrite write, Service next) {
    Service.Bookkeeping old = write.origin().bookkeeping();
    long fresh = next.version().index();
    long version =
        switch (write.cause()) {
          case CREATE, AUTOSCALE, STOP_OR_START -> old.specVersion();
          // Keep the version if nothing that tasks use has changed, as when scaling.
          case UPDATE, ADJUST, REPLACE_SECRET, STACK_ROLLBACK ->
              TaskFactory.retainedSpec(next).equals(TaskFactory.retainedSpec(write.origin()))
                  ? old.specVersion()
                  : fresh;
          case ROLLBACK, AUTO_ROLLBACK ->
              write.registryAuth().equals(old.previousRegistryAuth())
                  ? old.previousSpecVersion()
                  : fresh;
        };
    return next.withBookkeeping(next.bookkeeping().withSpecVersion(version));
  }

  /** Refuses a previous spec that no longer fits the swarm. */
  static Verdict<Service> rollbackConflicts(SpecWrite write, Service next) {
    ClusterState state = write.draft().state();
    Optional<Rejection> refusal =
        switch (write.cause()) {
          // The command has checked a full spec, and a partial change adds no port or network.
          case CREATE, UPDATE, ADJUST, REPLACE_SECRET, AUTOSCALE, STOP_OR_START -> Optional.empty();
          // Admission has checked the labels, but a pin outlasts its label.
          case STACK_ROLLBACK ->
              PolicyAdmission.conflict(state, write.before(), next.spec(), next.policies());
          case ROLLBACK ->
              unavailable(state, next)
                  .or(() ->
                      PolicyAdmission.conflict(
                          state, write.before(), next.spec(), next.policies()));
          // Ignore policy conflicts, because a refusal would leave the failed spec running.
          case AUTO_ROLLBACK -> unavailable(state, next);
        };
    return Verdict.of(next, refusal);
  }

  private static Optional<Rejection> unavailable(ClusterState state, Service next) {
    return UsedPayloads.missing(state, next.spec())
        .or(() -> NetworkTargets.refusal(state, next.spec()))
        .or(() -> PublishedPorts.conflict(state, next.spec(), Optional.of(next)));
  }
}

package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.manager.core.state.lookup.PublishedPorts;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.UpdateRun;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Optional;

/**
 * What becomes of a service when its spec changes. Each change asks for a run of the updater, which
 * takes the place of one that is under way; which tasks it replaces is for the updater to find out.
 */
public final class SpecChange {
  private SpecChange() {}

  /**
   * The service with another spec; the old one is remembered as the previous one.
   *
   * @param registryAuth credentials that go with the new spec
   */
  public static Service to(
      Service service, ServiceSpec spec, Optional<String> registryAuth, DecisionContext context) {
    Service.Bookkeeping kept = service.bookkeeping();
    // A spec that was held has never served, so no rollback may lead to it.
    Service serving = TaskFactory.lastLetGo(service);
    Service next =
        with(
            service.withPreviousSpec(serving.spec()).withoutUpdateStatus(),
            spec,
            new Service.Bookkeeping(
                kept.specVersion(),
                serving.bookkeeping().specVersion(),
                registryAuth,
                serving.bookkeeping().registryAuth(),
                runOver(service),
                kept.policy()),
            context);
    // The version of a spec is that of the service it was written over: it grows with each change,
    // and is known before the change has an index of its own. A change that tasks could not see
    // keeps it, so that scaling writes no copy of the spec.
    boolean sameForTasks = TaskFactory.retainedSpec(next).equals(TaskFactory.retainedSpec(service));
    return sameForTasks
        ? next
        : next.withBookkeeping(next.bookkeeping().withSpecVersion(service.version().index()));
  }

  /**
   * Why nothing can go {@link #onTop} of the service: this round has rolled it back, and the
   * committed spec would become the previous one again. Only a rollback sets a status at once.
   */
  public static Optional<Rejection> justRolledBack(Draft draft, Service service) {
    return service
        .updateStatus()
        .filter(
            any ->
                draft
                    .base()
                    .services()
                    .get(service.id())
                    .filter(committed -> !committed.spec().equals(service.spec()))
                    .isPresent())
        .map(
            any ->
                Rejection.conflict(
                    "service "
                        + service.name()
                        + " has just been rolled back: change it in a later request"));
  }

  /**
   * The service with another spec and the same credentials, also if this round has changed it
   * before. Changes of one round are one update from the committed spec: two would share a spec
   * version, and a rollback would stop half-way.
   */
  public static Service onTop(
      Draft draft, Service service, ServiceSpec spec, DecisionContext context) {
    return draft
        .base()
        .services()
        .get(service.id())
        .map(committed -> to(committed, spec, service.bookkeeping().registryAuth(), context))
        .map(
            changed ->
                withPolicies(
                    changed
                        .withJobStatus(service.jobStatus())
                        .withBookkeeping(
                            changed.bookkeeping().withPolicy(service.bookkeeping().policy()))))
        .map(changed -> stillPinned(service, changed))
        .orElseGet(() -> with(service, spec, service.bookkeeping(), context));
  }

  /**
   * The service with its previous spec, as a client asked; what it had becomes the previous one, so
   * that the same request once more goes forward again. A job that goes back replaces nothing, it
   * runs anew. Empty without a previous spec.
   */
  public static Optional<Service> back(Service service, DecisionContext context) {
    return back(service, new RegistryLogin(service.spec(), Optional.empty()), context);
  }

  /** The same with the credentials that came with the request. */
  public static Optional<Service> back(
      Service service, RegistryLogin sent, DecisionContext context) {
    UpdateStatus status = requestedRollback(context);
    return service
        .previousSpec()
        .map(
            previous ->
                with(
                    service.withPreviousSpec(service.spec()).withUpdateStatus(status),
                    previous,
                    swapped(
                        service,
                        new RegistryLogin(previous, RegistryLogin.forPrevious(service))
                            .renewedBy(sent)),
                    context))
        .map(back -> stillPinned(service, back))
        .map(back -> isRolling(back) ? back : UpdateStatuses.completed(back, context));
  }

  /**
   * The service with its previous spec because its update failed; there is none to go back to after
   * that. An autoscaled one gets the count from before the update. Empty without a previous spec.
   */
  public static Optional<Service> backBecause(
      String why, Optional<String> registryAuth, Service service, DecisionContext context) {
    return service
        .previousSpec()
        .map(
            previous ->
                with(
                    UpdateStatuses.moved(service, UpdateState.ROLLBACK_STARTED, why)
                        .withSpec(previous),
                    previous,
                    swapped(service, registryAuth),
                    context))
        .map(back -> stillPinned(service, withoutPrevious(back)));
  }

  /** The spec that a client's rollback would give it. */
  public static Optional<ServiceSpec> specAfterRollback(Service service) {
    return service
        .previousSpec()
        .map(
            previous -> withPolicies(service.withSpec(previous), service.spec().replicas()).spec());
  }

  static UpdateStatus requestedRollback(DecisionContext context) {
    return new UpdateStatus(
        UpdateState.ROLLBACK_STARTED,
        Optional.of(context.wallClock()),
        Optional.empty(),
        "manually requested rollback");
  }

  /**
   * The change that {@link #to} has made, as a rollback: if it fails, it does not return to the bad
   * spec.
   */
  public static Service asRollback(Service before, Service changed, DecisionContext context) {
    Service.Bookkeeping kept = changed.bookkeeping();
    return changed
        .withUpdateStatus(requestedRollback(context))
        .withBookkeeping(
            kept.withPolicy(kept.policy().map(policy -> policy.withHold(before.hold()))));
  }

  /** With nothing to go back to. */
  public static Service withoutPrevious(Service service) {
    return service
        .withoutPreviousSpec()
        .withBookkeeping(
            service
                .bookkeeping()
                .withPreviousSpecVersion(0)
                .withPreviousRegistryAuth(Optional.empty()));
  }

  /** Only a client that sends a spec without the label may part a task from its data. */
  public static Service stillPinned(Service before, Service back) {
    return before.policies().pinned()
        ? back.withPolicyState(
            kept ->
                kept.withPolicies(kept.policies().withPinned(true).withAutoscale(Optional.empty())))
        : back;
  }

  /** Of the service that goes back. With other credentials than it had, a spec is a new version. */
  private static Service.Bookkeeping swapped(Service service, Optional<String> registryAuth) {
    Service.Bookkeeping kept = service.bookkeeping();
    return new Service.Bookkeeping(
        registryAuth.equals(kept.previousRegistryAuth())
            ? kept.previousSpecVersion()
            : service.version().index(),
        kept.specVersion(),
        registryAuth,
        kept.registryAuth(),
        runOver(service),
        kept.policy());
  }

  /**
   * Why the service cannot have this spec, which it had once: secrets, configs or networks that it
   * used were removed since, or its port is another one's now.
   */
  public static Optional<Rejection> obstacle(ClusterState state, Service back) {
    return UsedPayloads.missing(state, back.spec())
        .or(() -> NetworkTargets.refusal(state, back.spec()))
        .or(() -> PublishedPorts.conflict(state, back.spec(), Optional.of(back)));
  }

  /** Whether tasks of the service are replaced in order; a change of a job runs it anew. */
  static boolean isRolling(Service service) {
    ServiceMode mode = service.spec().modeOrDefault();
    return mode instanceof ServiceMode.Replicated || mode instanceof ServiceMode.Global;
  }

  private static Optional<UpdateRun> runOver(Service service) {
    return isRolling(service)
        ? Optional.of(UpdateRun.over(service.version().index()))
        : Optional.empty();
  }

  private static Service with(
      Service service, ServiceSpec spec, Service.Bookkeeping bookkeeping, DecisionContext context) {
    return withPolicies(
        service
            .withSpec(spec)
            .withEndpoint(service.endpoint().changedTo(spec))
            .withUpdatedAt(context.wallClock())
            .withBookkeeping(bookkeeping),
        service.spec().replicas());
  }

  /** With the policies of the spec that has just been written, if it may have any. */
  public static Service withPolicies(Service service) {
    return withPolicies(service, service.spec().replicas());
  }

  /**
   * @param present the replicas before the write, which an autoscaled service keeps
   */
  private static Service withPolicies(Service service, long present) {
    if (service.bookkeeping().policy().isEmpty()) {
      return service;
    }
    Policies policies = Labels.policies(service.spec());
    ServiceSpec spec =
        policies
            .autoscale()
            .map(policy -> policy.written(service.spec(), present))
            .orElse(service.spec());
    boolean scalesAlike =
        spec.replicas() > 0 && policies.autoscale().equals(service.policies().autoscale());
    return service
        .withSpec(spec)
        .withPolicyState(
            kept ->
                kept.withPolicies(policies)
                    .withBeyondMax(kept.beyondMax() && scalesAlike)
                    .withWrittenOver(service.version().index())
                    .withCron(kept.cron().filter(any -> policies.cron().isPresent())));
  }
}

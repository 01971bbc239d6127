package dev.waggle.manager.core.rules.write;

import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.PayloadReferences;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Endpoint;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * One write of a service's spec. The caller validates the request, and the rules do the rest.
 *
 * @param before the service as this round has it so far
 * @param registryAuth the credentials for the image of {@code spec}
 */
public record SpecWrite(
    Cause cause,
    Draft draft,
    DecisionContext context,
    Service before,
    ServiceSpec spec,
    Optional<String> registryAuth) {
  /** Each rule switches over {@link Cause} without a default, so that it cannot forget one. */
  private interface Rule {
    Verdict<Service> apply(SpecWrite write, Service next);
  }

  private static final List<Rule> RULES =
      List.of(
          SpecRules::storedImage,
          PolicyRules::admission,
          change(StopRules::keepStopped),
          change(SpecRules::previousSpec),
          change(SpecRules::rollingUpdate),
          change(PolicyRules::policiesAndReplicas),
          change(SpecRules::specVersion),
          change(PolicyRules::keepRoundState),
          change(PolicyRules::keepPin),
          PolicyRules::oneServer,
          change(ReleaseRules::lastGood),
          change(ReleaseRules::scaling),
          SpecRules::rollbackConflicts,
          // These rules change tasks, so they must not refuse: only commands' changes are undone.
          change(PolicyRules::jobRun),
          change(StopRules::tasks),
          change(PolicyRules::startOrder));

  private static Rule change(BiFunction<SpecWrite, Service, Service> rule) {
    return (write, next) -> Verdict.accepted(rule.apply(write, next));
  }

  /** Applies the rules, and puts the service into the draft unless one refuses. */
  public Verdict<ServiceId> store() {
    Service initial = origin().withSpec(spec);
    Verdict<Service> verdict =
        Verdict.accepted(
            initial.withBookkeeping(initial.bookkeeping().withRegistryAuth(registryAuth)));
    for (Rule rule : RULES) {
      verdict = verdict.then(next -> rule.apply(this, next));
    }
    return verdict.then(next -> {
      draft.put(next);
      return Verdict.accepted(next.id());
    });
  }

  /** A write that keeps the service's credentials. */
  public static SpecWrite of(
      Cause cause, Draft draft, DecisionContext context, Service service, ServiceSpec spec) {
    return new SpecWrite(
        cause, draft, context, service, spec, service.bookkeeping().registryAuth());
  }

  /** A write of the previous spec, which the service must have. */
  public static SpecWrite ofPrevious(
      Cause cause, Draft draft, DecisionContext context, Service service, Optional<String> auth) {
    ServiceSpec previous = service.previousSpec().orElseThrow();
    ServiceSpec withNewSecrets = PayloadReferences.withNewestSecrets(draft.state(), previous);
    // A replaced password returns only if its update has not worked, or has changed nothing else.
    boolean keepsSecrets =
        cause == Cause.ROLLBACK
            && service.updateStatus().map(UpdateStatus::state).orElse(UpdateState.COMPLETED)
                == UpdateState.COMPLETED
            && !withNewSecrets.equals(service.spec());
    return new SpecWrite(
        cause, draft, context, service, keepsSecrets ? withNewSecrets : previous, auth);
  }

  /** A write that creates the service. */
  public static SpecWrite ofNew(
      Cause cause, Draft draft, DecisionContext context, ServiceSpec spec, Optional<String> auth) {
    Service service =
        new Service(
            new ServiceId(context.freshId()),
            Version.NONE,
            context.wallClock(),
            context.wallClock(),
            spec,
            Optional.empty(),
            Endpoint.EMPTY,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Service.Bookkeeping.NONE);
    return new SpecWrite(cause, draft, context, service, spec, auth);
  }

  /**
   * Returns the service that the write modifies. Partial changes start from the committed service,
   * so that several in one round form one update. As separate updates they would share a spec
   * version, and a rollback would undo only the last. A stop is left out, so that no rollback
   * returns to it.
   */
  Service origin() {
    Service origin =
        switch (cause) {
          case ADJUST, REPLACE_SECRET -> draft.base().services().get(before.id()).orElse(before);
          case CREATE, UPDATE, AUTOSCALE, STOP_OR_START, ROLLBACK, AUTO_ROLLBACK, STACK_ROLLBACK ->
              before;
        };
    return Stopped.is(origin.spec()) ? TaskFactory.started(origin) : origin;
  }

  /** Whether this round creates the service. */
  boolean isNew() {
    return !draft.base().services().contains(before.id());
  }

  /**
   * Refuses a partial change after a rollback in the same round: the committed spec would become
   * the previous one again.
   */
  public static Optional<Rejection> justRolledBack(Draft draft, Service service) {
    Service committed = draft.base().services().get(service.id()).orElse(service);
    // Other writes clear the status, but a cron job's always shows its schedule.
    boolean isRollback =
        service.cron().isPresent()
            ? committed.previousSpec().equals(Optional.of(service.spec()))
            : service.updateStatus().isPresent();
    String why = " has just been rolled back: change it in a later request";
    return isRollback && !committed.spec().equals(service.spec())
        ? Optional.of(Rejection.conflict("service " + service.name() + why))
        : Optional.empty();
  }

  /** Clears the service's ports and dependencies in a deploy. The caller must restore them. */
  public static void suspendClaims(Draft draft, Service service) {
    Service stripped =
        service
            .withEndpoint(Endpoint.EMPTY)
            .withSpec(service.spec().withEndpointSpec(Optional.empty()));
    Policies policies = service.policies().withDependsOn(List.of());
    draft.put(
        stripped.policies().isEmpty()
            ? stripped
            : stripped.withPolicyState(policy -> policy.withPolicies(policies)));
  }

  @Override
  public String toString() {
    return "SpecWrite[" + cause + " " + before.name() + "]"; // without the credentials
  }
}

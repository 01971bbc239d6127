package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.deciders.update.RegistryLogin;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.manager.core.state.lookup.PublishedPorts;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Optional;

/** Decides Docker's update request for a service. The checks are in Docker's order. */
record UpdateDecision(
    Draft draft, DecisionContext context, Service service, ServiceUpdate request) {

  /** A deploy has checked the versions itself, and may have amended the service since. */
  Verdict<ServiceId> update(Cause cause, boolean isOfDeploy) {
    ServiceSpec sent = request.spec();
    Optional<Rejection> refusal =
        NetworkTargets.refusal(draft.state(), sent)
            .or(() -> UsedPayloads.missing(draft.state(), sent))
            .or(this::otherModeOrName)
            .or(() ->
                SpecFaults.newLabelFault(Labels.faults(sent), () -> Labels.faults(service.spec())))
            .or(this::noPreviousCredentials)
            .or(() -> PublishedPorts.conflict(draft.state(), sent, Optional.of(service)))
            .or(() -> isOfDeploy ? Optional.empty() : staleVersion());
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    ServiceSpec spec = NetworkTargets.resolved(draft.state(), sent);
    Optional<String> auth = request.registryAuth().or(() -> request.authFrom().of(service, spec));
    return new SpecWrite(cause, draft, context, service, spec, auth).store();
  }

  Verdict<ServiceId> rollback() {
    Optional<Rejection> refusal =
        UsedPayloads.missing(draft.state(), request.spec()).or(this::otherModeOrName);
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    if (service.previousSpec().isEmpty()) {
      return Verdict.refused(
          Rejection.failedPrecondition(
              "service " + service.id() + " does not have a previous spec"));
    }
    RegistryLogin sent = new RegistryLogin(request.spec(), request.registryAuth());
    // The version error comes last. Writing before it is safe: a refusal discards the draft.
    Optional<Rejection> stale = staleVersion();
    return SpecWrite.ofPrevious(
            Cause.ROLLBACK, draft, context, service, sent.forRollbackOf(service))
        .store()
        .then(id -> Verdict.of(id, stale));
  }

  private Optional<Rejection> otherModeOrName() {
    ServiceSpec sent = request.spec();
    if (!service.spec().modeOrDefault().apiName().equals(sent.modeOrDefault().apiName())) {
      return unsupported("service mode change is not allowed");
    }
    return service.name().equals(sent.nameOrEmpty())
        ? Optional.empty()
        : unsupported("renaming services is not supported");
  }

  private static Optional<Rejection> unsupported(String description) {
    return Optional.of(new Rejection.ByStore(Rejection.StoreCode.UNIMPLEMENTED, description));
  }

  private Optional<Rejection> noPreviousCredentials() {
    boolean needed =
        request.authFrom() == ServiceUpdate.AuthFrom.PREVIOUS_SPEC
            && request.registryAuth().isEmpty();
    return needed && service.previousSpec().isEmpty()
        ? Optional.of(Rejection.system("service does not have a previous spec"))
        : Optional.empty();
  }

  private Optional<Rejection> staleVersion() {
    return draft.isCurrent(service, request.version())
        ? Optional.empty()
        : Optional.of(Rejection.outOfSequence());
  }
}

package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.commands.service.ServiceUpdate.AuthFrom;
import dev.waggle.manager.core.deciders.policy.PolicyAdmission;
import dev.waggle.manager.core.deciders.update.SpecChange;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.manager.core.state.lookup.PublishedPorts;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Optional;

/** Decides a change of a service: existence, mode, name, version. */
record UpdateDecision(String reference, ServiceUpdate update) implements Command<ServiceId> {

  @Override
  public Verdict<ServiceId> decide(Draft draft, DecisionContext context) {
    return References.service(draft.state(), reference)
        .then(service -> change(draft, service, context));
  }

  private Verdict<ServiceId> change(Draft draft, Service service, DecisionContext context) {
    UpdateChecks checks = new UpdateChecks(service, update);
    Optional<Rejection> refusal =
        UpdateChecks.first(
            List.of(
                () -> NetworkTargets.refusal(draft.state(), update.spec()),
                () -> UsedPayloads.missing(draft.state(), update.spec()),
                checks::mode,
                checks::name,
                () ->
                    SpecFaults.newLabel(
                        Labels.faults(update.spec()), () -> Labels.faults(service.spec())),
                () -> previousCredentials(service),
                () -> PublishedPorts.conflict(draft.state(), update.spec(), Optional.of(service)),
                () -> checks.version(draft)));
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    ServiceSpec spec = NetworkTargets.resolved(draft.state(), update.spec());
    Optional<String> auth = update.registryAuth().or(() -> update.authFrom().of(service, spec));
    return PolicyAdmission.admit(draft, context, service, spec)
        .then(
            admitted ->
                ClientWrite.FORWARD.store(
                    draft, SpecChange.to(admitted, spec, auth, context), context));
  }

  private Optional<Rejection> previousCredentials(Service service) {
    boolean there =
        update.authFrom() != AuthFrom.PREVIOUS_SPEC
            || update.registryAuth().isPresent()
            || service.previousSpec().isPresent();
    return UpdateChecks.refuseUnless(
        there,
        new Rejection.ByEngine(
            Rejection.EngineKind.SYSTEM, "service does not have a previous spec"));
  }
}

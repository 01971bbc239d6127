package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.deciders.policy.PolicyAdmission;
import dev.waggle.manager.core.deciders.update.RegistryLogin;
import dev.waggle.manager.core.deciders.update.SpecChange;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import java.util.List;
import java.util.Optional;

/** Decides a client's request to go back to the previous spec. */
record RollbackDecision(String reference, ServiceUpdate update) implements Command<ServiceId> {

  @Override
  public Verdict<ServiceId> decide(Draft draft, DecisionContext context) {
    return References.service(draft.state(), reference)
        .then(service -> goBack(draft, service, context));
  }

  private Verdict<ServiceId> goBack(Draft draft, Service service, DecisionContext context) {
    UpdateChecks checks = new UpdateChecks(service, update);
    RegistryLogin sent = new RegistryLogin(update.spec(), update.registryAuth());
    Optional<Service> changed = SpecChange.back(service, sent, context);
    Optional<Rejection> refusal =
        UpdateChecks.first(
            List.of(
                () -> UsedPayloads.missing(draft.state(), update.spec()),
                checks::mode,
                checks::name,
                () -> UpdateChecks.refuseUnless(changed.isPresent(), noPreviousSpec(service)),
                () -> changed.flatMap(back -> SpecChange.obstacle(draft.state(), back)),
                () ->
                    changed.flatMap(
                        back ->
                            PolicyAdmission.conflict(
                                draft.state(), service, back.spec(), back.policies())),
                () -> checks.version(draft)));
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    return ClientWrite.ROLLBACK.store(draft, changed.orElseThrow(), context);
  }

  private static Rejection noPreviousSpec(Service service) {
    return Rejection.failedPrecondition(
        "service " + service.id() + " does not have a previous spec");
  }
}

package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.deciders.policy.PolicyAdmission;
import dev.waggle.manager.core.deciders.update.SpecChange;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.StoreCode;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.SpecFaults;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.manager.core.state.lookup.PublishedPorts;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.manager.core.state.lookup.UsedPayloads;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Endpoint;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Optional;

/**
 * API commands on services. The spec is validated on the caller's thread, when the command is
 * built. Names, versions and references are checked on the leader, when it runs.
 */
public final class ServiceCommands {
  private ServiceCommands() {}

  /**
   * Creates a service; its tasks follow in the same round.
   *
   * @param registryAuth credentials for pulling, as the client sent them
   * @throws RejectedException when the spec is faulty
   */
  public static Command<ServiceId> create(ServiceSpec sent, Optional<String> registryAuth) {
    ServiceSpec spec = SpecCheck.accepted(sent, true);
    return Command.of(
        ServiceId::new, (draft, context) -> create(spec, registryAuth, draft, context));
  }

  /**
   * Changes a service. Tasks that are not what the new spec asks for are replaced after that, in
   * the order and at the pace that its update config says.
   *
   * @param reference id, name or beginning of the id
   * @throws RejectedException when the spec is faulty
   */
  public static Command<ServiceId> update(String reference, ServiceUpdate update) {
    return Command.of(ServiceId::new, new UpdateDecision(reference, accepted(update)));
  }

  /**
   * Rolls back to the previous spec, at the pace of its rollback config. The sent spec is validated
   * as for an update, but only identifies the image that the sent credentials belong to.
   *
   * @param reference id, name or beginning of the id
   * @throws RejectedException when the spec is faulty
   */
  public static Command<ServiceId> rollback(String reference, ServiceUpdate update) {
    return Command.of(ServiceId::new, new RollbackDecision(reference, accepted(update)));
  }

  private static ServiceUpdate accepted(ServiceUpdate update) {
    ServiceSpec spec = SpecCheck.accepted(update.spec(), false);
    return new ServiceUpdate(update.version(), spec, update.registryAuth(), update.authFrom());
  }

  /** Removes a service at once; its tasks are stopped after that. */
  public static Command<ServiceId> remove(String reference) {
    return Command.of(
        ServiceId::new,
        (draft, context) ->
            References.service(draft.state(), reference)
                .then(
                    service -> {
                      draft.remove(service);
                      return Verdict.accepted(service.id());
                    }));
  }

  private static Verdict<ServiceId> create(
      ServiceSpec sent, Optional<String> registryAuth, Draft draft, DecisionContext context) {
    ServiceSpec spec = NetworkTargets.resolved(draft.state(), sent);
    ServiceSpec named =
        spec.nameOrEmpty().isEmpty()
            ? spec.withName(GeneratedNames.unusedIn(draft.state(), context.freshId()))
            : spec;
    Optional<Rejection> refusal =
        SpecFaults.newLabel(Labels.faults(named), List::of)
            .or(() -> NetworkTargets.refusal(draft.state(), named))
            .or(() -> PublishedPorts.conflict(draft.state(), named, Optional.empty()))
            .or(() -> UsedPayloads.missing(draft.state(), named))
            .or(() -> nameTaken(draft, named.nameOrEmpty()));
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    return PolicyAdmission.admit(draft, context, service(named, registryAuth, context), named)
        .then(
            service -> ClientWrite.FORWARD.store(draft, SpecChange.withPolicies(service), context));
  }

  private static Optional<Rejection> nameTaken(Draft draft, String name) {
    return draft
        .state()
        .serviceNamed(name)
        .map(
            other ->
                new Rejection.ByStore(
                    StoreCode.ALREADY_EXISTS,
                    "name conflicts with an existing object: service " + name + " already exists"));
  }

  private static Service service(
      ServiceSpec spec, Optional<String> registryAuth, DecisionContext context) {
    return new Service(
        new ServiceId(context.freshId()),
        Version.NONE,
        context.wallClock(),
        context.wallClock(),
        spec,
        Optional.empty(),
        Endpoint.asAskedBy(spec),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Service.Bookkeeping.NONE.withRegistryAuth(registryAuth));
  }
}

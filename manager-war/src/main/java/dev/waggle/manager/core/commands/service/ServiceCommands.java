package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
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
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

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
    ServiceSpec spec = SpecCheck.validate(sent, true);
    return Command.of(
        ServiceId::new,
        (draft, context) -> create(Cause.CREATE, spec, registryAuth, draft, context));
  }

  /**
   * Changes a service. Tasks that are not what the new spec asks for are replaced after that, in
   * the order and at the pace that its update config says.
   *
   * @param reference id, name or beginning of the id
   * @throws RejectedException when the spec is faulty
   */
  public static Command<ServiceId> update(String reference, ServiceUpdate update) {
    return command(
        reference,
        update,
        decision ->
            decision
                .update(Cause.UPDATE, false)
                .then(_ ->
                    DeferredJobs.resume(decision.draft(), decision.context(), decision.service())));
  }

  /**
   * Rolls back to the previous spec, at the pace of its rollback config. The sent spec is validated
   * as for an update, but only identifies the image that the sent credentials belong to.
   *
   * @param reference id, name or beginning of the id
   * @throws RejectedException when the spec is faulty
   */
  public static Command<ServiceId> rollback(String reference, ServiceUpdate update) {
    return command(reference, update, UpdateDecision::rollback);
  }

  static Command<ServiceId> command(
      String reference, ServiceUpdate sent, Function<UpdateDecision, Verdict<ServiceId>> decide) {
    ServiceSpec spec = SpecCheck.validate(sent.spec(), false);
    ServiceUpdate update =
        new ServiceUpdate(sent.version(), spec, sent.registryAuth(), sent.authFrom());
    return Command.of(
        ServiceId::new,
        (draft, context) ->
            References.service(draft.state(), reference)
                .then(found -> decide.apply(new UpdateDecision(draft, context, found, update))));
  }

  /** Removes a service at once; its tasks are stopped after that. */
  public static Command<ServiceId> remove(String reference) {
    return Command.of(
        ServiceId::new,
        (draft, _) ->
            References.service(draft.state(), reference)
                .then(service -> {
                  draft.remove(service);
                  return Verdict.accepted(service.id());
                }));
  }

  static Verdict<ServiceId> create(
      Cause cause, ServiceSpec sent, Optional<String> auth, Draft draft, DecisionContext context) {
    ServiceSpec spec = NetworkTargets.resolved(draft.state(), sent);
    ServiceSpec named =
        spec.nameOrEmpty().isEmpty()
            ? spec.withName(GeneratedNames.unusedIn(draft.state(), context.freshId()))
            : spec;
    Optional<Rejection> refusal =
        SpecFaults.newLabelFault(Labels.faults(named), List::of)
            .or(() -> NetworkTargets.refusal(draft.state(), named))
            .or(() -> PublishedPorts.conflict(draft.state(), named, Optional.empty()))
            .or(() -> UsedPayloads.missing(draft.state(), named))
            .or(() -> nameTaken(draft, named.nameOrEmpty()));
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    return SpecWrite.ofNew(cause, draft, context, named, auth).store();
  }

  private static Optional<Rejection> nameTaken(Draft draft, String name) {
    if (draft.state().serviceNamed(name).isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Rejection.ByStore(
            StoreCode.ALREADY_EXISTS,
            "name conflicts with an existing object: service " + name + " already exists"));
  }
}

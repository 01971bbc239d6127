package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.deciders.update.RegistryLogin;
import dev.waggle.manager.core.deciders.update.UpdateRetry;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.Holds;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Hold;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Optional;

/** Writes one service of a stack's deploy or rollback. The spec's references must be resolved. */
public final class StackService {
  private StackService() {}

  /** Creates or updates the service. Without a login it keeps its own for the image's registry. */
  public static Verdict<ServiceId> write(
      Draft draft,
      ServiceSpec spec,
      Optional<String> login,
      boolean rollback,
      DecisionContext context) {
    Service old = draft.state().serviceNamed(spec.nameOrEmpty()).orElse(null);
    if (old == null) {
      Cause cause = rollback ? Cause.STACK_ROLLBACK : Cause.CREATE;
      Optional<String> auth = rollback ? login.or(() -> siblingsLogin(draft.base(), spec)) : login;
      return ServiceCommands.create(cause, SpecCheck.validate(spec, true), auth, draft, context);
    }
    Cause cause = rollback ? Cause.STACK_ROLLBACK : Cause.UPDATE;
    ServiceUpdate update =
        new ServiceUpdate(old.version().index(), spec, login, ServiceUpdate.AuthFrom.SAME_REGISTRY);
    return ServiceCommands.command(old.key(), update, decision -> decision.update(cause, true))
        .decide(draft, context);
  }

  /**
   * Gives an unchanged service a new login. That is no update: no task restarts, no job runs, and
   * the previous spec stays.
   */
  public static Service renewLogin(Draft draft, Service service, Optional<String> login) {
    if (login.equals(service.bookkeeping().registryAuth())) {
      return service;
    }
    Service renewed = service.withBookkeeping(service.bookkeeping().withRegistryAuth(login));
    draft.put(renewed);
    draft
        .state()
        .retainedSpecs()
        .get(RetainedSpec.key(service.id(), service.bookkeeping().specVersion()))
        .ifPresent(retained -> draft.put(retained.withRegistryAuth(login)));
    return renewed;
  }

  /** A removed service has lost its credentials, so it takes those of another in its stack. */
  private static Optional<String> siblingsLogin(ClusterState state, ServiceSpec spec) {
    return state.servicesOfStack(spec.labelsOrEmpty().getOrDefault(Labels.STACK, "")).stream()
        .flatMap(sibling -> RegistryLogin.forRegistryOf(sibling, spec).stream())
        .findFirst();
  }

  /** Retries a failed service. If it waits for dependencies, their past failures are ignored. */
  public static void retry(Draft draft, Service service, DecisionContext context) {
    if (service.hold().isPresent()) {
      Hold hold =
          service
              .hold()
              .get()
              .withSince(context.wallClock())
              .withWrittenAtMillis(context.clusterMillis());
      draft.put(Holds.withHold(service.withoutUpdateStatus(), hold));
    } else {
      UpdateRetry.begin(draft, service, context);
    }
  }
}

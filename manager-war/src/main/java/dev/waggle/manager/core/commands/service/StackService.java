package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.deciders.update.RegistryLogin;
import dev.waggle.manager.core.deciders.update.UpdateRetry;
import dev.waggle.manager.core.deciders.write.Cause;
import dev.waggle.manager.core.deciders.write.Holds;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Hold;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Optional;

/** Writes one service of a stack's deploy or rollback. The spec's references must be resolved. */
public final class StackService {
  private StackService() {}

  /** Creates or updates the service, with its stored credentials for the image's registry. */
  public static Verdict<ServiceId> write(
      Draft draft, ServiceSpec spec, boolean rollback, DecisionContext context) {
    Service old = draft.state().serviceNamed(spec.nameOrEmpty()).orElse(null);
    if (old == null) {
      Cause cause = rollback ? Cause.STACK_ROLLBACK : Cause.CREATE;
      Optional<String> auth = rollback ? siblingsLogin(draft.base(), spec) : Optional.empty();
      return ServiceCommands.create(cause, SpecCheck.validate(spec, true), auth, draft, context);
    }
    Cause cause = rollback ? Cause.STACK_ROLLBACK : Cause.UPDATE;
    ServiceUpdate update =
        new ServiceUpdate(
            old.version().index(), spec, Optional.empty(), ServiceUpdate.AuthFrom.SAME_REGISTRY);
    return ServiceCommands.command(old.key(), update, decision -> decision.update(cause))
        .decide(draft, context);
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
      Hold hold = service.hold().get().withWrittenAtMillis(context.clusterMillis());
      draft.put(Holds.withHold(service.withoutUpdateStatus(), hold));
    } else {
      UpdateRetry.begin(draft, service, context);
    }
  }
}

package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.rules.write.Cause;
import dev.waggle.manager.core.rules.write.SpecWrite;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Turns a person's scale to 0 into a stop, so that deploys and starts need no second rule. The stop
 * keeps the count, which a later revision would lose.
 */
record ScaledToZero(Draft draft, DecisionContext context, Stack stack) {
  /** Spares the services for which a person asks. Returns the stack as it is afterwards. */
  Stack stopFor(DesiredStack wanted, StackCommand.Options options) {
    boolean undoesDrift =
        options.failed().isEmpty()
            && wanted.target().filter(one -> one.number() == stack.newestNumber()).isPresent();
    return stopAllBut(
        options.startsStopped() || undoesDrift
            ? wanted.services().stream().map(ServiceSpec::nameOrEmpty).collect(Collectors.toSet())
            : Set.of());
  }

  Stack stopAllBut(Set<String> spared) {
    for (Service service : stack.services()) {
      long count = countBefore(service);
      if (count > 0 && !spared.contains(service.name())) {
        ServiceSpec old = service.spec();
        ServiceSpec scaled = Stopped.start(old).withReplicas(count);
        // Neither cause is a release, and no task is made between the two.
        write(Cause.AUTOSCALE, service, scaled);
        write(
            Cause.STOP_OR_START,
            service,
            Stopped.isByReset(old)
                ? Stopped.stopForReset(scaled, Stopped.resetData(old))
                : Stopped.stop(scaled));
      }
    }
    return new Stack(draft.state(), stack.name());
  }

  private void write(Cause cause, Service service, ServiceSpec spec) {
    Service now = draft.state().services().get(service.id()).orElseThrow();
    SpecWrite.of(cause, draft, context, now, spec).store().orThrow();
  }

  /** 0 unless a person has scaled it to 0. A stack that Docker has deployed has no revision. */
  private long countBefore(Service service) {
    if (!service.spec().isReplicated()
        || Stopped.replicas(service.spec()) > 0
        || UpdateFailure.wasRolledBack(service)) {
      return 0;
    }
    return stack
        .newest()
        .flatMap(newest -> newest.specOf(service.name()))
        .or(service::previousSpec)
        .filter(ServiceSpec::isReplicated)
        .map(ServiceSpec::replicas)
        .orElse(0L);
  }
}

package dev.waggle.manager.core.commands.service;

import dev.waggle.manager.core.deciders.policy.CronRuns;
import dev.waggle.manager.core.deciders.policy.Holds;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import java.util.Optional;

/** Stores a service as a client has written it, with what follows: a job's run, and a hold. */
enum ClientWrite {
  FORWARD,
  ROLLBACK;

  Verdict<ServiceId> store(Draft draft, Service written, DecisionContext context) {
    Optional<Service> before = draft.state().services().get(written.id());
    Service run = withRun(draft.state(), before, written, context);
    draft.put(Holds.written(draft, before, run, this == ROLLBACK, context));
    draft.markWritten(written.id());
    return Verdict.accepted(written.id());
  }

  /** A job without a schedule runs with each write, whatever was changed. */
  private Service withRun(
      ClusterState state, Optional<Service> before, Service service, DecisionContext context) {
    if (service.policies().cron().isEmpty()) {
      return service.spec().isJob() ? service.inNextRun(context.wallClock()) : service;
    }
    // Clients that know nothing of the counter send 0.
    boolean forced =
        this == FORWARD
            && force(service) != 0
            && before.filter(old -> force(old) != force(service)).isPresent();
    return CronRuns.written(state, before, service, forced, context);
  }

  private static long force(Service service) {
    return service.spec().taskTemplateOrEmpty().forceUpdateOrZero();
  }
}

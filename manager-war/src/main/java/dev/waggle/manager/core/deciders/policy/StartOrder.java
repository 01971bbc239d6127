package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.deciders.update.AutoRollback;
import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.rules.write.CronRuns;
import dev.waggle.manager.core.rules.write.Holds;
import dev.waggle.manager.core.rules.write.Statuses;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Hold;
import dev.waggle.model.object.service.UpdateState;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.service.FailureAction;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Lets a deferred (held) spec or job run start once the service's dependencies are ready. Until
 * then, reports the wait in the service's update status.
 */
public final class StartOrder implements Decider {
  private final Predicate<NodeId> takesTasks;
  private final DeployWindows deploys = new DeployWindows();
  private long nextMillis = Long.MAX_VALUE;

  public StartOrder(Predicate<NodeId> takesTasks) {
    this.takesTasks = takesTasks;
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    nextMillis = Long.MAX_VALUE;
    if (!draft.state().servicesWithPolicies().isEmpty()) {
      draft.byPolicy(
          Label.DEPENDS_ON,
          () -> {
            deploys.observe(draft, context.clusterMillis());

            Dependencies dependencies =
                new Dependencies(draft.state(), takesTasks, context.clusterMillis());
            for (Service service : draft.state().servicesWithPolicies()) {
              service
                  .hold()
                  .map(hold ->
                      Holds.withHold(
                          service,
                          hold.withUnwritten(notYetDeployed(draft, context, service, hold))))
                  .ifPresent(held -> advance(draft, context, held, dependencies));
            }
          });
    }
  }

  @Override
  public long nextMillis() {
    return nextMillis;
  }

  private List<String> notYetDeployed(
      Draft draft, DecisionContext context, Service service, Hold hold) {
    long end = deploys.endMillis(service, hold);
    List<String> awaited = context.clusterMillis() < end ? hold.unwritten() : List.of();
    List<String> remaining =
        awaited.stream()
            .filter(name ->
                draft
                    .state()
                    .serviceNamed(name)
                    .map(Service::id)
                    .filter(draft.writtenServices()::contains)
                    .isEmpty())
            .toList();
    nextMillis = remaining.isEmpty() ? nextMillis : Math.min(nextMillis, end);
    return remaining;
  }

  private static void advance(
      Draft draft, DecisionContext context, Service service, Dependencies dependencies) {
    Holds.dropOutdated(draft, context, service);
    Optional<Dependencies.Unready> unready = dependencies.blockerOfHold(service);
    if (service.cron().isPresent() && !CronRuns.isAwaited(service)) {
      draft.put(
          unready.isEmpty()
              ? Holds.release(service)
              : service); // a cron job's status keeps showing its schedule
    } else if (unready.isEmpty()) {
      draft.put(Holds.release(service).withoutUpdateStatus());
    } else if (unready.get().failed()) {
      fail(draft, context, service, unready.get().text());
    } else if (service.bookkeeping().updateRun().isPresent()) {
      draft.put(Statuses.withStatus(service, UpdateState.UPDATING, unready.get().text(), context));
    } else {
      draft.put(service.withoutUpdateStatus());
    }
  }

  private static void fail(Draft draft, DecisionContext context, Service service, String why) {
    if (service.previousSpecServes()
        && service.spec().updateOrDefault().failureActionOrDefault() == FailureAction.ROLLBACK) {
      String message = UpdateFailure.rolledBackFor(why);
      Service failing =
          Statuses.withStatus(service, UpdateState.ROLLBACK_STARTED, message, context);
      Optional<String> refusal = AutoRollback.attempt(draft, context, failing, Optional.empty());
      if (refusal.isEmpty()) {
        return;
      }
      why += refusal.get();
    }
    draft.put(Statuses.withStatus(service, UpdateState.PAUSED, why, context));
  }
}

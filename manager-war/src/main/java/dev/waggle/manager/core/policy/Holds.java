package dev.waggle.manager.core.policy;

import dev.waggle.manager.core.decision.DecisionContext;
import dev.waggle.manager.core.orchestrator.TaskDirt;
import dev.waggle.manager.core.orchestrator.TaskFactory;
import dev.waggle.manager.core.slot.DesiredState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Hold;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Which writes of clients wait for a service's dependencies. {@link StartOrder} lets them go. */
public final class Holds {
  /** {@code stack deploy} writes its services in a random order, and does not say when it ends. */
  private static final long QUIET_MILLIS = 10_000;

  private Holds() {}

  /**
   * The service as a client has written it: held, if it has a new spec or run.
   *
   * @param rollback a return to what has served is not held
   */
  public static Service written(
      Draft draft,
      Optional<Service> before,
      Service after,
      boolean rollback,
      DecisionContext context) {
    if (after.policies().dependsOn().isEmpty() && after.hold().isEmpty()) {
      return after;
    }
    if (after.cron().isPresent()) {
      return after; // no deploy begins its runs
    }
    if (before.isEmpty()
        || after.spec().isJob()
        || after.hold().filter(hold -> !hold.previousServes()).isPresent()) {
      return held(draft, after, false, context);
    }
    if (rollback || TaskDirt.isSameButForPlacement(TaskFactory.inForce(before.get()), after)) {
      return released(after);
    }
    boolean serves =
        after.hold().isPresent()
            || draft.state().tasksOf(after.id()).stream().anyMatch(DesiredState::isWanted);
    return held(draft, after, serves, context);
  }

  private static Service held(
      Draft draft, Service service, boolean previousServes, DecisionContext context) {
    List<String> unwritten =
        service.policies().dependsOn().stream()
            .filter(
                name ->
                    draft
                        .state()
                        .serviceNamed(name)
                        .filter(other -> isSameStack(service, other) && !draft.changes(other))
                        .isPresent())
            .toList();
    Instant since = service.hold().map(Hold::since).orElse(context.wallClock());
    return with(
        service,
        new Hold(previousServes, since, unwritten, context.clusterMillis() + QUIET_MILLIS));
  }

  /** Tells the held services of its stack that the deploy goes on, and has reached this one. */
  public static void noteWrite(Draft draft, Service written, DecisionContext context) {
    for (Service other : draft.state().servicesWithPolicies()) {
      other
          .hold()
          .filter(hold -> !hold.unwritten().isEmpty() && isSameStack(other, written))
          .map(
              hold ->
                  hold.withQuietAtMillis(context.clusterMillis() + QUIET_MILLIS)
                      .withUnwritten(
                          hold.unwritten().stream()
                              .filter(name -> !name.equalsIgnoreCase(written.name()))
                              .toList()))
          .ifPresent(hold -> draft.byPolicy(Label.DEPENDS_ON, () -> draft.put(with(other, hold))));
    }
  }

  private static boolean isSameStack(Service one, Service other) {
    String stack = one.spec().labelsOrEmpty().get(Labels.STACK);
    return stack != null && stack.equals(other.spec().labelsOrEmpty().get(Labels.STACK));
  }

  /** A run of a job with a schedule has begun. */
  static Service ofRun(Service job, DecisionContext context) {
    return job.policies().dependsOn().isEmpty()
        ? released(job)
        : with(job, new Hold(false, context.wallClock(), List.of(), 0));
  }

  static Service with(Service service, Hold hold) {
    return service.withPolicyState(kept -> kept.withHold(Optional.of(hold)));
  }

  static Service released(Service service) {
    return service.withPolicyState(kept -> kept.withHold(Optional.empty()));
  }
}

package dev.waggle.manager.core.reading.policy;

import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.policy.MoveEligibility;
import dev.waggle.manager.core.deciders.policy.RunningMove;
import dev.waggle.manager.core.deciders.schedule.Balance;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What the rebalancer does, or would do if it were switched on.
 *
 * @param enabled the setting {@code Rebalance}
 * @param next the next move of each service
 * @param moreServices the number of services omitted from the report
 */
public record RebalanceReport(
    boolean enabled,
    List<ListedMove> underWay,
    List<ListedMove> next,
    List<Staying> staying,
    int moreServices) {
  private static final int MAX_SERVICES = 1_000;

  /**
   * @param asked whether a label, the setting or a drain enables the move
   */
  public record ListedMove(String service, long slot, String from, String to, boolean asked) {}

  /** Why no task of a service moves. */
  public record Staying(String service, String why) {}

  public static RebalanceReport of(ClusterState state, Predicate<NodeId> takesTasks) {
    return of(
        state,
        takesTasks,
        state.services().stream()
            .filter(service -> service.spec().isReplicated())
            .sorted(Comparator.comparing(Service::name))
            .toList());
  }

  static RebalanceReport of(
      ClusterState state, Predicate<NodeId> takesTasks, List<Service> services) {
    Balance balance = new Balance(state, takesTasks);
    List<ListedMove> next = new ArrayList<>();
    List<Staying> staying = new ArrayList<>();
    int listed = Math.min(services.size(), MAX_SERVICES);
    for (Service service : services.subList(0, listed)) {
      MoveEligibility eligibility = new MoveEligibility(state, service);
      RetainedSpec spec = TaskFactory.retainedSpec(service);
      Set<NodeId> avoided = eligibility.avoidedNodes(state.clusterMillis());
      Optional<String> why = eligibility.whyForbidden().or(eligibility::whyBusy);
      Optional<Balance.Move> better =
          why.isPresent()
              ? Optional.empty()
              : balance.of(spec, _ -> true, node -> !avoided.contains(node));
      better.ifPresentOrElse(
          move ->
              next.add(
                  listed(
                      state,
                      service,
                      move.task(),
                      Optional.of(move.target().id()),
                      eligibility.isEnabled())),
          () ->
              staying.add(
                  new Staying(
                      service.name(), why.orElseGet(() -> whyNoTarget(balance, spec, avoided)))));
    }
    List<ListedMove> underWay =
        RunningMove.all(state).stream()
            .limit(MAX_SERVICES)
            .map(move -> listed(state, move.service(), move.old(), move.next().nodeId(), true))
            .toList();
    return new RebalanceReport(
        MoveEligibility.isOnForSwarm(state), underWay, next, staying, services.size() - listed);
  }

  private static String whyNoTarget(Balance balance, RetainedSpec spec, Set<NodeId> avoided) {
    Optional<Balance.Move> move =
        avoided.isEmpty() ? Optional.empty() : balance.of(spec, _ -> true, avoided::contains);
    return move.isEmpty()
        ? "no move would spread it better"
        : move.get().target().displayName()
            + " gets none of its tasks for 30 minutes after a failure there";
  }

  private static ListedMove listed(
      ClusterState state, Service service, Task old, Optional<NodeId> target, boolean asked) {
    return new ListedMove(
        service.name(),
        old.slot(),
        RunningMove.nodeName(state, old.nodeId()),
        RunningMove.nodeName(state, target),
        asked);
  }
}

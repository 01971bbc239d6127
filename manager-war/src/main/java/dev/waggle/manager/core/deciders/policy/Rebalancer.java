package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.deciders.orchestrator.TaskFactory;
import dev.waggle.manager.core.deciders.schedule.Balance;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.Availability;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts task moves that spread services more evenly, within rate limits. Only the nodes' uptimes
 * and the unchecked services are kept in memory, so a leader change merely delays moves.
 */
public final class Rebalancer implements Decider {
  /** How long a target node must be ready and active, and a task must run, before a move. */
  public static final long STEADY_MILLIS = 60_000;

  public static final int MAX_MOVES = 4;

  private static final long PERIOD_MILLIS = 10_000;

  /** Limit on services times nodes in one check, so that the leader's thread does not stall. */
  static final int MAX_PAIRS = 50_000;

  private final Predicate<NodeId> takesTasks;
  private final Map<NodeId, Long> availableSince = new HashMap<>();
  private final Set<ServiceId> unchecked = new LinkedHashSet<>();
  private long checkedIndex = -1;
  private long dueMillis;
  private long activeUntilMillis;
  private boolean changed;

  public Rebalancer(Predicate<NodeId> takesTasks) {
    this.takesTasks = takesTasks;
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    long now = context.clusterMillis();
    boolean enabled =
        MoveEligibility.isOnForSwarm(state) || enabledServices(state).findAny().isPresent();
    if (!enabled || draft.isFullCheck()) {
      availableSince.clear();
      unchecked.clear();
      changed = false;
    }
    if (enabled) {
      activeUntilMillis = state.movingTasks().isEmpty() ? activeUntilMillis : now + STEADY_MILLIS;
      changed |= observe(state, now) || state.appliedIndex() != checkedIndex;
      if (nextMillis() <= now) {
        check(draft, context);
      }
    }
  }

  @Override
  public long nextMillis() {
    return changed || !unchecked.isEmpty() ? dueMillis : Long.MAX_VALUE;
  }

  private static Stream<Service> enabledServices(ClusterState state) {
    return (MoveEligibility.isOnForSwarm(state) ? state.services() : state.servicesWithPolicies())
        .stream()
            .filter(service ->
                service.spec().isReplicated() && new MoveEligibility(state, service).isEnabled());
  }

  /** Tracks since when each node is available. Returns whether a node became available. */
  private boolean observe(ClusterState state, long nowMillis) {
    Set<NodeId> available =
        state.nodes().stream()
            .filter(node ->
                node.spec().availabilityOrDefault() == Availability.ACTIVE
                    && node.status().state() == NodeState.READY)
            .map(Node::id)
            .filter(takesTasks)
            .collect(Collectors.toSet());
    availableSince.keySet().retainAll(available);
    boolean grown = available.size() > availableSince.size();
    available.forEach(node -> availableSince.putIfAbsent(node, nowMillis));
    return grown;
  }

  private void check(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    if (changed) {
      enabledServices(state).map(Service::id).forEach(unchecked::add);
    }
    changed = false;
    checkedIndex = state.appliedIndex();

    Balance balance = new Balance(state, takesTasks);
    for (ServiceId id :
        unchecked.stream().limit(MAX_PAIRS / (state.nodes().size() + 1) + 1).toList()) {
      unchecked.remove(id);
      MoveEligibility eligibility =
          state
              .services()
              .get(id)
              .map(service -> new MoveEligibility(state, service))
              .filter(m -> m.isEnabled() && m.whyForbidden().or(m::whyBusy).isEmpty())
              .orElse(null);
      if (eligibility != null
          && balance
              .of(TaskFactory.retainedSpec(eligibility.service()), _ -> true, _ -> true)
              .isPresent()) {
        unchecked.add(id); // a move may become possible just by waiting
        balance =
            tryMove(draft, context, eligibility, balance)
                ? new Balance(draft.state(), takesTasks)
                : balance;
      }
    }
    // A check reads all tasks. Check a large, balanced swarm less often, or one crash loop would
    // trigger a check in every period.
    boolean balanced = unchecked.isEmpty() && context.clusterMillis() >= activeUntilMillis;
    dueMillis =
        context.clusterMillis()
            + Math.max(PERIOD_MILLIS, balanced ? Math.min(state.tasks().size(), STEADY_MILLIS) : 0);
  }

  private boolean tryMove(
      Draft draft, DecisionContext context, MoveEligibility eligibility, Balance balance) {
    long now = context.clusterMillis();
    List<Task> moving = draft.state().movingTasks();
    if (moving.size() >= MAX_MOVES || eligibility.isCoolingDown(now)) {
      return false;
    }
    Service service = eligibility.service();
    Set<NodeId> avoided = eligibility.avoidedNodes(now);
    Set<NodeId> occupied =
        moving.stream().flatMap(task -> task.nodeId().stream()).collect(Collectors.toSet());
    Balance.Move bestMove =
        balance
            .of(
                TaskFactory.retainedSpec(service),
                task -> now - task.bookkeeping().statusAppliedAtMillis() >= STEADY_MILLIS,
                node -> !avoided.contains(node),
                node ->
                    now - availableSince.getOrDefault(node, now) < STEADY_MILLIS
                        || occupied.contains(node))
            .orElse(null);
    if (bestMove == null) {
      return false;
    }
    List<Task> slot = draft.state().tasksIn(service.id(), bestMove.task().slot());
    draft.byPolicy(
        Label.REBALANCE,
        () ->
            draft.put(
                TaskFactory.createForMove(draft, context, service, bestMove.task(), slot, false)
                    .withNodeId(bestMove.target().id())));
    return true;
  }
}

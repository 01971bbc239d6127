package dev.waggle.manager.core.membership.backup;

import dev.waggle.manager.core.deciders.data.RestoredPins;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Restorations;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.object.node.NodeState;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Pauses all task deciders after a restore. The nodes use addresses, subnets and ports that were
 * given out after the backup, and the allocator would give out exactly those again.
 *
 * <p>The pause ends when each node is Down or removed, or has rejoined, applied its network table,
 * stopped the containers that the backup does not know, and was searched for newer data. In a
 * {@link Rehearsal} it never ends.
 */
public final class RestoreHold implements Decider {
  /** The time limit for rejoined nodes to clean up, so a faulty node cannot block the swarm. */
  private static final long CLEANUP_MILLIS = 60_000;

  /** The minimum wait: a new session looks ready until a heartbeat reports the clean-up. */
  private static final long REPORT_MILLIS = 3_000;

  private static final int MAX_NAMES = 5;

  private final List<Decider> deciders;
  private final Predicate<NodeId> takesTasks;
  private boolean holding;
  private OptionalLong rejoinedMillis = OptionalLong.empty();
  private long dueMillis = Long.MAX_VALUE;

  public RestoreHold(List<Decider> deciders, Predicate<NodeId> takesTasks) {
    this.deciders = List.copyOf(deciders);
    this.takesTasks = takesTasks;
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    holding = isActive(draft.state());
    if (holding && isOver(draft.state(), context.clusterMillis())) {
      Restorations.update(draft, was -> was.withHolding(false));
      holding = false;
      draft.requestFullCheck(); // the held deciders have missed all changes so far
    }
    if (!holding) {
      deciders.forEach(decider -> decider.decide(draft, context));
    }
  }

  private boolean isOver(ClusterState state, long nowMillis) {
    if (isRehearsal(state) || state.nodes().stream().anyMatch(NodeConditions::mustRejoin)) {
      return false;
    }
    long since = rejoinedMillis.orElse(nowMillis);
    rejoinedMillis = OptionalLong.of(since);
    if (nowMillis < since + REPORT_MILLIS) {
      dueMillis = since + REPORT_MILLIS;
      return false;
    }
    dueMillis = since + CLEANUP_MILLIS;
    return nowMillis >= dueMillis
        || (!RestoredPins.awaitsAnswer(state)
            && state.nodes().stream()
                .filter(node -> node.status().state() != NodeState.DOWN)
                .allMatch(node ->
                    takesTasks.test(node.id()) && Impairment.of(node).lastTable().isEmpty()));
  }

  @Override
  public long nextMillis() {
    if (holding) {
      return dueMillis;
    }
    return deciders.stream().mapToLong(Decider::nextMillis).min().orElse(Long.MAX_VALUE);
  }

  public static boolean isActive(ClusterState state) {
    return Restorations.of(state).filter(Cluster.Restoration::holding).isPresent();
  }

  private static boolean isRehearsal(ClusterState state) {
    return state.cluster().filter(Cluster::isRehearsal).isPresent();
  }

  /** Returns the warning for {@code docker info} while tasks are paused. */
  public static Optional<String> warning(ClusterState state) {
    if (!isActive(state) || isRehearsal(state)) {
      return Optional.empty();
    }
    List<String> names =
        state.nodes().stream()
            .filter(NodeConditions::mustRejoin)
            .map(Node::displayName)
            .sorted()
            .toList();
    String start = "WARNING: The swarm was restored, and starts no task until ";
    return Optional.of(
        names.isEmpty()
            ? start + "its nodes have stopped the containers that are newer than the backup."
            : start
                + "these nodes have rejoined or are Down: "
                + String.join(", ", names.subList(0, Math.min(MAX_NAMES, names.size())))
                + (names.size() > MAX_NAMES ? " and others" : "")
                + ". Remove those that are lost with \"docker node rm\".");
  }
}

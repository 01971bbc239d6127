package dev.waggle.manager.core.membership.backup;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Restorations;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.protocol.ReportLimits;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The leader of a restored swarm calls each node to ask it to rejoin; this orders the calls. A
 * round of calls has a time limit and may not reach all nodes. So nodes that have not accepted come
 * first, the least recently called at the front. Not thread-safe.
 */
public final class CallList {
  /** Calls end after this time, so that a forgotten restore cannot take over nodes later. */
  private static final Duration CALL_PERIOD = Duration.ofDays(7);

  private final Map<NodeId, Long> lastCallNumbers = new HashMap<>();
  private final Map<NodeId, Reply> replies = new HashMap<>();
  private long callCount;

  public enum Outcome {
    ACCEPTED,
    /** The node may accept a later call. */
    DEFERRED,
    REFUSED
  }

  /** A node's answer to a call. The reason is empty if the node has accepted. */
  public record Reply(Outcome outcome, String why) {}

  /** Returns the nodes that have not rejoined, or none once the calls have ended. */
  public static List<Node> nodesToCall(ClusterState state, Instant now) {
    boolean isCalling =
        Restorations.of(state)
            .filter(last -> last.originalManager().isEmpty() && !last.rehearsal())
            .filter(last -> now.isBefore(last.restoredAt().orElse(now).plus(CALL_PERIOD)))
            .isPresent();
    return isCalling ? missing(state).toList() : List.of();
  }

  private static Stream<Node> missing(ClusterState state) {
    return state.nodes().stream().filter(node -> NodeConditions.missesRestore(state, node));
  }

  /** Warns if nodes are missing and calls have stopped because the original swarm still ran. */
  public static Optional<String> originalSwarmWarning(ClusterState state) {
    String addr = Restorations.of(state).flatMap(Cluster.Restoration::originalManager).orElse(null);
    if (addr == null || missing(state).findAny().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "WARNING: This swarm was restored from a backup, but the original swarm still ran afterwards: its manager "
            + addr
            + " had a leader. So this swarm calls no more nodes. To keep the original, run \"docker swarm leave --force\" here, and \"waggle rejoin --back "
            + addr
            + "\" on each node that has followed this one. To keep this one, stop the original's managers, and run \"waggle rejoin\" on each missing node. Or restore again.");
  }

  /** Orders the next round. Skips nodes that refused. */
  public List<Node> order(List<Node> absent) {
    return absent.stream()
        .filter(node -> !lastReplyWas(node, Outcome.REFUSED))
        .sorted(
            Comparator.comparing((Node node) -> lastReplyWas(node, Outcome.ACCEPTED))
                .thenComparingLong(node -> lastCallNumbers.getOrDefault(node.id(), 0L)))
        .toList();
  }

  private boolean lastReplyWas(Node node, Outcome outcome) {
    Reply last = replies.get(node.id());
    return last != null && last.outcome() == outcome;
  }

  /** Records the start of a call, which may never be answered. */
  public void onCallStarted(NodeId node) {
    lastCallNumbers.put(node, ++callCount);
  }

  public void onReply(NodeId node, Reply reply) {
    replies.put(node, reply);
  }

  /** Returns a warning with the reason of the first node that deferred or refused. */
  public Optional<String> warning(List<Node> absent) {
    for (Node node : absent) {
      Reply last = replies.get(node.id());
      if (last != null && last.outcome() != Outcome.ACCEPTED) {
        return Optional.of(
            "WARNING: Node "
                + ReportLimits.text(node.displayName())
                + " does not follow this restored swarm: "
                + ReportLimits.text(last.why()));
      }
    }
    return Optional.empty();
  }
}

package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * How long a node may come for its next certificate after the present one has ended: until the
 * swarm has run for 30 more days. Time in which all of the swarm is off does not count, so the end
 * is written down in cluster time, by a leader that sees it.
 */
public final class LateRenewal {
  static final Duration LIMIT = Duration.ofDays(30);

  private LateRenewal() {}

  /**
   * Whether that node comes too late. A member of the log never does: it has the state, and may be
   * the last that has it.
   */
  public static boolean isOver(ClusterState state, Node node) {
    OptionalLong ended = node.bookkeeping().certificateEndedMillis();
    return node.bookkeeping().raftId().isEmpty()
        && ended.isPresent()
        && state.clusterMillis() - ended.getAsLong() > LIMIT.toMillis();
  }

  /**
   * The nodes whose days count. While the CA is away none can renew, so they count from its return.
   * A node that was too late before stays so.
   */
  public static Set<NodeId> late(ClusterState state, Predicate<Node> hasEnded, boolean caAway) {
    return state.nodes().stream()
        .filter(node -> !caAway || isOver(state, node))
        .filter(hasEnded)
        .map(Node::id)
        .collect(Collectors.toSet());
  }

  /** Whether it is written down of just these nodes that their certificates have ended. */
  public static boolean isNoted(ClusterState state, Set<NodeId> ended) {
    return state.nodes().stream().allMatch(node -> isNoted(node, ended));
  }

  private static boolean isNoted(Node node, Set<NodeId> ended) {
    return node.bookkeeping().certificateEndedMillis().isPresent() == ended.contains(node.id());
  }

  /**
   * Writes down that the certificates of these nodes have ended and those of all others have not: a
   * leader before may have had a wrong clock.
   */
  public static Command<Integer> note(Set<NodeId> ended) {
    return (draft, context) -> {
      draft.state().nodes().stream()
          .filter(node -> !isNoted(node, ended))
          .forEach(
              node ->
                  draft.put(
                      node.withBookkeeping(
                          node.bookkeeping()
                              .withCertificateEndedMillis(
                                  ended.contains(node.id())
                                      ? OptionalLong.of(context.clusterMillis())
                                      : OptionalLong.empty()))));
      return Verdict.accepted(ended.size());
    };
  }
}

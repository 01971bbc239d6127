package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The nodes that get no session, because their release is too old or too new. Their agents touch no
 * container, and keep asking. Confined to the control thread.
 */
final class RefusedNodes {
  /** Longer than the pause between an agent's attempts. */
  private static final long SHOWN_MILLIS = 30_000;

  private final Map<NodeId, Refused> refused = new HashMap<>();
  private final SortedMap<NodeId, Optional<Release>> unwritten = new TreeMap<>();

  private record Refused(String why, long atMillis) {}

  void onRefused(Node node, Optional<Release> its, String why, long nowMillis) {
    refused.put(node.id(), new Refused(why, nowMillis));
    if (!node.release().equals(its)) {
      unwritten.put(node.id(), its);
    }
  }

  void forget(NodeId node) {
    refused.remove(node);
    unwritten.remove(node);
  }

  void clear() {
    refused.clear();
    unwritten.clear();
  }

  /** The status is not stored, because the stored one marks what a node's return must still do. */
  Optional<LiveStatus> status(Node node, long nowMillis) {
    NodeState shown = node.status().state() == NodeState.DOWN ? NodeState.DOWN : NodeState.UNKNOWN;
    return Optional.ofNullable(refused.get(node.id()))
        .filter(last -> nowMillis - last.atMillis() < SHOWN_MILLIS)
        .map(last -> new LiveStatus(shown, last.why()));
  }

  boolean wantsRound() {
    return !unwritten.isEmpty();
  }

  void write(Draft draft) {
    unwritten.forEach((id, release) ->
        draft
            .state()
            .nodes()
            .get(id)
            .ifPresent(
                node -> draft.put(node.withBookkeeping(node.bookkeeping().withRelease(release)))));
    unwritten.clear();
  }
}

package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.deciders.network.NetworkUpgrade;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Features;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.protocol.network.NetworkReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Holds the nodes' network reports of their current sessions. Stores the part that a new leader
 * needs whenever it changes. Confined to the control thread.
 */
public final class NodeReports {
  /** After this many heartbeats without a report, the agent counts as an older version. */
  private static final int BEATS_TO_REPORT = 10;

  private final Map<NodeId, Integer> bareBeats = new HashMap<>();
  private final Map<NodeId, Received> byNode = new HashMap<>();
  private final Set<NodeId> unwritten = new HashSet<>();

  /** Nodes whose budget had no room for their report; their next heartbeat tries again. */
  private final Set<NodeId> postponed = new HashSet<>();

  /** Why a node's reported data path address or tunnel key was refused. */
  private final Map<NodeId, String> refused = new HashMap<>();

  /** Cached because the leader may recompute node statuses after every batch of events. */
  private final Map<NodeId, Remarked> remarked = new HashMap<>();

  private record Remarked(NetworkRemarks from, List<String> texts) {}

  private record Received(NetworkReport said, CheckedReport checked) {}

  public void clear() {
    byNode.clear();
    bareBeats.clear();
    remarked.clear();
    postponed.clear();
    refused.clear();
    unwritten.clear();
  }

  /** Drops the node's report when it opens a session, since its version may have changed. */
  public void forget(NodeId node) {
    byNode.remove(node);
    bareBeats.remove(node);
    remarked.remove(node);
    postponed.remove(node);
    refused.remove(node);
  }

  public void take(NodeId node, NetworkReport arrived) {
    Received known = byNode.get(node);
    NetworkReport said =
        known != null && serial(known.said()) > serial(arrived)
            ? arrived.withLeases(known.said().leases())
            : arrived;
    CheckedReport checked =
        known != null && known.said().withApplied(said.applied()).equals(said)
            ? known.checked()
            : CheckedReport.of(said);
    byNode.put(node, new Received(said, checked));
    if (postponed.remove(node) || known == null || !known.checked().kept().equals(checked.kept())) {
      unwritten.add(node);
    }
  }

  private static long serial(NetworkReport report) {
    return report.leases().map(LeaseClaims::serial).orElse(0L);
  }

  public void takeNone(NodeId node) {
    if (!byNode.containsKey(node) && bareBeats.merge(node, 1, Integer::sum) == BEATS_TO_REPORT) {
      unwritten.add(node);
    }
  }

  public boolean wantsRound() {
    return !unwritten.isEmpty();
  }

  /**
   * Stores the changed reports.
   *
   * @param pays charges one write to a node's budget; false if that is exhausted
   */
  public void write(Draft draft, DecisionContext context, Predicate<NodeId> pays) {
    if (!byNode.isEmpty()) {
      NetworkUpgrade.step(draft, byNode::containsKey, context);
    }
    SortedSet<NodeId> due = draft.changedNodes();
    due.addAll(unwritten);
    if (!due.isEmpty()) {
      due.addAll(refused.keySet()); // the conflicting node may be gone
    }
    unwritten.clear();
    for (NodeId id : due) {
      Optional<Node> node = draft.state().nodes().get(id);
      if (node.isEmpty()) {
        forget(id);
      } else if (Features.isEnabled(draft.state(), Feature.OVERLAY_NETWORKS)) {
        checked(id)
            .map(CheckedReport::kept)
            .or(() -> withdrawn(node.get()))
            .map(now -> withLeases(draft, context, node.get(), now))
            .ifPresent(now -> write(draft, node.get(), now, pays));
      }
    }
  }

  private void write(Draft draft, Node node, NodeNetwork.Reported now, Predicate<NodeId> pays) {
    Claims.Decision decided =
        new Claims(draft.state(), byNode::containsKey).decide(node, reporting(node, now));
    refused.remove(node.id());
    decided.refusal().ifPresent(why -> refused.put(node.id(), why));
    if (!decided.node().equals(node) && !pays.test(node.id())) {
      postponed.add(node.id());
      return;
    }
    draft.put(decided.node());
    for (Node other : decided.displaced()) {
      draft.put(other);
      unwritten.add(other.id()); // so that its status shows the reason
    }
  }

  /** Keeps the stored lease claims if none are reported, or the format cannot hold them yet. */
  private static NodeNetwork.Reported withLeases(
      Draft draft, DecisionContext context, Node node, NodeNetwork.Reported now) {
    return now.withLeases(
        now.leases()
            .filter(
                one ->
                    one.equals(LeaseClaims.NONE)
                        || Features.tryEnable(draft, context, Feature.LEASES))
            .or(() -> node.bookkeeping().network().flatMap(part -> part.reported().leases())));
  }

  private Optional<NodeNetwork.Reported> withdrawn(Node node) {
    return node.bookkeeping()
        .network()
        .filter(part -> bareBeats.getOrDefault(node.id(), 0) >= BEATS_TO_REPORT)
        .map(part -> part.reported().withCarries(false));
  }

  private static Node reporting(Node node, NodeNetwork.Reported now) {
    // Keep the old address if none is reported: the node's tasks must stay reachable.
    NodeNetwork part =
        node.bookkeeping()
            .network()
            .map(
                known ->
                    known.withReported(
                        now.address().isEmpty()
                            ? now.withAddress(known.reported().address())
                            : now))
            .orElseGet(() -> new NodeNetwork(now, 0, Map.of()));
    return node.withBookkeeping(node.bookkeeping().withNetwork(Optional.of(part)));
  }

  private Optional<CheckedReport> checked(NodeId node) {
    return Optional.ofNullable(byNode.get(node)).map(Received::checked);
  }

  /** The index of the table that is in effect on the node; empty if it has not reported. */
  Optional<Long> applied(NodeId node) {
    return Optional.ofNullable(byNode.get(node)).map(received -> received.said().applied());
  }

  /** Returns the network warnings for the node's status. */
  public List<String> remarks(ClusterState state, Node node) {
    Optional<CheckedReport> report = checked(node.id());
    if (report.isEmpty()) {
      return List.of();
    }
    NetworkRemarks now =
        new NetworkRemarks(
            report.get(),
            node.bookkeeping().network(),
            state.holdings().everywhere(),
            state.holdings().hasTasks());
    Remarked known = remarked.get(node.id());
    Remarked said =
        new Remarked(now, known != null && known.from().equals(now) ? known.texts() : now.texts());
    remarked.put(node.id(), said);
    return Stream.of(
            Stream.ofNullable(refused.get(node.id())),
            ObjectRows.ignoredMtu(node).stream(),
            said.texts().stream())
        .flatMap(texts -> texts)
        .toList();
  }
}

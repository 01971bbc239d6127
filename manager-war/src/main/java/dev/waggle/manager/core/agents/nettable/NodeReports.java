package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.LeaseClaims;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.protocol.network.NetworkReport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Holds the nodes' network reports of their current sessions. Stores the part that a new leader
 * needs whenever it changes. Confined to the control thread.
 */
public final class NodeReports {
  /** After this many heartbeats without a report, the node's overlays count as not ready. */
  private static final int HEARTBEATS_TO_REPORT = 10;

  private final Map<NodeId, Integer> heartbeatsWithoutReport = new HashMap<>();
  private final Map<NodeId, Received> byNode = new HashMap<>();
  private final Set<NodeId> unwritten = new HashSet<>();

  /** Nodes whose budget had no room for their report; their next heartbeat tries again. */
  private final Set<NodeId> postponed = new HashSet<>();

  /** Why a node's reported data path address or tunnel key was refused. */
  private final Map<NodeId, String> refusals = new HashMap<>();

  /** Cached because the leader may recompute node statuses after every batch of events. */
  private final Map<NodeId, CachedWarnings> warningCache = new HashMap<>();

  private record CachedWarnings(NetworkWarnings from, List<String> texts) {}

  private record Received(NetworkReport latest, CheckedReport checked) {}

  public void clear() {
    byNode.clear();
    heartbeatsWithoutReport.clear();
    warningCache.clear();
    postponed.clear();
    refusals.clear();
    unwritten.clear();
  }

  /** Drops the node's report when it opens a session, since its version may have changed. */
  public void forget(NodeId node) {
    byNode.remove(node);
    heartbeatsWithoutReport.remove(node);
    warningCache.remove(node);
    postponed.remove(node);
    refusals.remove(node);
  }

  public void onReport(NodeId node, NetworkReport arrived) {
    Received previous = byNode.get(node);
    NetworkReport latest =
        previous != null && serial(previous.latest()) > serial(arrived)
            ? arrived.withLeases(previous.latest().leases())
            : arrived;
    CheckedReport checked =
        previous != null && previous.latest().withApplied(latest.applied()).equals(latest)
            ? previous.checked()
            : CheckedReport.of(latest);
    byNode.put(node, new Received(latest, checked));
    if (postponed.remove(node)
        || previous == null
        || !previous.checked().storable().equals(checked.storable())) {
      unwritten.add(node);
    }
  }

  private static long serial(NetworkReport report) {
    return report.leases().map(LeaseClaims::serial).orElse(0L);
  }

  public void onMissingReport(NodeId node) {
    if (!byNode.containsKey(node)
        && heartbeatsWithoutReport.merge(node, 1, Integer::sum) == HEARTBEATS_TO_REPORT) {
      unwritten.add(node);
    }
  }

  public boolean wantsRound() {
    return !unwritten.isEmpty();
  }

  /**
   * Stores the changed reports.
   *
   * @param trySpend charges one write to a node's budget; false if that is exhausted
   */
  public void write(Draft draft, Predicate<NodeId> trySpend) {
    SortedSet<NodeId> due = draft.changedNodes();
    due.addAll(unwritten);
    if (!due.isEmpty()) {
      due.addAll(refusals.keySet()); // the conflicting node may be gone
    }
    unwritten.clear();
    for (NodeId id : due) {
      Optional<Node> node = draft.state().nodes().get(id);
      if (node.isEmpty()) {
        forget(id);
      } else {
        checked(id)
            .map(CheckedReport::storable)
            .or(() -> disabledIfSilent(node.get()))
            .map(current -> withLeases(node.get(), current))
            .ifPresent(current -> write(draft, node.get(), current, trySpend));
      }
    }
  }

  private void write(
      Draft draft, Node node, NodeNetwork.Reported current, Predicate<NodeId> trySpend) {
    DataPathConflicts.Decision decision =
        new DataPathConflicts(draft.state(), byNode::containsKey)
            .decide(node, withReport(node, current));
    refusals.remove(node.id());
    decision.refusal().ifPresent(why -> refusals.put(node.id(), why));
    if (!decision.node().equals(node) && !trySpend.test(node.id())) {
      postponed.add(node.id());
      return;
    }
    if (!decision.node().equals(node)) {
      // Reports change whenever tasks stop, and must not put a client's update out of sequence.
      long since = node.bookkeeping().specSince().orElse(node.version().index());
      draft.put(decision.node().withSpecSince(OptionalLong.of(since)));
    }
    for (Node other : decision.displaced()) {
      draft.put(other);
      unwritten.add(other.id()); // so that its status shows the reason
    }
  }

  /** Keeps the stored lease claims if none are reported. */
  private static NodeNetwork.Reported withLeases(Node node, NodeNetwork.Reported current) {
    return current.withLeases(
        current
            .leases()
            .or(() -> node.bookkeeping().network().flatMap(part -> part.reported().leases())));
  }

  private Optional<NodeNetwork.Reported> disabledIfSilent(Node node) {
    return heartbeatsWithoutReport.getOrDefault(node.id(), 0) >= HEARTBEATS_TO_REPORT
        ? node.bookkeeping().network().map(part -> part.reported().withOverlayReady(false))
        : Optional.empty();
  }

  private static Node withReport(Node node, NodeNetwork.Reported current) {
    // Keep the old address if none is reported: the node's tasks must stay reachable.
    NodeNetwork part =
        node.bookkeeping()
            .network()
            .map(previous ->
                previous.withReported(
                    current.address().isEmpty()
                        ? current.withAddress(previous.reported().address())
                        : current))
            .orElseGet(() -> new NodeNetwork(current, 0, Map.of()));
    return node.withBookkeeping(node.bookkeeping().withNetwork(Optional.of(part)));
  }

  private Optional<CheckedReport> checked(NodeId node) {
    return Optional.ofNullable(byNode.get(node)).map(Received::checked);
  }

  /** The index of the table that is in effect on the node; empty if it has not reported. */
  Optional<Long> appliedIndex(NodeId node) {
    return Optional.ofNullable(byNode.get(node)).map(received -> received.latest().applied());
  }

  /** Returns the network warnings for the node's status. */
  public List<String> warnings(ClusterState state, Node node) {
    Optional<CheckedReport> report = checked(node.id());
    if (report.isEmpty()) {
      return List.of();
    }
    NetworkWarnings current =
        new NetworkWarnings(
            report.get(),
            node.bookkeeping().network(),
            state.allocations().overlaysOnAllNodes(),
            state.allocations().hasTasks());
    CachedWarnings previous = warningCache.get(node.id());
    CachedWarnings latest =
        new CachedWarnings(
            current,
            previous != null && previous.from().equals(current)
                ? previous.texts()
                : current.texts());
    warningCache.put(node.id(), latest);
    return Stream.of(
            Stream.ofNullable(refusals.get(node.id())),
            ObjectRows.smallMtuWarning(node).stream(),
            latest.texts().stream())
        .flatMap(texts -> texts)
        .toList();
  }
}

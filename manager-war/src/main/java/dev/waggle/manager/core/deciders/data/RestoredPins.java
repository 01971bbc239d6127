package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Restorations;
import dev.waggle.manager.core.state.data.NewerCopy;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Searches each node once after a restore for a {@link NewerCopy} of pinned data. The backup knows
 * nothing of a later move, reset or forced removal, and the pinned copy may have no mark.
 */
public final class RestoredPins {
  private RestoredPins() {}

  public static Optional<DataSearch> search(ClusterState state) {
    Set<NodeId> due = Set.copyOf(unsearched(state));
    return due.isEmpty()
        ? Optional.empty()
        : DataSearch.of(state, node -> due.contains(node.id()), pinned(state));
  }

  /** Whether a node that is up may still report a newer copy. */
  public static boolean awaitsAnswer(ClusterState state) {
    return !unsearched(state).isEmpty() && !pinned(state).isEmpty();
  }

  static void apply(Draft draft, Instant now, DataQuery query, Inventory inventory) {
    List<NodeId> answered =
        unsearched(draft.state()).stream().filter(inventory.reports()::containsKey).toList();
    if (answered.isEmpty()
        || !pinned(draft.state()).stream().allMatch(data -> DataSearch.covers(query, data))) {
      return;
    }
    Cluster.Restoration restore = Restorations.of(draft.state()).orElseThrow();
    Instant end = restore.restoredAt().orElse(Instant.MAX);
    for (Node holder : draft.state().nodes()) {
      for (String key : Labels.pins(holder.spec())) {
        LocalData data = NodePins.data(holder, key);
        List<NodeId> newer =
            answered.stream()
                .filter(id -> !id.equals(holder.id()))
                .filter(id ->
                    createdAt(draft.state(), inventory, id, data)
                        .filter(time -> time.isAfter(restore.takenAt()) && time.isBefore(end))
                        .isPresent())
                .toList();
        if (!newer.isEmpty()) {
          NewerCopy.note(draft, now, holder.id(), key, Optional.of(newer.getFirst()));
        }
        newer.forEach(id -> forgetOldCopy(draft, now, id, key));
      }
    }
    List<NodeId> searched = new ArrayList<>(restore.searched().orElseThrow());
    searched.removeIf(id -> !draft.state().nodes().contains(id));
    searched.addAll(answered);
    Restorations.update(draft, was -> was.withSearched(Optional.of(searched)));
  }

  /** The backup's note is of an earlier copy, and would let a removal of old copies take this. */
  private static void forgetOldCopy(Draft draft, Instant now, NodeId id, String key) {
    NodePins.change(
        draft, now, id, node -> NodePins.has(node, key) ? node : NodePins.without(node, key));
  }

  /** Empty unless the node has files of its own there, which no move or reset has left. */
  private static Optional<Instant> createdAt(
      ClusterState state, Inventory inventory, NodeId id, LocalData data) {
    DataReport report = Objects.requireNonNull(inventory.reports().get(id));
    DataReport.HostPath copy = DataCopies.lookUp(report, data);
    boolean isOld =
        new CopyAges(inventory, data, Optional.empty())
            .isMarked(state.nodes().get(id).orElseThrow());
    return copy.content() == DataReport.Content.FILLED && !copy.network() && !isOld
        ? Optional.ofNullable(report.created().get(data.location()))
        : Optional.empty();
  }

  private static List<NodeId> unsearched(ClusterState state) {
    return Restorations.of(state)
        .filter(restore -> !restore.rehearsal())
        .flatMap(Cluster.Restoration::searched)
        .map(Set::copyOf)
        .map(searched ->
            DataSearch.nodesOf(state).stream()
                .filter(node -> !searched.contains(node.id()) && !Takeover.isLost(node))
                .map(Node::id)
                .toList())
        .orElse(List.of());
  }

  private static List<LocalData> pinned(ClusterState state) {
    return state.nodes().stream()
        .flatMap(node -> Labels.pins(node.spec()).stream().map(key -> NodePins.data(node, key)))
        .filter(data -> data.path().isPresent() || !LocalData.isKeyOfPath(data.key()))
        .toList();
  }
}

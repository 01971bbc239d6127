package dev.waggle.manager.core.state.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Contents;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.LeftData;
import dev.waggle.model.object.node.PinNote;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Remembers data that has lost its pin or its node, so that it is known if it turns up. */
public final class LostData {
  static final int MAX_NODES = 50;

  /** Bounds the list's size: it is in the cluster object, which every change writes whole. */
  private static final int MAX_CHARACTERS = 200_000;

  /** Allows for clocks that differ, and for a manager that is slow to notice. */
  private static final Duration SLACK = Duration.ofMinutes(10);

  /** A stopped node is Down after this many times {@code grace}. */
  private static final int GRACES = 10;

  private LostData() {}

  /**
   * Gives up a pin, so that its tasks start without that data. The copy stays on its node as an old
   * one. The caller checks that no task or move uses it.
   */
  public static void giveUp(Draft draft, Instant now, String key) {
    for (Node node : draft.state().nodes()) {
      PinNote note = NodePins.note(node, key);
      if (NodePins.has(node, key) || note.movedAway()) {
        NodePins.change(
            draft, now, node.id(), own -> NodePins.withMark(own, key, note.asGivenUp(false)));
      }
    }
    accept(draft, key);
  }

  /** Records that the data goes on without the copy that a node took along when it was removed. */
  public static void accept(Draft draft, String key) {
    change(
        draft,
        (_, notes) ->
            notes.computeIfPresent(key, (_, old) -> old.movedAway() ? old : old.asGivenUp(true)));
  }

  /** Keeps the old copies and the written pins of a node that is being removed. */
  public static void keep(Draft draft, Node node) {
    Map<String, PinNote> notes = NodePins.all(node);
    notes.values().removeIf(PinNote::unwritten);
    if (notes.isEmpty()) {
      return;
    }
    List<LeftData> all = new ArrayList<>(all(draft.state()));
    String certificates = node.bookkeeping().certificatePem().orElse("");
    all.add(
        0,
        new LeftData(
            node.id(), node.displayName(), certificates, ranUntil(draft.state(), node), notes));
    while (all.size() > MAX_NODES || (all.size() > 1 && Contents.size(all) > MAX_CHARACTERS)) {
      all.removeLast();
    }
    store(draft, all);
  }

  public static void forget(Draft draft, NodeId removed, String key) {
    change(
        draft,
        (node, notes) -> {
          if (node.equals(removed)) {
            notes.remove(key);
          }
        });
  }

  /** The removed nodes that had data, the latest first. */
  public static List<LeftData> all(ClusterState state) {
    return state.cluster().flatMap(cluster -> cluster.bookkeeping().leftData()).orElse(List.of());
  }

  public static Optional<LeftData> of(ClusterState state, NodeId removed) {
    return all(state).stream().filter(left -> left.node().equals(removed)).findFirst();
  }

  /**
   * Returns a time until which a lost node has run at least. The machine has joined again later, if
   * at all.
   */
  public static Instant ranUntil(ClusterState state, Node node) {
    Optional<Cluster.Bookkeeping> cluster = state.cluster().map(Cluster::bookkeeping);
    Instant end = node.bookkeeping().downAt().orElse(node.updatedAt());
    if (NodeConditions.missesRestore(state, node)) {
      Instant backup = cluster.flatMap(Cluster.Bookkeeping::restoration).orElseThrow().takenAt();
      end = backup.isBefore(end) ? backup : end;
    }
    Duration grace = cluster.map(own -> own.settings().grace()).orElse(Duration.ZERO);
    return end.minus(SLACK).minus(grace.multipliedBy(GRACES));
  }

  /** A node that joins after this time may bring an old copy, or the data of a removed node. */
  public static Optional<Instant> mayTurnUpAfter(ClusterState state) {
    return Stream.concat(
            all(state).stream().map(LeftData::ranUntil),
            state.nodes().stream()
                .filter(node -> NodeConditions.isLost(state, node.id()))
                .filter(node -> !NodePins.oldCopies(node).isEmpty())
                .map(node -> ranUntil(state, node)))
        .min(Instant::compareTo);
  }

  private static void change(Draft draft, BiConsumer<NodeId, Map<String, PinNote>> edit) {
    List<LeftData> all = new ArrayList<>();
    for (LeftData left : all(draft.state())) {
      Map<String, PinNote> notes = new TreeMap<>(left.notes());
      edit.accept(left.node(), notes);
      if (!notes.isEmpty()) {
        all.add(left.withNotes(notes));
      }
    }
    store(draft, all);
  }

  private static void store(Draft draft, List<LeftData> all) {
    if (!all.equals(all(draft.state()))) {
      Optional<List<LeftData>> stored = all.isEmpty() ? Optional.empty() : Optional.of(all);
      draft
          .state()
          .cluster()
          .map(cluster -> cluster.withBookkeeping(cluster.bookkeeping().withLeftData(stored)))
          .ifPresent(draft::put);
    }
  }
}

package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.membership.cluster.Leaderless;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import java.util.List;
import java.util.Optional;

/**
 * Refuses commands whose objects would not fit into the managers' heap or onto their disks.
 *
 * @param fullDisks the managers that are short of disk space, unless the rest form a quorum
 */
record Capacity(long maxObjects, List<NodeId> fullDisks, EntrySizes sizes) {
  /** Bytes a command may add on full disks: one service spec. The disk reserve fits hundreds. */
  private static final long SMALL_BYTES = 32 << 10;

  /** The new tasks allowed on full disks. Each is written several times before it runs. */
  private static final long FEW_TASKS = 200;

  /** Returns why a command is refused, given the drafts before and after it; empty if it fits. */
  Optional<Rejection> refusal(Draft before, Draft after) {
    if (isTooMuch(before.state(), after.state()) || hasTooManyTasks(before.state(), after)) {
      return Optional.of(Refusals.full(maxObjects));
    }
    if (!fullDisks.isEmpty() && isLarge(before.state(), after)) {
      return Optional.of(
          Refusals.fullDisks(fullDisks.stream().map(id -> name(before.state(), id)).toList()));
    }
    return Optional.empty();
  }

  // Refuse only growth. A swarm over the limit (smaller heap, ended tasks) must stay editable.
  private boolean isTooMuch(ClusterState before, ClusterState after) {
    return after.objectsWanted() > before.objectsWanted()
        && Math.max(after.objectsWanted(), after.objectsHeld()) > maxObjects;
  }

  /**
   * Checks the limit including global tasks. Older versions did not count them, so a swarm may be
   * far above it. Such a swarm refuses only added tasks, and added nodes once the heap is full.
   */
  private boolean hasTooManyTasks(ClusterState before, Draft draft) {
    ClusterState after = draft.state();
    long room = maxObjects - after.objectsWanted();
    if (after.globalWeights().isEmpty() || GlobalTasks.atMost(after) <= room) {
      return false;
    }
    List<Node> nodes = after.nodes().stream().toList();
    long added = after.replicasWanted() - before.replicasWanted();
    boolean addsPlaces = false;
    for (Change change : draft.unorderedChanges()) {
      if (change.ref().kind() == ObjectKind.SERVICE) {
        ServiceId id = new ServiceId(change.ref().key());
        added += GlobalTasks.of(after, id, nodes) - GlobalTasks.of(before, id, nodes);
      } else if (change instanceof Change.Put put && put.object() instanceof Node node) {
        addsPlaces |= after.objectsHeld() > maxObjects && addsPlaces(before, node);
      }
    }
    return (added > 0 || addsPlaces) && GlobalTasks.on(after, nodes) > room;
  }

  /**
   * A joining node has no description yet, so it may meet any constraint. A manager is always
   * admitted: it may be the one with a larger heap.
   */
  private static boolean addsPlaces(ClusterState before, Node node) {
    return !node.mayLead()
        && before
            .nodes()
            .get(node.id())
            .map(
                was ->
                    !was.spec().labelsOrEmpty().equals(node.spec().labelsOrEmpty())
                        && GlobalTasks.on(before, List.of(node))
                            > GlobalTasks.on(before, List.of(was)))
            .orElse(true);
  }

  private boolean isLarge(ClusterState before, Draft after) {
    return after.state().objectsWanted() - before.objectsWanted() > FEW_TASKS
        || after.toTransaction(0, 0).changes().stream().mapToLong(c -> growth(before, c)).sum()
            > SMALL_BYTES;
  }

  /** Tasks and nodes do not count: what agents report is always written. */
  private long growth(ClusterState before, Change change) {
    ObjectKind kind = change.ref().kind();
    if (!(change instanceof Change.Put put) || kind == ObjectKind.TASK || kind == ObjectKind.NODE) {
      return 0;
    }
    return Math.max(0, size(put.object()) - before.find(put.ref()).map(this::size).orElse(0L));
  }

  /** Excludes the previous spec, or a large service could not be scaled down. */
  private long size(StoredObject object) {
    StoredObject counted = object instanceof Service s ? s.withoutPreviousSpec() : object;
    return sizes.of(new Change.Put(counted, 0));
  }

  private static String name(ClusterState state, NodeId id) {
    return Leaderless.name(Optional.of(state), id, Optional.empty());
  }
}

package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice;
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
    if (hasTooManyObjects(before.state(), after.state())
        || hasTooManyTasks(before.state(), after)) {
      return Optional.of(Refusals.outOfMemory(maxObjects));
    }
    if (!fullDisks.isEmpty() && isLarge(before.state(), after)) {
      return Optional.of(
          Refusals.fullDisks(fullDisks.stream().map(id -> name(before.state(), id)).toList()));
    }
    return Optional.empty();
  }

  // Refuse only growth. A swarm over the limit (smaller heap, ended tasks) must stay editable.
  private boolean hasTooManyObjects(ClusterState before, ClusterState after) {
    return after.desiredObjects() > before.desiredObjects()
        && Math.max(after.desiredObjects(), after.objectCount()) > maxObjects;
  }

  /**
   * Checks the limit including global tasks. Older versions did not count them, so a swarm may be
   * far above it. Such a swarm refuses only added tasks, and added nodes once the heap is full.
   */
  private boolean hasTooManyTasks(ClusterState before, Draft draft) {
    ClusterState after = draft.state();
    long room = maxObjects - after.desiredObjects();
    if (after.globalWeights().isEmpty() || GlobalTasks.upperBound(after) <= room) {
      return false;
    }
    List<Node> nodes = after.nodes().stream().toList();
    long added = after.desiredTasks() - before.desiredTasks();
    boolean addsGlobalTasks = false;
    for (Change change : draft.unorderedChanges()) {
      if (change.ref().kind() == ObjectKind.SERVICE) {
        ServiceId id = new ServiceId(change.ref().key());
        added += GlobalTasks.count(after, id, nodes) - GlobalTasks.count(before, id, nodes);
      } else if (change instanceof Change.Put put && put.object() instanceof Node node) {
        addsGlobalTasks |= after.objectCount() > maxObjects && addsGlobalTasks(before, node);
      }
    }
    return (added > 0 || addsGlobalTasks) && GlobalTasks.countAll(after, nodes) > room;
  }

  /**
   * A joining node has no description yet, so it may meet any constraint. A manager is always
   * admitted: it may be the one with a larger heap.
   */
  private static boolean addsGlobalTasks(ClusterState before, Node node) {
    return !node.mayLead()
        && before
            .nodes()
            .get(node.id())
            .map(was ->
                !was.spec().labelsOrEmpty().equals(node.spec().labelsOrEmpty())
                    && GlobalTasks.countAll(before, List.of(node))
                        > GlobalTasks.countAll(before, List.of(was)))
            .orElse(true);
  }

  private boolean isLarge(ClusterState before, Draft after) {
    return after.state().desiredObjects() - before.desiredObjects() > FEW_TASKS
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

  /** Excludes the earlier specs, or a large service could not be scaled down. */
  private long size(StoredObject object) {
    StoredObject counted =
        object instanceof Service s
            ? s.withoutPreviousSpec().withLastGood(Optional.empty())
            : object;
    return sizes.of(new Change.Put(counted, 0));
  }

  private static String name(ClusterState state, NodeId id) {
    return NoLeaderAdvice.name(Optional.of(state), id, Optional.empty());
  }
}

package dev.waggle.agent.core.node;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks other nodes' containers on this node's engine. They are left alone, because several nodes
 * of any swarm may share an engine. They are removed only when the managers report their node as
 * gone, as with this node's former id. Tasks that this node is still stopping itself are exempt, so
 * that they keep their grace period.
 */
final class Orphans {
  private final SortedMap<NodeId, Set<TaskId>> byNode = new TreeMap<>();
  private final SortedSet<NodeId> goneNodes = new TreeSet<>();

  /**
   * Replaces the known containers, and repeats the removals that are still needed.
   *
   * @param ownTasks the tasks that this node manages
   */
  List<Effect> onListed(Map<NodeId, Set<TaskId>> containers, Set<TaskId> ownTasks) {
    byNode.clear();
    byNode.putAll(containers);
    return removals(ownTasks);
  }

  List<Effect> onNodesGone(Collection<NodeId> nodes, Set<TaskId> ownTasks) {
    goneNodes.addAll(nodes);
    return removals(ownTasks);
  }

  List<NodeId> nodes() {
    return List.copyOf(byNode.keySet());
  }

  /** Forgets which nodes are gone, because they may be members of the next swarm. */
  void forgetSwarm() {
    goneNodes.clear();
  }

  private List<Effect> removals(Set<TaskId> ownTasks) {
    List<Effect> effects = new ArrayList<>();
    byNode.forEach((node, tasks) -> {
      if (goneNodes.contains(node)) {
        tasks.stream()
            .filter(task -> !ownTasks.contains(task))
            .forEach(task -> effects.add(new Effect.RemoveOrphan(node, task)));
      }
    });
    return effects;
  }
}

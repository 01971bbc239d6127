package dev.waggle.manager.core.deciders.schedule;

import java.util.Optional;

/**
 * One reason why a task may not run on a node. The answer may depend on the node, its tasks, its
 * session, the cluster volumes and the requirements only: {@link RefusalMemory} keeps a refusal
 * until one of these changes.
 */
interface PlacementFilter {
  /**
   * Whether the node passes. A filter that does not apply to the requirements accepts every node.
   */
  boolean accepts(NodeView node, Requirements requirements);

  /**
   * Whether the answer depends on the tasks on the node, too. Where this is false a refusal is kept
   * although tasks of the node have ended.
   */
  default boolean dependsOnTasks() {
    return false;
  }

  /** What the filter checks, in one or two words. */
  String name();

  /** Describes the requirement and the actual value, for a node that this filter refused. */
  String detail(NodeView node, Requirements requirements);

  /**
   * Returns a hint about one refused node, if the count alone is not actionable. It starts the
   * task's error, because {@code service ps} shows 30 characters and {@code service create} 75.
   */
  default Optional<String> hint(NodeView node, Requirements requirements) {
    return Optional.empty();
  }

  /** Returns the reason for refusing this number of nodes, in Docker's wording. */
  String explain(long nodes);

  /** Returns {@code one} for one node, else {@code many} with the count in place of "%d". */
  static String plural(long nodes, String one, String many) {
    return nodes == 1 ? one : many.replace("%d", Long.toString(nodes));
  }
}

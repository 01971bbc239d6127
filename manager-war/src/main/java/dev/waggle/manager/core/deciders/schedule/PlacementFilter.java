package dev.waggle.manager.core.deciders.schedule;

import java.util.Optional;

/**
 * One reason why a task may not run on a node. The answer may depend on the node, its tasks, its
 * session, the cluster volumes and the demand only: {@link RefusalMemory} keeps a refusal until one
 * of these changes.
 */
interface PlacementFilter {
  /** Whether the node passes; a demand that the filter does not concern passes everywhere. */
  boolean accepts(NodeView node, Demand demand);

  /**
   * Whether the answer depends on the tasks on the node, too. Where this is false a refusal is kept
   * although tasks of the node have ended.
   */
  default boolean countsTasks() {
    return false;
  }

  /** What the filter checks, in one or two words. */
  String name();

  /** What was asked for and what there is, of a node that the filter has refused. */
  String detail(NodeView node, Demand demand);

  /**
   * What the task says of one refused node, where the count alone would not tell what to do. It
   * comes first: {@code service ps} shows 30 characters, and {@code service create} 75.
   */
  default Optional<String> hint(NodeView node, Demand demand) {
    return Optional.empty();
  }

  /** Why so many nodes did not pass, in the reference system's words. */
  String explain(long nodes);

  /** {@code "<one>"} for one node, {@code "<many>"} with the number put in for several. */
  static String counted(long nodes, String one, String many) {
    return nodes == 1 ? one : many.replace("%d", Long.toString(nodes));
  }
}

package dev.waggle.manager.core.deciders.data;

import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;

/** Deletes data on a node. Calls block, and throw a {@code RejectedException} if it refuses. */
public interface DataCleaner {
  /** Refuses what the node cannot remove now. Changes nothing. */
  void check(Node node, LocalData data);

  /**
   * Deletes the data and its marks.
   *
   * @param lastCheck throws to cancel. The node refuses if a move brings data after it has begun
   */
  void remove(Node node, LocalData data, Runnable lastCheck);

  /** Lets the node forget that its copy is an old one. */
  void unmark(Node node, LocalData data);
}

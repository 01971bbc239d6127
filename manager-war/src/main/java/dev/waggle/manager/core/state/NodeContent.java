package dev.waggle.manager.core.state;

import dev.waggle.model.object.Node;
import java.util.Optional;

/**
 * A node and its tasks in one state, for caches that need to detect changes. It retains nothing
 * else of that state.
 */
public final class NodeContent {
  private final Node node;
  private final Optional<Object> tasksStamp;

  /**
   * @param tasksStamp an object that is replaced whenever the node's tasks change
   */
  NodeContent(Node node, Optional<Object> tasksStamp) {
    this.node = node;
    this.tasksStamp = tasksStamp;
  }

  public Node node() {
    return node;
  }

  /** Compares node and tasks by identity. May report a change falsely, but never misses one. */
  public boolean isSameAs(NodeContent other) {
    return node == other.node && tasksStamp.orElse(node) == other.tasksStamp.orElse(other.node);
  }
}

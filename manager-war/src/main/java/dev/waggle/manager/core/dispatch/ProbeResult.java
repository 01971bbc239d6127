package dev.waggle.manager.core.dispatch;

import dev.waggle.model.id.NodeId;
import java.util.Optional;

/**
 * What one manager found when it asked a node's kernel.
 *
 * @param judge the manager that asked
 * @param answered accepted or refused; not answered is a time-out, or no route
 * @param sentAtMillis of the {@link ProbeRequest}
 * @param lockedInBoot if the node itself answered that it is locked: the boot id of its kernel
 */
public record ProbeResult(
    NodeId node, NodeId judge, boolean answered, long sentAtMillis, Optional<String> lockedInBoot) {

  /** Of the kernel alone. */
  public ProbeResult(NodeId node, NodeId judge, boolean answered, long sentAtMillis) {
    this(node, judge, answered, sentAtMillis, Optional.empty());
  }
}

package dev.waggle.protocol;

import dev.waggle.model.id.NodeId;
import java.util.Optional;

/**
 * {@code <data>/restored.json}: the address of a manager that was restored from a backup. The
 * manager WAR writes it when that manager calls. The agent tries it like any other manager, and
 * follows it only under the usual conditions for a later {@link Epoch}.
 *
 * @param node the node that was called; the file may outlast its membership
 * @param epoch the restored manager's epoch
 * @param asked whether the operator has named it, with {@code waggle rejoin}
 */
public record RestoredManager(
    int format, NodeId node, long epoch, ManagerAddress manager, boolean asked) {
  public static final int FORMAT = 2;

  /** Whether this file is for the node, and the node has not yet followed the restored epoch. */
  public boolean isPending(NodeId self, Optional<Fence> fence) {
    return node.equals(self) && epoch > fence.map(Fence::epoch).orElse(0L);
  }
}

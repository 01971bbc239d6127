package dev.waggle.protocol;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.object.node.DiskShortage;
import java.util.List;
import java.util.Optional;

/**
 * The faults that keep a live node from serving traffic or starting tasks.
 *
 * @param engineAway whether the node cannot tell if its containers still run
 * @param engineGone whether its engine refuses connections and has no live restore
 * @param broken the networks of its table that do not work on the node
 */
public record NodeFaults(
    boolean engineAway, boolean engineGone, List<NetworkId> broken, Optional<DiskShortage> disk) {
  public static final NodeFaults NONE = new NodeFaults(false, false, List.of());

  public NodeFaults {
    broken = Copies.of(broken);
  }

  public NodeFaults(boolean engineAway, boolean engineGone, List<NetworkId> broken) {
    this(engineAway, engineGone, broken, Optional.empty());
  }

  public NodeFaults withDisk(Optional<DiskShortage> shortage) {
    return new NodeFaults(engineAway, engineGone, broken, shortage);
  }
}

package dev.waggle.protocol;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Copies;
import java.util.List;

/**
 * The faults that keep a live node from serving traffic.
 *
 * @param engineAway whether the node cannot tell if its containers still run
 * @param engineGone whether its engine refuses connections and has no live restore
 * @param broken the networks of its table that do not work on the node
 */
public record NodeFaults(boolean engineAway, boolean engineGone, List<NetworkId> broken) {
  public static final NodeFaults NONE = new NodeFaults(false, false, List.of());

  public NodeFaults {
    broken = Copies.of(broken);
  }
}

package dev.waggle.dispatch;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Copies;
import java.util.List;

/**
 * What keeps a node that is alive from serving.
 *
 * @param engineAway whether it cannot tell if its containers still run
 * @param engineGone whether its engine refuses connections, and does not keep containers through a
 *     restart
 * @param broken networks of its table that do not work on it
 */
public record NodeFaults(boolean engineAway, boolean engineGone, List<NetworkId> broken) {
  public static final NodeFaults NONE = new NodeFaults(false, false, List.of());

  public NodeFaults {
    broken = Copies.of(broken);
  }

  /** How the error of a task begins that waits for this network. The leader goes by it. */
  public static String waitingFor(String network) {
    return "network " + network + ": ";
  }
}

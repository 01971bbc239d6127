package dev.waggle.agent.core.network;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;

/** Names of the devices of a network on a host; the kernel allows 15 characters. */
public final class Devices {
  public static final String BRIDGES = "wb-";
  public static final String VXLANS = "wx-";
  public static final String TUNNELS = "wt-";

  private static final int ID_CHARS = 12;

  private Devices() {}

  public static String bridge(NetworkId network) {
    return BRIDGES + network.value().substring(0, ID_CHARS);
  }

  public static String vxlan(NetworkId network) {
    return VXLANS + network.value().substring(0, ID_CHARS);
  }

  public static String tunnel(NodeId node) {
    return TUNNELS + node.value().substring(0, ID_CHARS);
  }

  /** Whether a device is one of Waggle's, of the kind with this prefix. */
  public static boolean is(String kind, String device) {
    return device.startsWith(kind) && device.length() == kind.length() + ID_CHARS;
  }
}

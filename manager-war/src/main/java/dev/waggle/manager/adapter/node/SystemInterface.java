package dev.waggle.manager.adapter.node;

import java.net.InetAddress;
import java.util.List;

/**
 * A network interface of this machine.
 *
 * @param addresses in the system's order
 */
public record SystemInterface(String name, boolean up, Kind kind, List<InetAddress> addresses) {
  public enum Kind {
    /** A network card of the host. */
    DEVICE,
    LOOPBACK,
    /** A bridge of container networks. */
    CONTAINERS,
    /** Anything else: a tunnel, or the card of a host that is itself a container. */
    OTHER
  }

  public SystemInterface {
    addresses = List.copyOf(addresses);
  }
}

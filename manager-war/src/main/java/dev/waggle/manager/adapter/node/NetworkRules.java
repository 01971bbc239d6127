package dev.waggle.manager.adapter.node;

import static dev.waggle.manager.core.state.decision.RejectedException.system;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.net.ReservedSubnets;
import dev.waggle.model.net.Subnet;
import io.netty.util.NetUtil;
import java.util.List;

/** Validates a new swarm's network options. As in Docker, errors have status 500. */
public final class NetworkRules {
  /** The default prefix length of networks that are allocated from the pools. */
  public static final long DEFAULT_SUBNET_SIZE = 24;

  /** The default UDP port of overlay traffic. */
  public static final long DEFAULT_DATA_PATH_PORT = 4789;

  private static final long LARGEST_SUBNET_SIZE = 29;

  private NetworkRules() {}

  /**
   * Validates and returns the prefix length of networks that are allocated from the pools.
   *
   * @param requested 0 for the default
   * @throws RejectedException if it is out of range, or a pool is smaller, reserved or no IPv4
   *     network
   */
  public static long subnetSize(List<String> pools, long requested) {
    if (requested < 0 || requested > LARGEST_SUBNET_SIZE) {
      throw system("subnet size is out of range: " + requested);
    }
    long size = requested == 0 ? DEFAULT_SUBNET_SIZE : requested;
    for (String pool : pools) {
      if (size < prefix(pool)) {
        throw system("invalid CIDR: \"" + pool + "\". Subnet size is too small for pool: " + size);
      }
      requireUsable(pool);
    }
    return size;
  }

  /**
   * Validates and returns the UDP port of overlay traffic.
   *
   * @param requested 0 for the default
   * @throws RejectedException if it is out of range
   */
  public static long dataPathPort(long requested) {
    if (requested == 0) {
      return DEFAULT_DATA_PATH_PORT;
    }
    if (requested < 1024 || requested > 49151) {
      throw system("Datapath port number is not in valid range (1024-49151) : " + requested);
    }
    return requested;
  }

  private static void requireUsable(String pool) {
    Subnet subnet =
        Subnet.parse(pool)
            .orElseThrow(
                () -> system("invalid address pool " + pool + ": a default pool must be IPv4"));
    if (ReservedSubnets.overlapping(subnet)
        .filter(reserved -> reserved.length() <= subnet.length())
        .isPresent()) {
      throw system("invalid address pool " + pool + ": its addresses are reserved");
    }
  }

  private static int prefix(String pool) {
    int slash = pool.indexOf('/');
    String host = slash < 0 ? "" : pool.substring(0, slash);
    String length = pool.substring(slash + 1);
    int longest = NetUtil.isValidIpV4Address(host) ? 32 : 128;
    if (!(longest == 32 || NetUtil.isValidIpV6Address(host))
        || !length.matches("[0-9]{1,3}")
        || Integer.parseInt(length) > longest) {
      throw system("invalid CIDR address: " + pool);
    }
    return Integer.parseInt(length);
  }
}

package dev.waggle.agent.core.mesh;

import dev.waggle.model.net.Ipv6Pool;
import java.util.List;

/**
 * A group of conntrack entries.
 *
 * @param original the original destination address
 * @param translated the destination after DNAT
 */
public record Flow(String original, int port, String translated) {
  /** Maps the IPv6 addresses of these pools to the paired IPv4 addresses that a plan uses. */
  Flow inIpv4(List<Ipv6Pool> pools) {
    return new Flow(asIpv4(original, pools), port, asIpv4(translated, pools));
  }

  static String asIpv4(String address, List<Ipv6Pool> pools) {
    return pools.stream().flatMap(pool -> pool.ipv4(address).stream()).findFirst().orElse(address);
  }
}

package dev.waggle.agent.core.mesh;

import dev.waggle.model.net.Ipv6Pool;
import java.util.List;

/**
 * Flows that the kernel tracks.
 *
 * @param asked the address that their senders use
 * @param answering the one that it is translated to
 */
public record Flow(String asked, int port, String answering) {
  /** With the addresses by which a plan knows those of these pools. */
  Flow inIpv4(List<Ipv6Pool> pools) {
    return new Flow(asIpv4(asked, pools), port, asIpv4(answering, pools));
  }

  private static String asIpv4(String address, List<Ipv6Pool> pools) {
    return pools.stream().flatMap(pool -> pool.ipv4(address).stream()).findFirst().orElse(address);
  }
}

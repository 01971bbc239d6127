package dev.waggle.agent.adapter.localnet;

import dev.waggle.agent.core.localnet.Forwarding;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.spec.network.PortProtocol;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.util.Optional;

/**
 * Shows whether a port is held by another node of the swarm or by an unrelated program. Before a
 * node opens a port it binds a UDP socket on loopback, whose address follows from swarm and port.
 * Unlike a lock file that needs no common directory or user, and it ends with the process.
 */
final class PortClaim {
  /** Above the kernel's ephemeral port range. */
  private static final int FIRST_PORT = 61_000;

  private static final int PORTS = 4_500;

  private PortClaim() {}

  /** The claim lasts until the channel is closed. Empty if another node has it. */
  static Optional<DatagramChannel> tryClaim(Forwarding.ListenPort entrance) throws IOException {
    String first = entrance.protocol() == PortProtocol.TCP ? "127.187.0.0" : "127.188.0.0";
    int port = FIRST_PORT + Math.floorMod(entrance.swarm().value().hashCode(), PORTS);
    DatagramChannel claim = DatagramChannel.open(StandardProtocolFamily.INET);
    try {
      claim.bind(new InetSocketAddress(Ipv4.text(Ipv4.number(first) + entrance.port()), port));
      return Optional.of(claim);
    } catch (IOException taken) {
      claim.close();
      return Optional.empty();
    }
  }
}

package dev.waggle.agent.adapter.localnet;

import dev.waggle.agent.core.localnet.Forwarding;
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
    int port = FIRST_PORT + Math.floorMod(entrance.swarm().value().hashCode(), PORTS);
    DatagramChannel claim = DatagramChannel.open(StandardProtocolFamily.INET);
    try {
      claim.bind(new InetSocketAddress(address(entrance), port));
      return Optional.of(claim);
    } catch (IOException _) {
      claim.close();
      return Optional.empty();
    }
  }

  private static String address(Forwarding.ListenPort entrance) {
    int network = entrance.protocol() == PortProtocol.TCP ? 187 : 188;
    int high = entrance.port() / 256;
    int low = entrance.port() % 256;
    // Java refuses to bind a loopback address that ends in 255.
    return low == 255
        ? "127." + (network + 2) + "." + high + ".0"
        : "127." + network + "." + high + "." + low;
  }
}

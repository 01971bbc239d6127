package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.MeshPlan.HostPort;
import dev.waggle.model.spec.PortProtocol;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The published ports, bound but not listening: the mesh steals no program's port, and none takes
 * one of the mesh.
 */
final class HeldPorts {
  private final Map<HostPort, NetworkChannel> held = new HashMap<>();

  /**
   * Holds these and no others.
   *
   * @return those that cannot be had, each with the reason
   */
  Map<HostPort, String> keep(Set<HostPort> wanted) {
    for (HostPort port : List.copyOf(held.keySet())) {
      if (!wanted.contains(port)) {
        Optional.ofNullable(held.remove(port)).ifPresent(HeldPorts::release);
      }
    }
    Map<HostPort, String> taken = new HashMap<>();
    for (HostPort port : wanted) {
      try {
        if (port.protocol() != PortProtocol.SCTP && !held.containsKey(port)) {
          held.put(port, bind(port));
        }
      } catch (BindException e) {
        taken.put(
            port,
            "port "
                + port
                + " is used by another program on this host: stop that program, or publish another port");
      } catch (IOException e) {
        taken.put(port, "port " + port + " cannot be reserved: " + e.getMessage());
      }
    }
    return taken;
  }

  private static NetworkChannel bind(HostPort port) throws IOException {
    boolean tcp = port.protocol() == PortProtocol.TCP;
    NetworkChannel socket = tcp ? SocketChannel.open() : DatagramChannel.open();
    try {
      // Closed connections of the program before are not in the way, and later programs are
      // refused.
      socket.setOption(StandardSocketOptions.SO_REUSEADDR, tcp);
      socket.bind(new InetSocketAddress(port.number()));
      return socket.setOption(StandardSocketOptions.SO_REUSEADDR, false);
    } catch (IOException e) {
      release(socket);
      throw e;
    }
  }

  private static void release(NetworkChannel socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException("releasing a published port", e);
    }
  }
}

package dev.waggle.agent.adapter.mesh;

import dev.waggle.agent.core.mesh.MeshPlan.HostPort;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.spec.network.PortProtocol;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The published ports, bound but not listening: the mesh steals no program's port, and none takes
 * one of the mesh.
 */
final class HeldPorts {
  private static final String SERVED = "ports";

  private final Map<HostPort, NetworkChannel> held = new HashMap<>();

  private final Path served;
  private Set<HostPort> ipv4Only = Set.of();

  /**
   * What cannot be held.
   *
   * @param yielded the ports that stay with the programs that have them
   */
  record Taken(Set<HostPort> yielded, List<String> troubles) {}

  /**
   * @param directory of this kernel's mesh
   */
  HeldPorts(Path directory) {
    this.served = directory.resolve(SERVED);
  }

  /** Those that the rules of this kernel were last written for, unless they are that swarm's. */
  static List<String> ofOtherSwarms(Path directory, Optional<ClusterId> own) {
    return HostFiles.read(directory.resolve(SERVED))
        .lines()
        .filter(line -> own.filter(swarm -> line.startsWith(swarm.value() + " ")).isEmpty())
        .map(line -> line.substring(line.indexOf(' ') + 1))
        .toList();
  }

  /**
   * Holds these and no others. No socket holds a port while the node restarts, but its rules stay.
   * So a program that binds it then has got none of its clients, and does not get them later.
   *
   * @param proxied those of which the {@link Ipv6Proxies} hold the IPv6 side
   */
  Taken keep(ClusterId swarm, Set<HostPort> wanted, Set<HostPort> proxied) {
    Map<HostPort, String> taken = hold(wanted, proxied);
    Set<String> before = HostFiles.read(served).lines().collect(Collectors.toSet());
    Function<HostPort, String> line = port -> swarm.value() + " " + port;
    Set<HostPort> yielded = new HashSet<>(taken.keySet());
    yielded.removeIf(port -> before.contains(line.apply(port)));
    taken.replaceAll(
        (port, why) ->
            yielded.contains(port)
                ? why
                : "port "
                    + port
                    + " stays published, but another program has bound it while this node was stopped, and gets no clients: stop that program");
    HostFiles.replace(
        served,
        wanted.stream()
            .filter(port -> !yielded.contains(port))
            .map(line)
            .sorted()
            .collect(Collectors.joining("\n")));
    return new Taken(yielded, taken.values().stream().sorted().toList());
  }

  /** Closes the sockets; the ports stay the mesh's. */
  void release() {
    hold(Set.of(), Set.of());
  }

  /** Until the next {@link #keep}. */
  void release(HostPort port) {
    Optional.ofNullable(held.remove(port)).ifPresent(HeldPorts::close);
  }

  /** The rules are gone: the ports are anybody's. */
  void giveUp() {
    release();
    HostFiles.delete(served);
  }

  /** Returns those that cannot be had, each with the reason. */
  private Map<HostPort, String> hold(Set<HostPort> wanted, Set<HostPort> proxied) {
    for (HostPort port : List.copyOf(held.keySet())) {
      if (!wanted.contains(port) || proxied.contains(port) != ipv4Only.contains(port)) {
        release(port);
      }
    }
    ipv4Only = proxied;
    Map<HostPort, String> taken = new HashMap<>();
    for (HostPort port : wanted) {
      try {
        if (port.protocol() != PortProtocol.SCTP && !held.containsKey(port)) {
          held.put(port, bind(port, proxied.contains(port)));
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

  private static NetworkChannel bind(HostPort port, boolean ipv4Only) throws IOException {
    boolean tcp = port.protocol() == PortProtocol.TCP;
    NetworkChannel socket;
    if (ipv4Only) {
      socket =
          tcp
              ? SocketChannel.open(StandardProtocolFamily.INET)
              : DatagramChannel.open(StandardProtocolFamily.INET);
    } else {
      socket = tcp ? SocketChannel.open() : DatagramChannel.open();
    }
    try {
      // Closed connections of the program before are not in the way, and later programs are
      // refused.
      socket.setOption(StandardSocketOptions.SO_REUSEADDR, tcp);
      socket.bind(new InetSocketAddress(port.number()));
      return socket.setOption(StandardSocketOptions.SO_REUSEADDR, false);
    } catch (IOException e) {
      close(socket);
      throw e;
    }
  }

  private static void close(NetworkChannel socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException("releasing a published port", e);
    }
  }
}

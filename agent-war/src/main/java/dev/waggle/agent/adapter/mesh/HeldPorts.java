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
 * Reserves the published ports by binding them without listening. So the mesh never takes over
 * another program's port, and no program can bind a published one.
 */
final class HeldPorts {
  private static final String PORTS_FILE = "ports";

  private final Map<HostPort, NetworkChannel> sockets = new HashMap<>();

  private final Path portsFile;
  private Set<HostPort> ipv4Only = Set.of();

  /**
   * The result for ports that could not be reserved.
   *
   * @param yielded the ports that are left to the programs that have bound them
   */
  record Conflicts(Set<HostPort> yielded, List<String> troubles) {}

  HeldPorts(Path directory) {
    this.portsFile = directory.resolve(PORTS_FILE);
  }

  /** Returns the ports that the kernel's rules publish for swarms other than {@code ownSwarm}. */
  static List<String> ofOtherSwarms(Path directory, Optional<ClusterId> ownSwarm) {
    return HostFiles.read(directory.resolve(PORTS_FILE))
        .lines()
        .filter(line -> ownSwarm.filter(swarm -> line.startsWith(swarm.value() + " ")).isEmpty())
        .map(line -> line.substring(line.indexOf(' ') + 1))
        .toList();
  }

  /**
   * Reserves exactly these ports. While the node restarts, a port is unbound but its rules stay. A
   * program that binds it then never had its clients, so the port is not yielded to that program.
   *
   * @param proxied the ports whose IPv6 side {@link Ipv6Proxies} has bound
   */
  Conflicts reserve(ClusterId swarm, Set<HostPort> wanted, Set<HostPort> proxied) {
    Map<HostPort, String> failures = bindAll(wanted, proxied);
    Set<String> before = HostFiles.read(portsFile).lines().collect(Collectors.toSet());
    Function<HostPort, String> line = port -> swarm.value() + " " + port;
    Set<HostPort> yielded = new HashSet<>(failures.keySet());
    yielded.removeIf(port -> before.contains(line.apply(port)));
    failures.replaceAll((port, why) ->
        yielded.contains(port)
            ? why
            : "port "
                + port
                + " stays published, but another program has bound it while this node was stopped, and gets no clients: stop that program");
    HostFiles.replace(
        portsFile,
        wanted.stream()
            .filter(port -> !yielded.contains(port))
            .map(line)
            .sorted()
            .collect(Collectors.joining("\n")));
    return new Conflicts(yielded, failures.values().stream().sorted().toList());
  }

  /** Closes the sockets. The ports stay published. */
  void release() {
    bindAll(Set.of(), Set.of());
  }

  /** Unbinds one port until the next {@link #reserve}. */
  void release(HostPort port) {
    Optional.ofNullable(sockets.remove(port)).ifPresent(HeldPorts::close);
  }

  /** Frees the ports for good. Call it after the mesh's rules are removed. */
  void unpublishAll() {
    release();
    HostFiles.delete(portsFile);
  }

  /** Binds the ports. Returns those that failed, each with the reason. */
  private Map<HostPort, String> bindAll(Set<HostPort> wanted, Set<HostPort> proxied) {
    for (HostPort port : List.copyOf(sockets.keySet())) {
      if (!wanted.contains(port) || proxied.contains(port) != ipv4Only.contains(port)) {
        release(port);
      }
    }
    ipv4Only = proxied;
    Map<HostPort, String> failures = new HashMap<>();
    for (HostPort port : wanted) {
      try {
        if (port.protocol() != PortProtocol.SCTP && !sockets.containsKey(port)) {
          sockets.put(port, bind(port, proxied.contains(port)));
        }
      } catch (BindException _) {
        failures.put(
            port,
            "port "
                + port
                + " is used by another program on this host: stop "
                + owner(port).orElse("that program")
                + ", or publish another port");
      } catch (IOException e) {
        failures.put(port, "port " + port + " cannot be reserved: " + e.getMessage());
      }
    }
    return failures;
  }

  private static Optional<String> owner(HostPort port) {
    return port.protocol() == PortProtocol.TCP ? PortOwner.of(port.number()) : Optional.empty();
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
      // On for the bind, to ignore connections in TIME_WAIT. Then off, so that later binds fail.
      socket.setOption(StandardSocketOptions.SO_REUSEADDR, tcp);
      socket.bind(
          port.loopback()
              .map(ip -> new InetSocketAddress(ip, port.number()))
              .orElseGet(() -> new InetSocketAddress(port.number())));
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

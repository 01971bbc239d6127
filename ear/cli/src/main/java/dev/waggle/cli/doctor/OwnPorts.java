package dev.waggle.cli.doctor;

import static dev.waggle.cli.doctor.Finding.fail;
import static dev.waggle.cli.doctor.Finding.ok;
import static dev.waggle.cli.doctor.Finding.warn;

import dev.waggle.protocol.NodeIdentity;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that the ports which the node needs are free. */
record OwnPorts(Machine machine, NodeOptions options, KnownSwarm swarm) {
  private static final String PORTS = "ports";

  /** Checks the ports, except those that a {@code running} node holds itself. */
  List<Finding> check(boolean running) {
    Map<String, Endpoint> tcp = tcp(running);
    List<Finding> findings = new ArrayList<>();
    tcp.forEach((option, at) -> bindFailure(option, at).ifPresent(findings::add));
    List<String> checked =
        new ArrayList<>(tcp.values().stream().map(at -> at.port() + "/tcp").toList());
    // The node's VXLAN and WireGuard devices hold the UDP ports, even while the node is stopped.
    if (options.usesMesh() && !machine.hasDevice("wx-")) {
      checked.add(swarm.dataPathPort() + "/udp");
      if (isBound(swarm.dataPathPort())) {
        findings.add(
            inUse(swarm.dataPathPort(), "overlay networks fail unless that is a VXLAN device"));
      }
    }
    if (options.usesMesh() && !machine.hasDevice("wt-")) {
      checked.add(Reachability.TUNNEL_PORT + "/udp");
      if (isBound(Reachability.TUNNEL_PORT)) {
        findings.add(inUse(Reachability.TUNNEL_PORT, "encrypted networks need it"));
      }
    }
    return findings.isEmpty() && !checked.isEmpty()
        ? List.of(
            ok(PORTS, "free: " + checked.stream().distinct().collect(Collectors.joining(", "))))
        : findings;
  }

  /** Returns the TCP ports by option name. A node binds cluster ports only when it joins. */
  private Map<String, Endpoint> tcp(boolean running) {
    Map<String, Endpoint> ports = new LinkedHashMap<>();
    Optional<NodeIdentity> self = swarm.self();
    if (!running || !swarm.isMember()) {
      Endpoint listen =
          Endpoint.of(
              options
                  .get("listen")
                  .or(() -> self.map(one -> one.listeners().listen()))
                  .orElse("0.0.0.0"));
      ports.put("--listen", listen);
      if (self.isEmpty() || swarm.isManager()) {
        ports.put(
            "--raft-port",
            listen.withPort(
                options
                    .get("raft-port")
                    .map(Integer::parseInt)
                    .or(() -> self.map(one -> Endpoint.of(one.listeners().raft()).port()))
                    .orElse(listen.port() + 1)));
      }
    }
    if (!running) {
      for (String name : List.of("metrics", "console")) {
        options.get(name).ifPresent(at -> ports.put("--" + name, Endpoint.of(at)));
      }
    }
    return ports;
  }

  private static Optional<Finding> bindFailure(String option, Endpoint at) {
    if (!at.isOfThisMachine()) {
      return Optional.of(
          fail(PORTS, option + ": this machine has no address " + at.host(), "ip -brief address"));
    }
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(at.address());
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          fail(
              PORTS,
              "cannot listen on %s (%s): stop what has the port, or choose another with %s"
                  .formatted(at, e.getMessage(), option),
              "ss -ltnp 'sport = :" + at.port() + "'"));
    }
  }

  /** Reads /proc, because a test bind could take the UDP port just when a node needs it. */
  private boolean isBound(int port) {
    return Stream.of("udp", "udp6")
        .flatMap(table -> machine.read("proc/self/net/" + table).lines())
        .anyMatch(line -> line.matches("\\s*\\d+: \\p{XDigit}+:%04X .*".formatted(port)));
  }

  private static Finding inUse(int port, String consequence) {
    return warn(PORTS, port + "/udp is in use; " + consequence, "ss -lunp 'sport = :" + port + "'");
  }
}

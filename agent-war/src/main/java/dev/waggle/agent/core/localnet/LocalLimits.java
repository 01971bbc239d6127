package dev.waggle.agent.core.localnet;

import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Machine;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Warnings about features that the swarm uses and local network mode lacks. */
public final class LocalLimits {
  private LocalLimits() {}

  /**
   * Returns one warning for each limit that applies.
   *
   * @param engineUnreachable whether the engine's networks are out of this node's reach
   */
  public static List<String> of(DesiredNetworks desired, boolean engineUnreachable) {
    NetworkTable table = desired.table();
    List<String> lines = new ArrayList<>();
    Optional<NodeRow> remote =
        table.nodes().stream().filter(Machine.has(desired).negate()).findFirst();
    if (remote.isPresent() && !table.networks().isEmpty()) {
      lines.add(
          "with --networks local, networks span only this machine, but node "
              + remote.get().hostname()
              + " is on another: start all nodes as root with --networks mesh");
    }
    table.networks().stream()
        .filter(NetworkRow::encrypted)
        .map(row -> "network " + row.name() + " is not encrypted: it never leaves this machine")
        .forEach(lines::add);
    List<MeshPort> ports =
        table.services().stream().flatMap(row -> row.allPorts().stream()).toList();
    ports.stream()
        .filter(port -> port.protocol() == PortProtocol.SCTP)
        .map(port -> "port " + port.published() + "/sctp is closed: publish it with mode=host")
        .forEach(lines::add);
    if (engineUnreachable && !ports.isEmpty()) {
      lines.add(
          "published ports are closed, since this node cannot reach the engine's containers (Docker Desktop, or a rootless engine): publish them with mode=host");
    }
    return lines;
  }

  /**
   * Returns the warning for a port that cannot be opened.
   *
   * @param inUse whether another socket has it
   * @param why the operating system's error message
   */
  public static String bindWarning(
      Forwarding.ListenPort entrance, String service, boolean inUse, String why) {
    String port = "port " + entrance + " of service " + service;
    if (inUse) {
      return port
          + " is used by another program on this host: stop that program, or publish another port";
    }
    return entrance.port() < 1024
        ? port + " needs root: publish " + (8000 + entrance.port()) + " instead, or use mode=host"
        : port + " cannot be opened: " + why;
  }
}

package dev.waggle.cli.doctor;

import dev.waggle.cli.doctor.Finding.Level;
import dev.waggle.cli.doctor.PortFindings.Firewall;
import dev.waggle.cli.doctor.PortFindings.Listens;
import dev.waggle.model.net.Ipv4;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NodeRow;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks the ports that this machine must reach on other machines.
 *
 * <p>VXLAN and WireGuard never answer a probe datagram. So if both machines have a network, this
 * connects through it, as the agent does. Even a refused connect proves that packets arrive.
 *
 * @param peers managers that the operator names
 * @param noOverlays whether it is known that no machine of the swarm has an overlay set up
 */
record Reachability(
    Machine machine, KnownSwarm swarm, List<Endpoint> peers, boolean mesh, boolean noOverlays) {
  static final int TUNNEL_PORT = 51871;

  /** The address of every overlay's bridge. */
  static final String BRIDGE = "169.254.187.2";

  private static final long TUNNEL = Ipv4.number("198.19.0.0");
  static final int ANY_PORT = 9;
  private static final String OVERLAYS = "overlay networks";
  private static final String ENCRYPTED = "encrypted networks";

  /** Returns the checks to run. Each blocks for a few seconds at most. */
  List<Supplier<Finding>> checks() {
    List<Supplier<Finding>> checks = new ArrayList<>();
    for (ManagerAddress manager : swarm.managers()) {
      Endpoint at = Endpoint.of(manager.addr());
      String name = swarm.row(manager.nodeId()).map(NodeRow::hostname).orElse(at.host());
      checks.add(tcpCheck(name, at, "cluster port"));
      swarm.raftOf(manager.nodeId()).ifPresent(raft -> checks.add(tcpCheck(name, raft, "Raft")));
    }
    for (Endpoint peer : peers) {
      checks.add(tcpCheck(peer.host(), peer, "cluster port"));
      checks.add(() -> guessedRaftPort(peer));
    }
    Set<String> machines = new HashSet<>();
    for (NodeRow row : swarm.table().nodes()) {
      if (isNewRemote(row.address(), machines)) {
        checks.addAll(machineChecks(row));
      }
    }
    for (Endpoint manager : managers()) {
      boolean inTable =
          swarm.managers().stream()
              .anyMatch(one ->
                  Endpoint.of(one.addr()).equals(manager) && swarm.row(one.nodeId()).isPresent());
      if (mesh && !inTable && isNewRemote(manager.host(), machines)) {
        String host = manager.host();
        checks.add(() -> probeUdp(udp(host, host, false), false, Listens.PERHAPS));
        checks.add(() -> probeUdp(udp(host, host, true), true, Listens.PERHAPS));
      }
    }
    return checks;
  }

  /** The cluster ports of all other managers. */
  List<Endpoint> managers() {
    List<Endpoint> all = new ArrayList<>(peers);
    swarm.managers().forEach(manager -> all.add(Endpoint.of(manager.addr())));
    return all.stream().distinct().toList();
  }

  private static boolean isNewRemote(String host, Set<String> seen) {
    return !host.isEmpty() && seen.add(host) && !new Endpoint(host, 0).isOfThisMachine();
  }

  private Supplier<Finding> tcpCheck(String name, Endpoint at, String purpose) {
    return () -> verdicts(name, at).listener(purpose, Probes.tcp(Optional.empty(), at));
  }

  /** Only warns, because the Raft port is a guess and this machine may join as a worker. */
  private Finding guessedRaftPort(Endpoint peer) {
    Endpoint raft = peer.withPort(Math.min(peer.port() + 1, 65_535));
    Finding found = tcpCheck(peer.host(), raft, "Raft by default, only for managers").get();
    return found.level() == Level.OK
        ? found
        : new Finding(Level.WARN, found.subject(), found.text(), found.remedy());
  }

  private List<Supplier<Finding>> machineChecks(NodeRow other) {
    List<Supplier<Finding>> checks = new ArrayList<>();
    if (swarm.isManager()) {
      other
          .probe()
          .map(Endpoint::of)
          .ifPresent(at ->
              checks.add(
                  () -> verdicts(other.hostname(), at).probe(Probes.tcp(Optional.empty(), at))));
    }
    if (mesh) {
      checks.add(() -> dataPath(other, false));
      checks.add(() -> dataPath(other, true));
    }
    return checks;
  }

  private Finding dataPath(NodeRow other, boolean encrypted) {
    PortFindings verdicts = udp(other.hostname(), other.address(), encrypted);
    String purpose = encrypted ? ENCRYPTED : OVERLAYS;
    boolean hasContainer = swarm.hasContainer(other.id(), encrypted);
    Optional<Probes.PortReply> innerReply = probeThroughNetwork(other, encrypted);
    if (innerReply.filter(Probes.PortReply::isAnswer).isPresent()) {
      return verdicts.trafficPasses(purpose);
    }
    if (hasContainer
        && innerReply.filter(reply -> reply != Probes.PortReply.NOT_SENT).isPresent()) {
      return !encrypted && refusesDatagrams(other)
          ? verdicts.bridgeInputDropped(purpose)
          : verdicts.trafficLost(purpose);
    }
    Listens fallback = noOverlays ? Listens.NO : Listens.PERHAPS;
    return probeUdp(verdicts, encrypted, hasContainer ? Listens.YES : fallback);
  }

  /** Connects through an overlay or the tunnel. Empty without such a network, or without root. */
  private Optional<Probes.PortReply> probeThroughNetwork(NodeRow other, boolean encrypted) {
    Optional<NodeRow> self = swarm.self().flatMap(identity -> swarm.row(identity.nodeId()));
    if (self.isEmpty() || !machine.isRoot()) {
      return Optional.empty();
    }
    if (encrypted) {
      return swarm.appliedNetworks().stream().anyMatch(NetworkRow::encrypted)
              && machine.hasDevice("wt-")
          ? Optional.of(connect(tunnelAddress(self.get()), tunnelAddress(other)))
          : Optional.empty();
    }
    return other
        .ingressAddress()
        .filter(ip ->
            machine.hasDevice("wx-")
                && swarm.appliedNetworks().stream()
                    .anyMatch(row -> row.ingress() && !row.encrypted() && row.has(ip)))
        .map(ip -> connect(BRIDGE, ip));
  }

  /** Tests the tunnel with UDP, which unlike TCP is refused before the remote firewall sees it. */
  private static boolean refusesDatagrams(NodeRow other) {
    return other
        .ingressAddress()
        .filter(ip ->
            Probes.udp(new InetSocketAddress(BRIDGE, 0), new Endpoint(ip, ANY_PORT)).isAnswer())
        .isPresent();
  }

  private static Probes.PortReply connect(String from, String to) {
    return Probes.tcp(Optional.of(from), new Endpoint(to, ANY_PORT));
  }

  private static String tunnelAddress(NodeRow node) {
    return Ipv4.text(TUNNEL + node.number());
  }

  /** Probes a UDP port. A blocked WireGuard port only warns until a network uses it. */
  private static Finding probeUdp(PortFindings verdicts, boolean encrypted, Listens listens) {
    return verdicts.datagram(
        encrypted ? ENCRYPTED : OVERLAYS,
        Probes.udp(verdicts.at()),
        listens,
        encrypted && listens != Listens.YES ? Level.WARN : Level.FAIL);
  }

  private PortFindings udp(String name, String host, boolean encrypted) {
    return verdicts(name, new Endpoint(host, encrypted ? TUNNEL_PORT : swarm.dataPathPort()));
  }

  private PortFindings verdicts(String name, Endpoint at) {
    return new PortFindings(
        name, at, Firewall.of(machine), Probes.sourceTowards(at).orElse("ADDRESS"));
  }
}

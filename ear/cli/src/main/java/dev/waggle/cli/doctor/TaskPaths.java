package dev.waggle.cli.doctor;

import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.node.ResourceText;
import dev.waggle.node.host.LinkedNamespaces;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks that this machine's containers resolve names and reach tasks. Packets from the host pass
 * other firewall chains, so these probes start in a container's network namespace.
 */
record TaskPaths(Machine machine, KnownSwarm swarm) {
  static final String SUBJECT = "firewall";
  private static final int DNS = 53;
  private static final int MAX_NETWORKS = 8;
  private static final Pattern VETH =
      Pattern.compile(" master wb-(\\w+) .* link-netnsid ([0-9]{1,9})");

  private record Probe(String pid, NetworkRow network, String address, int port) {
    String failureText() {
      return port == DNS
          ? "a container on " + network.name() + " resolves no name"
          : "a container on " + network.name() + " does not reach " + address;
    }
  }

  /** Returns no findings without root, or if no local container is on an overlay. */
  List<Finding> check() {
    List<Probe> probes = machine.isRoot() && machine.hasDevice("wb-") ? probes() : List.of();
    if (probes.isEmpty()) {
      return List.of();
    }
    List<String> command =
        new ArrayList<>(
            List.of("bash", "-c", script(), "paths.sh", Integer.toString(swarm.dataPathPort())));
    probes.forEach(
        one -> command.addAll(List.of(one.pid(), one.address(), Integer.toString(one.port()))));
    List<String> output = machine.output(command).lines().toList();
    if (!output.contains("ended")) {
      return List.of(
          Finding.unknown(
              SUBJECT, "the containers' paths could not be tried in time", "waggle doctor"));
    }
    List<Finding> drops =
        DroppedPacket.parse(output).stream().map(DroppedPacket::finding).distinct().toList();
    if (!drops.isEmpty()) {
      return drops;
    }
    return List.of(
        probes.stream()
            .filter(one -> !output.contains("answered " + one.address() + " " + one.port()))
            .findFirst()
            .map(this::unanswered)
            .orElse(
                Finding.ok(
                    SUBJECT,
                    "containers resolve names"
                        + (probes.stream().allMatch(one -> one.port() == DNS)
                            ? ""
                            : " and reach tasks"))));
  }

  /** Only warns, because the container may have exited, or have a firewall of its own. */
  private Finding unanswered(Probe probe) {
    String remedy =
        swarm.table().members().stream()
            .filter(member ->
                !isLocal(member)
                    && member
                        .addressOn(probe.network().id())
                        .filter(probe.address()::equals)
                        .isPresent())
            .flatMap(member -> swarm.row(member.node()).stream())
            .map(node -> "waggle doctor   # on " + node.hostname())
            .findFirst()
            .orElse("iptables-legacy -S   # its rules are not traced");
    return Finding.warn(
        SUBJECT, probe.failureText() + ", though no rule here was seen to drop the probe", remedy);
  }

  private List<Probe> probes() {
    List<MatchResult> veths =
        VETH.matcher(machine.output(List.of("ip", "-o", "link", "show", "type", "veth")))
            .results()
            .toList();
    Map<Integer, String> pids = LinkedNamespaces.pids(machine.output(LinkedNamespaces.COMMAND));
    return swarm.table().networks().stream()
        .flatMap(network ->
            veths.stream()
                .filter(veth -> network.id().value().startsWith(veth.group(1)))
                .flatMap(veth -> Stream.ofNullable(pids.get(Integer.valueOf(veth.group(2)))))
                .limit(1)
                .map(pid -> new Probe(pid, network, network.gateway(), DNS)))
        .limit(MAX_NETWORKS)
        .flatMap(query -> Stream.concat(Stream.of(query), tcpProbes(query.pid(), query.network())))
        .toList();
  }

  private Stream<Probe> tcpProbes(String pid, NetworkRow network) {
    Stream<MemberRow> serving =
        swarm.table().members().stream()
            .filter(member ->
                member.trafficState() == MemberRow.TrafficState.SERVING && !member.isLease());
    if (network.ingress()) { // the ingress network reaches only published ports
      return serving
          .flatMap(member -> member.ports().stream())
          .filter(port -> port.protocol() == PortProtocol.TCP && port.published() != DNS)
          .limit(1)
          .map(port -> new Probe(pid, network, network.gateway(), port.published()));
    }
    // Probe two tasks, because one may be the probing container itself.
    List<Probe> probes =
        serving
            .sorted(Comparator.comparing(this::isLocal))
            .flatMap(member -> member.addressOn(network.id()).stream())
            .limit(2)
            .map(address -> new Probe(pid, network, address, Reachability.ANY_PORT))
            .toList();
    return probes.size() < 2 ? Stream.empty() : probes.stream();
  }

  private boolean isLocal(MemberRow member) {
    return swarm.self().filter(self -> self.nodeId().equals(member.node())).isPresent();
  }

  private static String script() {
    return ResourceText.read(TaskPaths.class, "paths.sh");
  }
}

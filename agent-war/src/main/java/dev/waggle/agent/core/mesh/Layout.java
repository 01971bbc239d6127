package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.mesh.MeshPlan.Backend;
import dev.waggle.agent.core.mesh.MeshPlan.HostPort;
import dev.waggle.agent.core.mesh.MeshPlan.Neighbour;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Subnet;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NodeRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The machines and networks. Derives each container's neighbour and load balancer entries. */
final class Layout {
  private final NodeId self;
  private final List<NodeRow> nodes;
  private final List<NetworkRow> rows;
  private final Machines machines;
  private final Map<NetworkId, NetworkRow> networks = new HashMap<>();
  private final List<NetworkRow> ingress;

  /**
   * @throws NetworkFailure if the table does not name this node
   */
  Layout(DesiredNetworks desired) {
    self = desired.self();
    nodes = desired.table().nodes();
    rows = desired.table().networks();
    machines = new Machines(desired);
    rows.forEach(network -> networks.put(network.id(), network));
    ingress = rows.stream().filter(NetworkRow::ingress).toList();
  }

  boolean matches(DesiredNetworks desired) {
    return self.equals(desired.self())
        && nodes.equals(desired.table().nodes())
        && rows.equals(desired.table().networks());
  }

  Machines machines() {
    return machines;
  }

  List<NetworkRow> ingress() {
    return ingress;
  }

  Optional<NetworkRow> network(NetworkId id) {
    return Optional.ofNullable(networks.get(id));
  }

  /** Matches the members whose derived entries may differ between the two layouts. */
  Predicate<MemberRow> affectedMembers(Layout other) {
    Set<NodeId> changedNodes =
        Stream.concat(nodes.stream(), other.nodes.stream())
            .map(NodeRow::id)
            .filter(node -> !traits(node).equals(other.traits(node)))
            .collect(Collectors.toSet());
    Set<NetworkId> changedNetworks =
        Stream.concat(rows.stream(), other.rows.stream())
            .map(NetworkRow::id)
            .filter(network -> !traits(network).equals(other.traits(network)))
            .collect(Collectors.toSet());
    return member ->
        member.service().isEmpty()
            || (!changedNodes.isEmpty() && changedNodes.contains(member.node()))
            || (!changedNetworks.isEmpty()
                && member.addresses().stream()
                    .anyMatch(at -> changedNetworks.contains(at.network())));
  }

  /** Returns the fields of a node on which the derived entries depend. */
  private Optional<List<Object>> traits(NodeId node) {
    return machines
        .of(node)
        .map(it -> List.of(machines.isHere(node), it.address(), it.number(), it.otherAddresses()));
  }

  /** Returns the fields of a network on which the derived entries depend. */
  private Optional<List<Object>> traits(NetworkId id) {
    return network(id).map(it -> List.of(it.gateway(), it.encrypted(), ingress.indexOf(it)));
  }

  /** Returns the neighbours that do not depend on any member. */
  List<Neighbour> fixedNeighbours() {
    List<Neighbour> all = new ArrayList<>();
    // Add each node's slice of the subnet, so that new containers are reachable without a manager.
    for (NetworkRow network : rows) {
      network
          .slices()
          .forEach((node, slice) ->
              addresses(slice).forEach(ip -> addNeighbour(network, ip, new NodeId(node), all)));
    }
    // Add each machine to every ingress network, because replies find it by its MAC address.
    if (machines.here().ingressAddress().isPresent()) {
      for (NetworkRow network : ingress) {
        for (NodeRow other : machines.others()) {
          other
              .ingressAddress()
              .map(ip -> new Neighbour(network.id(), ip, Machines.mac(other), via(network, other)))
              .ifPresent(all::add);
        }
      }
    }
    return all;
  }

  private static Stream<String> addresses(String slice) {
    Subnet all = Subnet.of(slice);
    return LongStream.rangeClosed(all.first(), all.last()).mapToObj(Ipv4::text);
  }

  void addNeighbours(MemberRow member, List<Neighbour> to) {
    for (MemberRow.Address address : member.addresses()) {
      NetworkRow network = networks.get(address.network());
      if (network != null && foreignSlice(member, network, address.ip()).isEmpty()) {
        addNeighbour(network, address.ip(), member.node(), to);
      }
    }
  }

  /** Returns another machine's slice if a standalone container would steal an address from it. */
  Optional<String> foreignSlice(MemberRow member, NetworkRow network, String ip) {
    if (member.service().isPresent()) {
      return Optional.empty();
    }
    return network.slices().entrySet().stream()
        .filter(slice -> Subnet.of(slice.getValue()).contains(Ipv4.number(ip)))
        .filter(
            slice -> !machines.of(new NodeId(slice.getKey())).equals(machines.of(member.node())))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /** Emits a serving task's address on each network except ingress. */
  void targets(MemberRow task, BiConsumer<NetworkId, String> to) {
    if (serves(task)) {
      task.addresses().stream()
          .flatMap(address -> network(address.network()).stream())
          .filter(network -> !network.ingress())
          .map(NetworkRow::id)
          .distinct()
          .forEach(network -> to.accept(network, task.addressOn(network).orElseThrow()));
    }
  }

  /** Emits a serving task's backend for each of its published ports. */
  void backends(MemberRow task, BiConsumer<HostPort, Backend> to) {
    Optional<String> ip =
        ingress.stream().flatMap(network -> task.addressOn(network.id()).stream()).findFirst();
    if (serves(task) && ip.isPresent()) {
      NodeRow machine = machines.of(task.node()).orElseThrow();
      for (MeshPort port : task.ports()) {
        if (MeshPlanner.isPort(port.target())) {
          to.accept(
              MeshPlanner.hostPort(port),
              new Backend(ip.get(), port.target(), machine.address(), machine.otherAddresses()));
        }
      }
    }
  }

  private boolean serves(MemberRow task) {
    return task.trafficState() == MemberRow.TrafficState.SERVING
        && machines.of(task.node()).isPresent();
  }

  private void addNeighbour(NetworkRow network, String ip, NodeId node, List<Neighbour> to) {
    if (!machines.isHere(node) && !ip.equals(network.gateway())) {
      machines
          .of(node)
          .ifPresent(remote ->
              to.add(new Neighbour(network.id(), ip, Ipv4.mac(ip), via(network, remote))));
    }
  }

  private static String via(NetworkRow network, NodeRow machine) {
    return network.encrypted() ? Machines.tunnelAddress(machine) : machine.address();
  }
}

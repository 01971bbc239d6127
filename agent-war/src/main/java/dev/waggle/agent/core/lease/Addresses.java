package dev.waggle.agent.core.lease;

import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Machine;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Subnet;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.ServiceRow;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Who has which address of one attachable network, as far as this node knows. */
record Addresses(DesiredNetworks desired, NetworkRow row, AddressUse addressUse) {
  /** Returns this machine's slice of the subnet, from which the engine assigns addresses itself. */
  Optional<Subnet> slice() {
    return addressUse.range().isPresent()
        ? addressUse.range().filter(Slices.ofMachine(desired, row)::contains)
        : Slices.forNewNetwork(desired, row);
  }

  /** How many more containers the engine can start without a fixed address. */
  long freeInSlice() {
    long broadcast = Subnet.of(row.subnet()).last();
    return slice()
        .map(slice ->
            slice.size() - (slice.contains(broadcast) ? 1 : 0) - addressUse.runningIn(slice))
        .orElse(0L);
  }

  boolean isHostAddress(String ip) {
    Subnet subnet = Subnet.of(row.subnet());
    long number = Ipv4.parse(ip).orElse(-1);
    return row.pools().map(pools -> pools.hasHost(number)).orElse(subnet.hasHost(number));
  }

  /** Whether the address lies in a slice of this machine, even one that the leader wants back. */
  boolean isInSlice(String ip) {
    return Slices.ofMachine(desired, row).stream()
        .anyMatch(slice -> slice.contains(Ipv4.number(ip)));
  }

  /** The leases of this machine's nodes. */
  Stream<MemberRow> leases() {
    List<NodeId> localNodes = Machine.nodes(desired);
    return desired.table().members().stream()
        .filter(member -> member.isLease() && localNodes.contains(member.node()))
        .filter(member -> member.addressOn(row.id()).isPresent());
  }

  boolean has(MemberRow member, String ip) {
    return member.addressOn(row.id()).equals(Optional.of(ip));
  }

  /** Names the gateway, service or task that has the address. These never give it up on request. */
  Optional<String> permanentHolder(String ip) {
    if (ip.equals(row.gateway())) {
      return Optional.of("the gateway");
    }
    for (ServiceRow service : desired.table().services()) {
      if (service.networks().stream()
          .anyMatch(on -> on.network().equals(row.id()) && on.vip().equals(Optional.of(ip)))) {
        return Optional.of("service " + service.name());
      }
    }
    return desired.table().members().stream()
        .filter(member -> member.service().isPresent() && has(member, ip))
        .findFirst()
        .map(task -> "task " + task.names().stream().findFirst().orElse(task.id()));
  }

  /** The other machine that has the address for its standalone containers. */
  Optional<String> otherHolder(String ip) {
    List<NodeId> localNodes = Machine.nodes(desired);
    for (MemberRow member : desired.table().members()) {
      if (!localNodes.contains(member.node()) && has(member, ip)) {
        return Optional.of("a container on node " + hostname(member.node()));
      }
    }
    return row.slices().entrySet().stream()
        .filter(slice -> !localNodes.contains(new NodeId(slice.getKey())))
        .filter(slice -> Subnet.of(slice.getValue()).contains(Ipv4.number(ip)))
        .findFirst()
        .map(slice ->
            "the range %s of node %s"
                .formatted(slice.getValue(), hostname(new NodeId(slice.getKey()))));
  }

  private String hostname(NodeId id) {
    return desired.table().nodes().stream()
        .filter(node -> node.id().equals(id))
        .findFirst()
        .map(NodeRow::hostname)
        .orElse(id.value());
  }
}

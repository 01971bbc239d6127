package dev.waggle.manager.core.commands.node;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.net.HostAndPort;
import dev.waggle.model.net.IpVersion;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.ReportLimits;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Refuses a mix of IPv4 and IPv6 that cannot work. Every node must reach every manager, and a VXLAN
 * device has peers of one family. The managers and the data path may have different families.
 */
public final class MixedAddresses {
  private MixedAddresses() {}

  /**
   * Why the machine cannot join; empty if it can.
   *
   * @param source the address that its request comes from
   */
  public static Optional<Rejection> joinRefusal(
      ClusterState state, Role role, String source, String advertised, Optional<String> dataPath) {
    String dataAddress = dataPath.orElse(advertised);
    // A worker only has to dial the managers, and any of its addresses shows that it can.
    List<String> candidates =
        role == Role.MANAGER ? List.of(advertised) : List.of(advertised, source, dataAddress);
    return otherFamily(managers(state), candidates)
        .map(family ->
            "the managers advertise %s addresses, and this node advertises %s: %s as --advertise-addr"
                .formatted(family, host(advertised), FrozenText.JOIN_WITH.text(family)))
        .or(() ->
            otherFamily(dataPaths(state), List.of(dataAddress))
                .map(family ->
                    "the swarm's overlay networks run over %s, and this node's data path address is %s: %s as --data-path-addr"
                        .formatted(family, host(dataAddress), FrozenText.JOIN_WITH.text(family))))
        .map(Rejection::badParameter);
  }

  /** Whether {@link #joinRefusal} has refused a node for lack of IPv4. */
  public static boolean asksForIpv4(Rejection refusal) {
    return FrozenText.JOIN_WITH.find(refusal.message(), 1).equals(Optional.of("IPv4"));
  }

  /** Why the node cannot be given that role; empty if it can. */
  static Optional<Rejection> promotionRefusal(ClusterState state, Node node, Role newRole) {
    if (newRole != Role.MANAGER || node.spec().wantedRole() == newRole) {
      return Optional.empty();
    }
    return node.bookkeeping()
        .clusterAddr()
        .flatMap(advertised ->
            otherFamily(managers(state), List.of(advertised))
                .map(family ->
                    "the managers advertise %s addresses, and node %s advertises %s: let it leave, and join with an %1$s address as --advertise-addr"
                        .formatted(family, node.id(), host(advertised))))
        .map(Rejection::failedPrecondition);
  }

  private static Stream<String> managers(ClusterState state) {
    return members(state)
        .filter(node -> node.role() == Role.MANAGER)
        .flatMap(node -> node.bookkeeping().clusterAddr().stream());
  }

  private static Stream<String> dataPaths(ClusterState state) {
    return members(state)
        .flatMap(node -> node.bookkeeping().network().stream())
        .map(NodeNetwork::reported)
        .filter(report -> report.overlayReady() && !report.local())
        .map(NodeNetwork.Reported::address);
  }

  /** Skips former members: a backup may have been restored on machines of the other family. */
  private static Stream<Node> members(ClusterState state) {
    return state.nodes().stream().filter(node -> NodeConditions.isMember(state, node));
  }

  /** The swarm's family, if the node has only the other one. */
  private static Optional<IpVersion> otherFamily(Stream<String> swarm, List<String> node) {
    List<IpVersion> swarmFamilies = families(swarm);
    List<IpVersion> nodeFamilies = families(node.stream());
    return nodeFamilies.isEmpty() || swarmFamilies.stream().anyMatch(nodeFamilies::contains)
        ? Optional.empty()
        : swarmFamilies.stream().findFirst();
  }

  private static List<IpVersion> families(Stream<String> addresses) {
    return addresses.flatMap(address -> IpVersion.of(address).stream()).distinct().toList();
  }

  private static String host(String address) {
    return ReportLimits.text(HostAndPort.parseWithDefault(address).host());
  }
}

package dev.waggle.agent.core.network;

import dev.waggle.dispatch.network.MemberRow;
import dev.waggle.dispatch.network.MemberRow.Duty;
import dev.waggle.dispatch.network.NetworkRow;
import dev.waggle.dispatch.network.NetworkTable;
import dev.waggle.dispatch.network.NodeRow;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What a node knows better than the table that it was told. */
public final class TableCorrections {
  private TableCorrections() {}

  /** Without ingress while nothing uses any network: such a swarm leaves its hosts alone. */
  public static NetworkTable needed(NetworkTable table) {
    boolean idle =
        table.members().isEmpty()
            && table.networks().stream().allMatch(NetworkRow::ingress)
            && table.services().stream().allMatch(service -> service.ports().isEmpty());
    return idle ? table.withNetworks(List.of()) : table;
  }

  /** Without these networks. */
  public static NetworkTable without(NetworkTable table, Set<NetworkId> networks) {
    return table.withNetworks(
        table.networks().stream().filter(row -> !networks.contains(row.id())).toList());
  }

  /**
   * With no member serving that has ended here, or whose machine is silent. The last tasks of a
   * service stay in spite of silence: it may be the question that gets lost.
   *
   * @param ended ids of this node's tasks
   * @param alive by address, what this node has found out itself; else the leader's word counts
   */
  public static NetworkTable living(
      NetworkTable table, NodeId self, Set<String> ended, Map<String, Boolean> alive) {
    Set<NodeId> silent =
        table.nodes().stream()
            .filter(
                node ->
                    !node.id().equals(self)
                        && !alive.getOrDefault(node.address(), node.reachable()))
            .map(NodeRow::id)
            .collect(Collectors.toSet());
    Set<Optional<ServiceId>> served = new HashSet<>();
    for (MemberRow member : table.members()) {
      if (member.duty() == Duty.SERVING
          && !ended.contains(member.id())
          && !silent.contains(member.node())) {
        served.add(member.service());
      }
    }
    Predicate<MemberRow> gone =
        member ->
            ended.contains(member.id())
                || silent.contains(member.node()) && served.contains(member.service());
    return table.withMembers(
        table.members().stream()
            .map(
                member ->
                    member.duty() == Duty.SERVING && gone.test(member)
                        ? member.withDuty(Duty.LEAVING)
                        : member)
            .toList());
  }
}

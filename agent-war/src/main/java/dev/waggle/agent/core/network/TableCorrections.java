package dev.waggle.agent.core.network;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Adjusts the leader's network table with what the node knows locally. */
public final class TableCorrections {
  private TableCorrections() {}

  /** Drops ingress while no network is in use, so that such a swarm leaves its hosts untouched. */
  public static NetworkTable withoutIdleIngress(NetworkTable table) {
    boolean idle =
        table.members().isEmpty()
            && table.networks().stream().allMatch(NetworkRow::ingress)
            && table.services().stream().allMatch(service -> service.allPorts().isEmpty());
    return idle ? table.withNetworks(List.of()) : table;
  }

  public static NetworkTable without(NetworkTable table, Set<NetworkId> networks) {
    return table.withNetworks(
        table.networks().stream().filter(row -> !networks.contains(row.id())).toList());
  }

  /**
   * The ids of this node's tasks that get no more connections. A service's last task stays until
   * the leader drains it: the order to stop can overtake the table in which its successor serves.
   */
  public static Set<String> excludedTasks(
      NetworkTable table, Set<String> ended, Set<String> stopping) {
    if (stopping.isEmpty()) {
      return ended;
    }
    Set<Optional<ServiceId>> served =
        table.members().stream()
            .filter(member -> member.trafficState() == TrafficState.SERVING)
            .filter(member -> !ended.contains(member.id()) && !stopping.contains(member.id()))
            .map(MemberRow::service)
            .collect(Collectors.toSet());
    Set<String> excluded = new HashSet<>(ended);
    table.members().stream()
        .filter(member -> stopping.contains(member.id()) && served.contains(member.service()))
        .forEach(member -> excluded.add(member.id()));
    return excluded;
  }

  /**
   * Returns the table in which only a service's best-ranked members serve, per network. So its last
   * tasks keep serving even if they seem dead or unreachable, since the probe itself may be at
   * fault. A member that serves on only some of its networks gets a second row for the others. A
   * lost task has no addresses.
   *
   * @param ended ids of this node's ended tasks, which never serve
   * @param engineDown whether this node's engine does not answer
   */
  public static NetworkTable withBestMembers(
      DesiredNetworks desired, Set<String> ended, boolean engineDown, PeerProbes reach) {
    NetworkTable table = withoutLostAddresses(desired.table(), reach);
    MemberRanks ranks = new MemberRanks(desired, engineDown, reach);
    List<MemberRow> fromLeader = table.members();
    List<Integer> suspects = ranks.suspects(fromLeader, ended);
    if (suspects.isEmpty()) {
      return table;
    }
    List<MemberRow> members = new ArrayList<>(fromLeader.size());
    int next = 0;
    for (int at : suspects) {
      members.addAll(fromLeader.subList(next, at));
      next = at + 1;
      MemberRow member = fromLeader.get(at);
      if (ended.contains(member.id())) {
        members.add(member.withTrafficState(TrafficState.LEAVING));
      } else {
        split(member, ranks, members);
      }
    }
    members.addAll(fromLeader.subList(next, fromLeader.size()));
    return table.withMembers(members);
  }

  /**
   * A task is lost if it is to stop, and its machine answers neither the managers nor this node.
   * The leader keeps its addresses for a day, since it may still run, but its clients must not wait
   * that long. Its row stays, so that the probes go on.
   */
  private static NetworkTable withoutLostAddresses(NetworkTable table, PeerProbes reach) {
    Set<NodeId> silent =
        table.nodes().stream()
            .filter(node -> !node.reachable() && reach.missed(node))
            .map(NodeRow::id)
            .collect(Collectors.toSet());
    if (silent.isEmpty()) {
      return table;
    }
    return table.withMembers(
        table.members().stream()
            .map(member ->
                member.trafficState() == TrafficState.LEAVING
                        && member.service().isPresent()
                        && silent.contains(member.node())
                    ? member.withAddresses(List.of())
                    : member)
            .toList());
  }

  private static void split(MemberRow member, MemberRanks ranks, List<MemberRow> rows) {
    List<MemberRow.Address> outranked =
        member.addresses().stream().filter(at -> ranks.isOutranked(member, at.network())).toList();
    List<MemberRow.Address> rest =
        member.addresses().stream().filter(at -> !outranked.contains(at)).toList();
    if (outranked.isEmpty()) {
      rows.add(member);
    } else if (rest.stream().noneMatch(at -> ranks.hasNetwork(at.network()))) {
      rows.add(member.withTrafficState(TrafficState.LEAVING));
    } else if (ranks.isHere(member)) {
      rows.add(member); // the rules for local containers need a single row
    } else {
      rows.add(member.withAddresses(rest));
      rows.add(
          member
              .withId(member.id() + "/cut")
              .withAddresses(outranked)
              .withTrafficState(TrafficState.LEAVING));
    }
  }
}

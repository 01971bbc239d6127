package dev.waggle.agent.core.network;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NodeRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Ranks each service's tasks on each network by how reliably this node can reach them. */
final class MemberRanks {
  private final Map<NodeId, NodeRow> nodes = new HashMap<>();
  private final Map<NetworkId, NetworkRow> networks = new HashMap<>();
  private final Map<Group, Rank> best = new HashMap<>();
  private final NodeId self;
  private final Predicate<NodeRow> isHere;
  private final boolean hasIngress;
  private final boolean localSuspect;
  private final PeerProbes reach;

  /** Best first. SUSPECT means that nobody can confirm that the task still runs. */
  private enum Rank {
    HEALTHY,
    SUSPECT,
    UNREACHABLE
  }

  /**
   * @param network empty for ingress, whose networks serve the same ports
   */
  private record Group(Optional<ServiceId> service, Optional<NetworkId> network) {}

  MemberRanks(DesiredNetworks desired, boolean localSuspect, PeerProbes reach) {
    desired.table().nodes().forEach(node -> nodes.put(node.id(), node));
    desired.table().networks().forEach(network -> networks.put(network.id(), network));
    this.self = desired.self();
    this.isHere = Machine.has(desired);
    this.hasIngress = desired.table().networks().stream().anyMatch(NetworkRow::ingress);
    this.localSuspect = localSuspect;
    this.reach = reach;
  }

  /**
   * Returns the indexes of the serving members that have ended or may be outranked. Ranks those,
   * and only as many other members as it takes to find a better one.
   */
  List<Integer> suspects(List<MemberRow> members, Set<String> ended) {
    Set<NodeId> impaired =
        nodes.values().stream()
            .filter(this::isImpaired)
            .map(NodeRow::id)
            .collect(Collectors.toSet());
    List<Integer> suspects = new ArrayList<>();
    if (impaired.isEmpty() && ended.isEmpty()) {
      return suspects;
    }
    for (int i = 0; i < members.size(); i++) {
      MemberRow member = members.get(i);
      if (member.trafficState() != MemberRow.TrafficState.SERVING) {
        continue;
      }
      if (!ended.isEmpty() && ended.contains(member.id())) {
        suspects.add(i);
      } else if (!impaired.isEmpty() && impaired.contains(member.node())) {
        suspects.add(i);
        add(member);
      }
    }
    findBetter(members, ended);
    return suspects;
  }

  private void findBetter(List<MemberRow> members, Set<String> ended) {
    Map<Optional<ServiceId>, Set<Group>> unresolved = new HashMap<>();
    best.forEach((group, rank) -> {
      if (rank != Rank.HEALTHY) {
        unresolved.computeIfAbsent(group.service(), _ -> new HashSet<>()).add(group);
      }
    });
    for (int i = 0; i < members.size() && !unresolved.isEmpty(); i++) {
      MemberRow member = members.get(i);
      Set<Group> groups = unresolved.get(member.service());
      if (groups != null
          && member.trafficState() == MemberRow.TrafficState.SERVING
          && !ended.contains(member.id())) {
        add(member);
        groups.removeIf(group -> best.get(group) == Rank.HEALTHY);
        if (groups.isEmpty()) {
          unresolved.remove(member.service());
        }
      }
    }
  }

  /** False only if {@link #rank} gives the node's members the best rank on every network. */
  private boolean isImpaired(NodeRow node) {
    return node.suspect()
        || !node.broken().isEmpty()
        || (hasIngress && node.ingressAddress().isEmpty())
        || (localSuspect && isHere.test(node))
        || !reach.reachesOnAllNetworks(node);
  }

  private void add(MemberRow member) {
    for (MemberRow.Address at : member.addresses()) {
      best.merge(
          group(member, at.network()),
          rank(member, at.network()),
          (one, other) -> one.compareTo(other) <= 0 ? one : other);
    }
  }

  /** Whether the member's service has a better member on that network. */
  boolean isOutranked(MemberRow member, NetworkId network) {
    return rank(member, network) != best.get(group(member, network));
  }

  private Group group(MemberRow member, NetworkId network) {
    return new Group(member.service(), Optional.of(network).filter(id -> !isIngress(id)));
  }

  private boolean isIngress(NetworkId id) {
    NetworkRow network = networks.get(id);
    return network != null && network.ingress();
  }

  /** Whether the network is in effect on this node. */
  boolean hasNetwork(NetworkId network) {
    return networks.containsKey(network);
  }

  boolean isHere(MemberRow member) {
    NodeRow node = nodes.get(member.node());
    return node != null && isHere.test(node);
  }

  private Rank rank(MemberRow member, NetworkId id) {
    NodeRow node = nodes.get(member.node());
    NetworkRow network = networks.get(id);
    if (node == null || network == null) {
      return Rank.HEALTHY;
    }
    boolean here = isHere.test(node);
    boolean lacksNetwork =
        network.ingress()
            ? node.ingressAddress().isEmpty() || node.broken().stream().anyMatch(this::isIngress)
            : node.broken().contains(id);
    if (!node.id().equals(self) && (!reach.reaches(node, network) || (lacksNetwork && !here))) {
      return Rank.UNREACHABLE;
    }
    // Standalone containers are never suspect: nothing can replace them. For local tasks this
    // node's own view counts, not the leader's.
    return member.service().isPresent() && (here ? localSuspect : node.suspect())
        ? Rank.SUSPECT
        : Rank.HEALTHY;
  }
}

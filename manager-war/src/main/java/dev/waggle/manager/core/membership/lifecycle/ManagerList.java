package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RaftMembership;
import java.util.List;
import java.util.Optional;

/** The managers' addresses from the state. Nodes store them to reconnect after a restart. */
public record ManagerList(List<ManagerAddress> managers, List<RaftMembership.Voter> voters) {

  public static ManagerList of(ClusterState state) {
    List<Node> withRaftId =
        state.nodes().stream().filter(node -> node.bookkeeping().raftId().isPresent()).toList();
    return new ManagerList(
        withRaftId.stream().flatMap(node -> address(node).stream()).toList(),
        withRaftId.stream().flatMap(node -> voter(node).stream()).toList());
  }

  /** Returns managers without a raft id: dropped by --force-new-cluster, or being demoted. */
  static List<ManagerAddress> formerVoters(ClusterState state) {
    return state.nodes().stream()
        .filter(node -> node.role() == Role.MANAGER && node.bookkeeping().raftId().isEmpty())
        .flatMap(node -> address(node).stream())
        .toList();
  }

  /** Returns the node's address if it is a manager, whether it votes or not. */
  public static Optional<ManagerAddress> manager(ClusterState state, NodeId id) {
    return state
        .nodes()
        .get(id)
        .filter(node -> node.role() == Role.MANAGER)
        .flatMap(ManagerList::address);
  }

  private static Optional<ManagerAddress> address(Node node) {
    return node.bookkeeping().clusterAddr().map(addr -> new ManagerAddress(node.id(), addr));
  }

  private static Optional<RaftMembership.Voter> voter(Node node) {
    Node.Bookkeeping internal = node.bookkeeping();
    return internal
        .raftId()
        .flatMap(id -> internal.raftAddr().map(addr -> new RaftMembership.Voter(id, addr)));
  }

  /**
   * Returns the identity updated with this list; empty if it is unchanged, or if the list lacks
   * this manager. That has two causes. A demoted manager still votes, so it must stay among its
   * stored voters for a lost log to count as damage. Or a joining manager's state is still
   * outdated.
   */
  Optional<NodeIdentity> applyTo(NodeIdentity identity) {
    return identity
        .raftMember()
        .map(member -> member.withVoters(voters))
        .filter(RaftMembership::includesSelf)
        .map(member -> identity.withManagers(managers).withRaftMember(member))
        // An identity that looks like an unfinished init would lose its log at a locked start.
        .filter(next -> !next.equals(identity) && !SwarmFounding.isUnfinished(next));
  }

  /** The identity with its own entries among managers and voters set to its listeners. */
  static NodeIdentity withOwnAddresses(NodeIdentity self) {
    ManagerAddress own = new ManagerAddress(self.nodeId(), self.listeners().advertise());
    NodeIdentity moved =
        self.withManagers(
            self.managers().stream()
                .map(one -> one.nodeId().equals(own.nodeId()) ? own : one)
                .toList());
    return moved.withRaftMember(
        self.raftMember().map(member -> withOwnAddr(member, self.listeners().raft())));
  }

  private static RaftMembership withOwnAddr(RaftMembership member, String addr) {
    RaftMembership.Voter own = new RaftMembership.Voter(member.raftId(), addr);
    return member.withVoters(
        member.voters().stream()
            .map(one -> one.raftId().equals(own.raftId()) ? own : one)
            .toList());
  }
}

package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeStatus;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.RaftMembership;
import java.util.Optional;
import java.util.OptionalLong;

/** Internal commands that change managers' roles and raft ids. All are safe to retry. */
public final class RoleCommands {
  private RoleCommands() {}

  /** Makes a demoted manager a worker, once it has been removed from the voters. */
  public static Command<NodeId> finishDemotion(NodeId id) {
    return (draft, context) ->
        ClusterCommands.withNode(
            draft,
            id,
            node -> {
              if (RoleStep.isBeingDemoted(node)) {
                Node.Bookkeeping worker =
                    node.bookkeeping()
                        .withObservedRole(Role.WORKER)
                        .withMembership(Node.Bookkeeping.ACCEPTED)
                        .withDemotedEpoch(OptionalLong.of(ClusterCommands.epoch(draft)));
                draft.put(node.withBookkeeping(worker).withUpdatedAt(context.wallClock()));
              }
              return Verdict.accepted(id);
            });
  }

  /** Gives a new raft id to a manager that lost its log. Its old id is then evicted. */
  public static Command<Admitted> readmit(NodeId manager) {
    return (draft, context) ->
        ClusterCommands.withCluster(
            draft,
            cluster ->
                ClusterCommands.withNode(
                    draft, manager, node -> readmit(cluster, node, draft, context)));
  }

  private static Verdict<Admitted> readmit(
      Cluster cluster, Node node, Draft draft, DecisionContext context) {
    if (node.bookkeeping().raftId().isEmpty()) {
      return Verdict.refused(
          Rejection.failedPrecondition("node " + node.id() + " is not a manager"));
    }
    Optional<String> raftId = Optional.of(RaftNumbers.next(draft, cluster, node.id(), context));
    draft.put(
        node.withBookkeeping(node.bookkeeping().withRaft(raftId, node.bookkeeping().raftAddr()))
            .withUpdatedAt(context.wallClock()));
    return Verdict.accepted(new Admitted(node.id(), raftId));
  }

  /**
   * Starts a new epoch from one manager's data. Services, tasks and nodes are kept. The other
   * managers stop being voters, and return only by demotion or a new join. The forcing node stays a
   * manager even if it was being demoted, since no other could promote it.
   *
   * @param self the forcing manager; refused if its node was removed
   * @param voter its raft id and current Raft address
   */
  public static Command<NodeId> forceNewEpoch(
      NodeId self, long epoch, String clusterAddr, RaftMembership.Voter voter) {
    return (draft, context) ->
        ClusterCommands.withCluster(
            draft,
            cluster ->
                ClusterCommands.withNode(
                    draft,
                    self,
                    node -> {
                      draft.put(
                          cluster
                              .withBookkeeping(inEpoch(cluster.bookkeeping(), epoch, context))
                              .withUpdatedAt(context.wallClock()));
                      draft.state().nodes().stream()
                          .filter(other -> !other.id().equals(self))
                          .filter(other -> other.bookkeeping().raftId().isPresent())
                          .toList()
                          .forEach(other -> draft.put(withoutRaftId(other, context)));
                      draft.put(asVoter(node, clusterAddr, voter, context));
                      // The other managers may have ended console sessions in the meantime.
                      draft.state().consoleSessions().stream().toList().forEach(draft::remove);
                      // They may also have taken a move back, so that its copy is outdated.
                      draft
                          .state()
                          .nodes()
                          .forEach(any -> draft.put(any.withMove(Optional.empty())));
                      return Verdict.accepted(self);
                    }));
  }

  /**
   * Sets the epoch. After a restore, also resets the restore time: missing nodes are still asked to
   * rejoin, and they refuse a restore that is older than their last contact with a leader.
   */
  private static Cluster.Bookkeeping inEpoch(
      Cluster.Bookkeeping internal, long epoch, DecisionContext context) {
    Optional<Cluster.Restoration> restarted =
        internal
            .restoration()
            .map(was -> was.withRestoredAt(was.restoredAt().map(_ -> context.wallClock())))
            .map(was -> was.withOriginalManager(Optional.empty()));
    return internal.withEpoch(epoch).withRestoration(restarted);
  }

  /** Records a manager's new addresses. Its raft id stays the same. */
  public static Command<NodeId> updateAddresses(
      NodeId manager, String host, String clusterAddr, String raftAddr) {
    return (draft, context) ->
        ClusterCommands.withNode(
            draft,
            manager,
            node -> updateAddresses(node, host, clusterAddr, raftAddr, draft, context));
  }

  private static Verdict<NodeId> updateAddresses(
      Node node,
      String host,
      String clusterAddr,
      String raftAddr,
      Draft draft,
      DecisionContext context) {
    Node.Bookkeeping internal = node.bookkeeping();
    if (internal.raftId().isEmpty()) {
      return Verdict.refused(
          Rejection.failedPrecondition("node " + node.id() + " is not a manager"));
    }
    Node.Bookkeeping updated =
        internal.withRaft(internal.raftId(), Optional.of(raftAddr)).withClusterAddr(clusterAddr);
    if (!updated.equals(internal)) {
      NodeStatus status = node.status();
      draft.put(
          node.withBookkeeping(updated)
              .withStatus(new NodeStatus(status.state(), status.message(), Optional.of(host)))
              .withUpdatedAt(context.wallClock()));
    }
    return Verdict.accepted(node.id());
  }

  private static Node asVoter(
      Node node, String clusterAddr, RaftMembership.Voter voter, DecisionContext context) {
    Node.Bookkeeping updated =
        node.bookkeeping()
            .withObservedRole(Role.MANAGER)
            .withMembership(Node.Bookkeeping.ACCEPTED)
            .withRaft(Optional.of(voter.raftId()), Optional.of(voter.addr()))
            .withClusterAddr(clusterAddr);
    NodeSpec wanted =
        node.spec().wantedRole() == Role.MANAGER ? node.spec() : node.spec().withRole(Role.MANAGER);
    return updated.equals(node.bookkeeping()) && wanted.equals(node.spec())
        ? node
        : node.withSpec(wanted).withBookkeeping(updated).withUpdatedAt(context.wallClock());
  }

  private static Node withoutRaftId(Node node, DecisionContext context) {
    return node.withBookkeeping(node.bookkeeping().withRaft(Optional.empty(), Optional.empty()))
        .withUpdatedAt(context.wallClock());
  }
}

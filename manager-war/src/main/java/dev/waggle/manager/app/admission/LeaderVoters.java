package dev.waggle.manager.app.admission;

import dev.waggle.manager.adapter.raft.RaftGroup;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.membership.cluster.Admitted;
import dev.waggle.manager.core.membership.cluster.RoleCommands;
import dev.waggle.manager.core.membership.lifecycle.ManagerList;
import dev.waggle.manager.core.raft.RaftStatus;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.ByStore;
import dev.waggle.manager.core.state.Rejection.StoreCode;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.protocol.RaftMembership;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The leader's side of adding managers to the Raft voters and removing them. */
final class LeaderVoters {
  private static final long TIMEOUT_SECONDS = 6;
  private final CurrentManager current;

  LeaderVoters(CurrentManager current) {
    this.current = current;
  }

  /** Returns the current voters, without managers that are still being admitted. */
  List<RaftMembership.Voter> currentVoters(ManagerList managerList) {
    List<String> voting = group().status().voters();
    return managerList.voters().stream().filter(voter -> voting.contains(voter.raftId())).toList();
  }

  /** Promotes a manager to voter once it has copied the log. */
  void addVoter(NodeId manager) {
    String raftId = raftId(node(current.read(), manager));
    if (!group().status().committedVoters().contains(raftId)) {
      await(group().addVoter(raftId));
    }
  }

  /**
   * Gives a new raft id to a manager that can no longer vote with its old one. Removes the old id
   * first, so that a crash in between leaves no orphaned voter.
   */
  RaftMembership readmit(NodeId manager) {
    Optional<String> oldId = node(current.read(), manager).bookkeeping().raftId();
    RaftStatus status = group().status();
    if (oldId.filter(status.reachable()::contains).isPresent()) {
      throw new RejectedException(
          Rejection.failedPrecondition(
              "manager "
                  + manager
                  + " is still an active Raft member as "
                  + oldId.get()
                  + ": stop it first"));
    }
    oldId.filter(status.voters()::contains).ifPresent(id -> await(group().removeVoter(id)));
    Admitted admitted = current.submit(RoleCommands.readmit(manager));
    return new RaftMembership(
        admitted.raftId().orElseThrow(() -> new AssertionError(manager + " without a raft id")),
        currentVoters(ManagerList.of(current.stale())));
  }

  /** Takes a manager out of the voters, if the rest has a majority. */
  void removeVoter(NodeId manager) {
    String raftId = raftId(node(current.read(), manager));
    RaftStatus status = group().status();
    if (!status.voters().contains(raftId)) {
      return;
    }
    List<String> rest = status.voters().stream().filter(id -> !id.equals(raftId)).toList();
    long reachableCount = rest.stream().filter(status.reachable()::contains).count();
    if (reachableCount < rest.size() / 2 + 1) {
      throw new RejectedException(
          Rejection.failedPrecondition(
              "can't remove member from the raft: this would result in a loss of quorum"));
    }
    await(group().removeVoter(raftId));
  }

  private static void await(Future<Void> change) {
    try {
      change.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unavailable(e);
    } catch (Exception e) {
      throw unavailable(e.getCause() == null ? e : e.getCause());
    }
  }

  private static RejectedException unavailable(Throwable cause) {
    return new RejectedException(
        new ByStore(StoreCode.UNAVAILABLE, String.valueOf(cause.getMessage())));
  }

  private RaftGroup group() {
    return current
        .group()
        .orElseThrow(() -> RejectedException.unavailable("this node is not a manager"));
  }

  private static String raftId(Node node) {
    return node.bookkeeping()
        .raftId()
        .orElseThrow(() ->
            new RejectedException(
                Rejection.failedPrecondition("node " + node.id() + " is not a manager")));
  }

  static Node node(ClusterState state, NodeId id) {
    return state
        .nodes()
        .get(id)
        .orElseThrow(() ->
            new RejectedException(new ByStore(StoreCode.NOT_FOUND, "node " + id + " not found")));
  }
}

package dev.waggle.manager.core.membership.cluster;

import dev.waggle.model.spec.Role;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.RenewGrant;
import java.util.Optional;

/** How a certificate renewal changes a node's role. */
public sealed interface RoleChange {
  /** The role is unchanged. {@code next} may have a new epoch and list of managers. */
  record SameRole(NodeIdentity next) implements RoleChange {}

  /** The role or the raft id changes, so the node's Raft log must be discarded. */
  record NewRole(NodeIdentity next) implements RoleChange {}

  /** The grant comes from another epoch and is ignored. {@code why} is for the operator. */
  record Foreign(String why) implements RoleChange {}

  /** Compares a node's stored identity with the leader's renewal grant. */
  static RoleChange of(NodeIdentity self, RenewGrant grant) {
    if (grant.epoch().count() < self.epoch().count()) {
      return new Foreign(
          "a manager from before --force-new-cluster (" + grant.epoch() + ") answered: remove it");
    }
    if (grant.epoch().count() == self.epoch().count() && !grant.epoch().equals(self.epoch())) {
      return new Foreign(
          "two managers ran --force-new-cluster independently ("
              + self.epoch()
              + " and "
              + grant.epoch()
              + "): keep one swarm, and make the nodes of the other leave");
    }
    if (deletesLogWithoutDemotion(self, grant)) {
      return new Foreign(
          "its swarm was restored or recreated from data that does not have this node as a manager, so this node's Raft log may be newer. To delete the log, run \"docker swarm leave --force\" here, and join again");
    }
    NodeIdentity updated = grant.managers().isEmpty() ? self : self.withManagers(grant.managers());
    if (grant.role() == Role.WORKER) {
      NodeIdentity worker = updated.withEpoch(grant.epoch());
      return self.raftMember().isEmpty()
          ? new SameRole(worker)
          : new NewRole(worker.withRole(Role.WORKER, Optional.empty()).withStage(Stage.MEMBER));
    }
    Optional<RaftMembership> member = grant.raftMember();
    boolean same =
        self.raftMember().map(RaftMembership::raftId).equals(member.map(RaftMembership::raftId))
            || member.isEmpty();
    return same
        ? new SameRole(self)
        : new NewRole(
            updated
                .withEpoch(grant.epoch())
                .withRole(Role.MANAGER, member)
                .withStage(Stage.SEATING));
  }

  /**
   * Returns whether the grant would delete the log although the operator demoted nobody. A later
   * epoch may stem from data older than this manager's promotion, so this log may be the last copy
   * of acknowledged writes. Older leaders do not report demotions, and are trusted.
   */
  private static boolean deletesLogWithoutDemotion(NodeIdentity self, RenewGrant grant) {
    long ownEpoch = self.epoch().count();
    return self.raftMember().isPresent()
        && grant.epoch().count() > ownEpoch
        && (grant.role() == Role.WORKER || grant.raftMember().isPresent())
        && grant.demotedEpoch().orElse(Long.MAX_VALUE) <= ownEpoch;
  }
}

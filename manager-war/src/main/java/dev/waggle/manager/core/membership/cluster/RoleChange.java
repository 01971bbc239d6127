package dev.waggle.manager.core.membership.cluster;

import dev.waggle.model.spec.Role;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftSeat;
import dev.waggle.protocol.RenewGrant;
import java.util.Optional;

/** What a node becomes by its next certificate. */
public sealed interface RoleChange {
  /**
   * It stays what it is, and shows the new certificate.
   *
   * @param next what it knows of the swarm now
   */
  record Keeps(NodeIdentity next) implements RoleChange {}

  /**
   * Another role, or another identity in the log: what it has of the log is not of use any more.
   *
   * @param next who it is then
   */
  record Becomes(NodeIdentity next) implements RoleChange {}

  /**
   * The answer is not of this epoch, and is not acted on.
   *
   * @param why for people
   */
  record Foreign(String why) implements RoleChange {}

  /** Compares who a member of a swarm is with what a leader says. */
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
    if (costsLogUnasked(self, grant)) {
      return new Foreign(
          "its swarm was restored or recreated from data that does not have this node as a manager, so this node's Raft log may be newer. To delete the log, run \"docker swarm leave --force\" here, and join again");
    }
    NodeIdentity now = grant.managers().isEmpty() ? self : self.withManagers(grant.managers());
    if (grant.role() == Role.WORKER) {
      NodeIdentity worker = now.withEpoch(grant.epoch());
      return self.seat().isEmpty()
          ? new Keeps(worker)
          : new Becomes(worker.withRole(Role.WORKER, Optional.empty()).withStage(Stage.MEMBER));
    }
    Optional<RaftSeat> seat = grant.seat();
    boolean same =
        self.seat().map(RaftSeat::raftId).equals(seat.map(RaftSeat::raftId)) || seat.isEmpty();
    return same
        ? new Keeps(self)
        : new Becomes(
            now.withEpoch(grant.epoch()).withRole(Role.MANAGER, seat).withStage(Stage.SEATING));
  }

  /**
   * A later epoch may stem from data that is older than this manager's promotion. Then the log here
   * may be the last copy of acknowledged writes, and only a demotion since is the operator's word.
   * An older leader does not tell.
   */
  private static boolean costsLogUnasked(NodeIdentity self, RenewGrant grant) {
    long own = self.epoch().count();
    return self.seat().isPresent()
        && grant.epoch().count() > own
        && (grant.role() == Role.WORKER || grant.seat().isPresent())
        && grant.demotedEpoch().orElse(Long.MAX_VALUE) <= own;
  }
}

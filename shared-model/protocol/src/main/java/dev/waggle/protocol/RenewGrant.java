package dev.waggle.protocol;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.Role;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The answer to a {@link RenewRequest}.
 *
 * @param certificate PEM text: the node's certificate, followed by any intermediates
 * @param root the swarm's current root CA, as PEM text
 * @param epoch the epoch of the answering manager
 * @param managers the current managers
 * @param raftMember a manager's raft id and the current voters; empty for a worker, and for a
 *     manager of an earlier epoch
 * @param lock a manager's autolock setting; empty for a worker
 * @param demotedEpoch the epoch in which the node was last demoted, or 0; empty from older versions
 */
public record RenewGrant(
    Role role,
    String certificate,
    String root,
    Epoch epoch,
    List<ManagerAddress> managers,
    Optional<RaftMembership> raftMember,
    Optional<LockSetting> lock,
    OptionalLong demotedEpoch) {
  public RenewGrant {
    managers = Copies.of(managers);
  }
}

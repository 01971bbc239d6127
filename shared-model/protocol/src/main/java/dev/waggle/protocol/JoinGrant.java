package dev.waggle.protocol;

import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.Role;
import java.util.List;
import java.util.Optional;

/**
 * The answer to a {@link JoinRequest}.
 *
 * @param certificate PEM text: the node's certificate, followed by any intermediates
 * @param addr the node's advertised address as the leader knows it now
 * @param raftMember a new manager's raft id and the other voters; empty for a worker
 * @param lock a manager's autolock setting; empty for a worker
 */
public record JoinGrant(
    NodeId nodeId,
    ClusterId clusterId,
    Role role,
    String certificate,
    String addr,
    Epoch epoch,
    List<ManagerAddress> managers,
    Optional<RaftMembership> raftMember,
    Optional<LockSetting> lock) {
  public JoinGrant {
    managers = Copies.of(managers);
  }
}

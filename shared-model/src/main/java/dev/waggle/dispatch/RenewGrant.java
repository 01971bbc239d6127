package dev.waggle.dispatch;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.Role;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The answer to a {@link RenewRequest}.
 *
 * @param certificate PEM text: the node's certificate, and what leads from it to the root
 * @param root PEM text of what the swarm trusts now
 * @param epoch the life of the swarm that the answer comes from
 * @param managers where they are now
 * @param seat of a manager: its raft id and those who vote now; empty for a worker, and for a
 *     manager of an earlier life of the swarm
 * @param lock how a manager is to keep its keys; empty for a worker, and from older versions
 * @param demotedEpoch the epoch in which the node was last demoted, or 0; empty from older versions
 */
public record RenewGrant(
    Role role,
    String certificate,
    String root,
    Epoch epoch,
    List<ManagerAddress> managers,
    Optional<RaftSeat> seat,
    Optional<LockSetting> lock,
    OptionalLong demotedEpoch) {
  public RenewGrant {
    managers = Copies.of(managers);
  }

  /** One that says nothing of autolock and demotions. */
  public RenewGrant(
      Role role,
      String certificate,
      String root,
      Epoch epoch,
      List<ManagerAddress> managers,
      Optional<RaftSeat> seat) {
    this(role, certificate, root, epoch, managers, seat, Optional.empty(), OptionalLong.empty());
  }
}

package dev.waggle.manager.core.membership.backup;

import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.EpochStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * The signs that a node's original swarm still runs, as reported by its managers.
 *
 * @param managerWithLeader the address of a manager that has a leader
 * @param aliveReason why there may be a leader again soon: a manager is locked, or waits for a
 *     quorum
 */
public record OldSwarmSigns(Optional<String> managerWithLeader, Optional<String> aliveReason) {
  public static final OldSwarmSigns NONE = new OldSwarmSigns(Optional.empty(), Optional.empty());

  /** Merges the reports of several managers. */
  public static OldSwarmSigns ofAll(List<OldSwarmSigns> all) {
    return new OldSwarmSigns(
        all.stream().flatMap(one -> one.managerWithLeader.stream()).findFirst(),
        all.stream().flatMap(one -> one.aliveReason.stream()).findFirst());
  }

  /** Evaluates a manager's answer. Epochs of other swarms are ignored. */
  public static OldSwarmSigns ofAnswer(String addr, EpochStatus answer, LongPredicate isOwnEpoch) {
    Optional<EpochStatus> status =
        Optional.of(answer).filter(peer -> isOwnEpoch.test(peer.count()));
    return new OldSwarmSigns(
        status.filter(EpochStatus::hasLeader).map(_ -> addr),
        status
            .filter(peer -> peer.lastIndex() > 0)
            .map(_ -> "its manager " + addr + " is online, and waits for a quorum"));
  }

  /** Evaluates a locked manager. Without an epoch, it counts as part of the node's swarm. */
  public static OldSwarmSigns ofLocked(
      String addr, Optional<Epoch> epoch, LongPredicate isOwnEpoch) {
    boolean own = epoch.map(peer -> isOwnEpoch.test(peer.count())).orElse(true);
    return new OldSwarmSigns(
        Optional.empty(),
        own ? Optional.of("its manager " + addr + " is online and locked") : Optional.empty());
  }
}

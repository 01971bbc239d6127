package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.model.id.NodeId;
import java.util.Optional;

/**
 * What one manager found when it asked a node's kernel.
 *
 * @param judge the manager that asked
 * @param answered accepted or refused; not answered is a time-out, or no route
 * @param sentAtMillis of the {@link ProbeRequest}
 * @param lockedInBoot if the node itself answered that it is locked: the boot id of its kernel
 * @param startingInBoot the same if it answered that it is starting
 * @param leaderExpired whether agents refused the leader's certificate then, which only an external
 *     CA can renew
 */
public record ProbeResult(
    NodeId node,
    NodeId judge,
    boolean answered,
    long sentAtMillis,
    Optional<String> lockedInBoot,
    Optional<String> startingInBoot,
    boolean leaderExpired) {

  /** Of the kernel alone. */
  public ProbeResult(NodeId node, NodeId judge, boolean answered, long sentAtMillis) {
    this(node, judge, answered, sentAtMillis, Optional.empty(), Optional.empty(), false);
  }

  /** With the node's own word that it is locked. */
  public ProbeResult locked(String bootId) {
    return new ProbeResult(
        node, judge, answered, sentAtMillis, Optional.of(bootId), startingInBoot, leaderExpired);
  }

  /** With the node's own word that it is starting. */
  public ProbeResult starting(String bootId) {
    return new ProbeResult(
        node, judge, answered, sentAtMillis, lockedInBoot, Optional.of(bootId), leaderExpired);
  }

  public ProbeResult ofExpiredLeader() {
    return new ProbeResult(node, judge, answered, sentAtMillis, lockedInBoot, startingInBoot, true);
  }
}

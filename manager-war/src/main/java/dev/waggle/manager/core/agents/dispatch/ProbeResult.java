package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.model.id.NodeId;
import java.util.Optional;

/**
 * The result of one manager's TCP probe of a node.
 *
 * @param prober the manager that probed
 * @param answered true if the connection was accepted or refused; false on a timeout or no route
 * @param sentAtMillis copied from the {@link ProbeRequest}
 * @param lockedInBoot the node's boot id, if it reported that it is locked
 * @param startingInBoot the node's boot id, if it reported that it is starting
 * @param leaderExpired whether the leader's certificate had expired and was waiting for an external
 *     CA, so that agents refused it
 */
public record ProbeResult(
    NodeId node,
    NodeId prober,
    boolean answered,
    long sentAtMillis,
    Optional<String> lockedInBoot,
    Optional<String> startingInBoot,
    boolean leaderExpired) {

  /** Creates the result of a plain connect, in which the node reported no status. */
  public ProbeResult(NodeId node, NodeId prober, boolean answered, long sentAtMillis) {
    this(node, prober, answered, sentAtMillis, Optional.empty(), Optional.empty(), false);
  }

  public ProbeResult withLocked(String bootId) {
    return new ProbeResult(
        node, prober, answered, sentAtMillis, Optional.of(bootId), startingInBoot, leaderExpired);
  }

  public ProbeResult withStarting(String bootId) {
    return new ProbeResult(
        node, prober, answered, sentAtMillis, lockedInBoot, Optional.of(bootId), leaderExpired);
  }

  public ProbeResult withLeaderExpired() {
    return new ProbeResult(
        node, prober, answered, sentAtMillis, lockedInBoot, startingInBoot, true);
  }
}

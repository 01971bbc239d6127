package dev.waggle.agent.core.assign;

import dev.waggle.protocol.Fence;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides which epoch this node follows. Each restore or recreation of the swarm starts one. A
 * manager that was merely partitioned may have started a later epoch while the current managers
 * still run. So the node switches only after a minute without a leader of its own epoch, and never
 * switches back. The minute starts when a manager of the later epoch answers, because until then
 * the node itself may be cut off. Confined to the thread of its owner.
 */
public final class FollowedEpoch {
  /** Longer than any change of leaders takes. */
  public static final long TIMEOUT_MILLIS = 60_000;

  private OptionalLong refusedAtMillis = OptionalLong.empty();

  /** Records a message from a leader of the current epoch. */
  public void onLeaderMessage() {
    refusedAtMillis = OptionalLong.empty();
  }

  /** Records that a manager of a later epoch has refused this node, which starts the minute. */
  public void onRefused(long nowMillis) {
    if (refusedAtMillis.isEmpty()) {
      refusedAtMillis = OptionalLong.of(nowMillis);
    }
  }

  /**
   * The only epoch whose managers are followed now; empty if any later one is.
   *
   * @param highest the highest fence accepted so far
   */
  public OptionalLong requiredEpoch(Optional<Fence> highest, long nowMillis) {
    boolean timedOut =
        refusedAtMillis.isPresent() && nowMillis - refusedAtMillis.getAsLong() >= TIMEOUT_MILLIS;
    return highest.isPresent() && !timedOut
        ? OptionalLong.of(highest.get().epoch())
        : OptionalLong.empty();
  }
}

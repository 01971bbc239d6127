package dev.waggle.agent.core.assign;

import dev.waggle.protocol.Fence;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Which epoch of the swarm this node follows. A later one may have been begun by a manager that was
 * only cut off, while the managers of this one go on. So the node changes over only after it has
 * looked for a leader of its own for a minute, and never back. The minute begins when a manager of
 * the later epoch answers: a node that reaches nobody has not searched. Confined to the thread of
 * its owner.
 */
public final class FollowedEpoch {
  /** Longer than any change of leaders takes. */
  public static final long PATIENCE_MILLIS = 60_000;

  private OptionalLong refusedAtMillis = OptionalLong.empty();

  /** A leader of the epoch that is held speaks. */
  public void led() {
    refusedAtMillis = OptionalLong.empty();
  }

  /** A manager of a later epoch answers, and takes this node only if it follows any. */
  public void refused(long nowMillis) {
    if (refusedAtMillis.isEmpty()) {
      refusedAtMillis = OptionalLong.of(nowMillis);
    }
  }

  /**
   * The only epoch whose managers are followed now; empty if any later one is.
   *
   * @param held the highest fence that was taken
   */
  public OptionalLong only(Optional<Fence> held, long nowMillis) {
    boolean searched =
        refusedAtMillis.isPresent() && nowMillis - refusedAtMillis.getAsLong() >= PATIENCE_MILLIS;
    return held.isPresent() && !searched
        ? OptionalLong.of(held.get().epoch())
        : OptionalLong.empty();
  }
}

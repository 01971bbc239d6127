package dev.waggle.protocol;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.object.Cluster;
import java.util.List;
import java.util.Optional;

/**
 * The swarm's autolock setting at one log index.
 *
 * @param key the unlock key as users type it, a secret; empty while autolock is off
 * @param epoch the number of the swarm's epoch
 * @param index the version of the cluster object that holds the setting
 * @param heldKeys secret keys that also unlock the disk until a user has fetched {@code key}. In a
 *     new swarm that is the key itself
 */
public record LockSetting(Optional<String> key, long epoch, long index, List<String> heldKeys) {

  /** Autolock is off. Older than any setting from the log. */
  public static final LockSetting NONE = new LockSetting(Optional.empty(), 0, 0);

  public LockSetting {
    heldKeys = Copies.of(heldKeys);
  }

  public LockSetting(Optional<String> key, long epoch, long index) {
    this(key, epoch, index, List.of());
  }

  /** Returns the cluster's setting. Autolock counts as off until a user has fetched a key. */
  public static LockSetting of(Cluster cluster) {
    Cluster.Bookkeeping state = cluster.bookkeeping();
    boolean wasOff = state.heldUnlockKeys().contains("");
    return new LockSetting(
        wasOff ? Optional.empty() : state.unlockKey(),
        state.epoch(),
        cluster.version().index(),
        wasOff ? List.of() : state.heldUnlockKeys());
  }

  public boolean isAfter(LockSetting other) {
    return epoch == other.epoch ? index > other.index : epoch > other.epoch;
  }

  @Override
  public String toString() {
    return "LockSetting[" + (key.isPresent() ? "***" : "off") + ", " + epoch + "/" + index + "]";
  }
}

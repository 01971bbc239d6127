package dev.waggle.dispatch;

import dev.waggle.model.object.Cluster;
import java.util.Optional;

/**
 * What a swarm says of autolock at one point of its log.
 *
 * @param key the unlock key as people type it, a secret; empty while autolock is off
 * @param epoch number of the swarm's epoch
 * @param index version of the cluster object that says so
 */
public record LockSetting(Optional<String> key, long epoch, long index) {
  /** Off, and older than anything that a log says. */
  public static final LockSetting NONE = new LockSetting(Optional.empty(), 0, 0);

  public static LockSetting of(Cluster cluster) {
    return new LockSetting(
        cluster.bookkeeping().unlockKey(),
        cluster.bookkeeping().epoch(),
        cluster.version().index());
  }

  public boolean isAfter(LockSetting other) {
    return epoch == other.epoch ? index > other.index : epoch > other.epoch;
  }

  @Override
  public String toString() {
    return "LockSetting[" + (key.isPresent() ? "***" : "off") + ", " + epoch + "/" + index + "]";
  }
}

package dev.waggle.manager.core.leader;

import java.util.function.LongSupplier;

/**
 * The leader's cluster time. It continues from the newest applied entry by the monotonic clock,
 * independently of the wall clock. Confined to one thread.
 */
public final class ClusterClock {
  private final LongSupplier nanoTime;
  private long baseMillis;
  private long baseNanos;

  public ClusterClock(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.baseNanos = nanoTime.getAsLong();
  }

  public long millis() {
    return baseMillis + (nanoTime.getAsLong() - baseNanos) / 1_000_000;
  }

  /** Advances the clock to an applied entry's time, if it is behind. */
  public void advanceTo(long clusterMillis) {
    long now = millis();
    if (clusterMillis > now) {
      baseMillis = clusterMillis;
      baseNanos = nanoTime.getAsLong();
    }
  }
}

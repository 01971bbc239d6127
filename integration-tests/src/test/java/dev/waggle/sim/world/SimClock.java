package dev.waggle.sim.world;

import java.time.Duration;
import java.time.Instant;

/** A machine's monotonic clock and wall clock. */
final class SimClock {
  private final Simulation world;
  private double rate = 1;
  private long counted;
  private long countedAt;
  private Duration wallClockOff = Duration.ZERO;

  SimClock(Simulation world) {
    this.world = world;
  }

  long millis() {
    return counted + Math.round((world.now() - countedAt) * rate);
  }

  long setAgo() {
    return world.now() - countedAt;
  }

  Instant wallClock() {
    return world.wallClock().plus(wallClockOff);
  }

  /** Sets the rate of the monotonic clock and the offset of the wall clock. */
  void set(double newRate, Duration off) {
    counted = millis();
    countedAt = world.now();
    rate = newRate;
    wallClockOff = off;
  }
}

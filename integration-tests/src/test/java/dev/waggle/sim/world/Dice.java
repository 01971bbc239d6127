package dev.waggle.sim.world;

import java.util.List;
import java.util.SplittableRandom;

/** Chance for one concern; a draw more in one leaves the others as they were. */
public final class Dice {
  private final SplittableRandom random;

  public Dice(SplittableRandom random) {
    this.random = random;
  }

  /** Evenly from {@code from} to {@code to}, both included. */
  public long between(long from, long to) {
    return random.nextLong(from, to + 1);
  }

  public boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  public <T> T oneOf(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  /** 25 characters of base 36. */
  public String id() {
    StringBuilder id = new StringBuilder(25);
    while (id.length() < 25) {
      id.append(Character.forDigit(random.nextInt(36), 36));
    }
    return id.toString();
  }
}

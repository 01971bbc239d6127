package dev.waggle.sim.world;

import java.util.List;
import java.util.SplittableRandom;

/** A random source for one concern, so that an extra draw does not affect other concerns. */
public final class Dice {
  private final SplittableRandom random;

  public Dice(SplittableRandom random) {
    this.random = random;
  }

  /** Returns a uniform random number from {@code from} to {@code to}, both included. */
  public long between(long from, long to) {
    return random.nextLong(from, to + 1);
  }

  public boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  public <T> T oneOf(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  /** Returns a random id of 25 base-36 characters. */
  public String id() {
    StringBuilder id = new StringBuilder(25);
    while (id.length() < 25) {
      id.append(Character.forDigit(random.nextInt(36), 36));
    }
    return id.toString();
  }
}

package dev.waggle.testing;

import java.util.Locale;
import java.util.stream.LongStream;

/**
 * Which of a long test's seeds this build runs, set by {@code -Dwaggle.seeds}. Such a test has the
 * tag {@link #TAG}, by which {@code -Pfull,rest} finds it.
 */
public enum SeedShare {
  /** One seed, which a plain {@code verify} runs. */
  FIRST,
  /** The first eighth, which {@code -Plong} runs. */
  FEW,
  REST,
  ALL;

  public static final String TAG = "seeds";

  public static SeedShare current() {
    return valueOf(System.getProperty("waggle.seeds", "all").toUpperCase(Locale.ROOT));
  }

  /** Whether the share has enough seeds to cover every fault and state. */
  public boolean isMany() {
    return this == REST || this == ALL;
  }

  /** Returns this share of the {@code count} seeds that begin at {@code first}. */
  public LongStream of(long first, long count) {
    long few = first + (this == FIRST ? Math.min(count, 1) : (count + 7) / 8);
    return LongStream.range(this == REST ? few : first, isMany() ? first + count : few);
  }
}

package dev.waggle.testing;

import java.util.Locale;
import java.util.stream.LongStream;

/**
 * Which of a long test's seeds this build runs, set by {@code -Dwaggle.seeds}. Such a test has the
 * tag {@link #TAG}, by which {@code -Pfull,rest} finds it.
 */
public enum SeedShare {
  /** The first eighth, which a plain {@code verify} runs. */
  FEW,
  REST,
  ALL;

  public static final String TAG = "seeds";

  public static SeedShare current() {
    return valueOf(System.getProperty("waggle.seeds", "all").toUpperCase(Locale.ROOT));
  }

  /** Returns this share of the {@code count} seeds that begin at {@code first}. */
  public LongStream of(long first, long count) {
    long few = first + (count + 7) / 8;
    return LongStream.range(this == REST ? few : first, this == FEW ? few : first + count);
  }
}

package dev.waggle.testing;

import java.util.Locale;
import java.util.stream.LongStream;

/**
 * Which of a long test's seeds this run plays, by {@code -Dwaggle.seeds}. Such a test has the tag
 * {@link #TAG}, by which {@code -Pfull,rest} finds it.
 */
public enum SeedShare {
  /** The first eighth: a plain verify. */
  FEW,
  REST,
  ALL;

  public static final String TAG = "seeds";

  public static SeedShare current() {
    return valueOf(System.getProperty("waggle.seeds", "all").toUpperCase(Locale.ROOT));
  }

  /** Its part of so many seeds. */
  public LongStream of(long first, long count) {
    long few = first + (count + 7) / 8;
    return LongStream.range(this == REST ? few : first, this == FEW ? few : first + count);
  }
}

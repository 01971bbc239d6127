package dev.waggle.manager.core.state;

import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** A set of numbers, run-length encoded as text: each run's gap and length, in base 36. */
public final class NumberRuns {
  private static final int RADIX = 36;

  /** The first number of each run and the one after its last, ascending. */
  private final long[] bounds;

  private NumberRuns(long[] bounds) {
    this.bounds = bounds;
  }

  public static NumberRuns of(LongStream numbers) {
    long[] sorted = numbers.sorted().distinct().toArray();
    LongStream.Builder bounds = LongStream.builder();
    for (int i = 0; i < sorted.length; i++) {
      if (i == 0 || sorted[i - 1] + 1 != sorted[i]) {
        bounds.add(sorted[i]);
      }
      if (i + 1 == sorted.length || sorted[i] + 1 != sorted[i + 1]) {
        bounds.add(sorted[i] + 1);
      }
    }
    return new NumberRuns(bounds.build().toArray());
  }

  /** Reads what {@link #text} has written. */
  public static NumberRuns parse(String text) {
    long[] bounds =
        Arrays.stream(text.split(" ", -1))
            .filter(step -> !step.isEmpty())
            .mapToLong(step -> Long.parseLong(step, RADIX))
            .toArray();
    for (int i = 1; i < bounds.length; i++) {
      bounds[i] += bounds[i - 1];
    }
    return new NumberRuns(bounds);
  }

  public String text() {
    return IntStream.range(0, bounds.length)
        .mapToObj(i -> Long.toString(bounds[i] - (i == 0 ? 0 : bounds[i - 1]), RADIX))
        .collect(Collectors.joining(" "));
  }

  public boolean contains(long number) {
    return lastBoundUpTo(number) % 2 == 0;
  }

  public boolean containsAll(NumberRuns other) {
    for (int run = 0; run < other.bounds.length; run += 2) {
      int at = lastBoundUpTo(other.bounds[run]);
      if (at % 2 != 0 || bounds[at + 1] < other.bounds[run + 1]) {
        return false;
      }
    }
    return true;
  }

  /** Returns the bound's index, which is even inside a run, and -1 before the first run. */
  private int lastBoundUpTo(long number) {
    int at = Arrays.binarySearch(bounds, number);
    return at >= 0 ? at : -at - 2;
  }

  public NumberRuns union(NumberRuns other) {
    long[] both = new long[bounds.length + other.bounds.length];
    int size = 0;
    for (int mine = 0, theirs = 0; mine + theirs < both.length; ) {
      boolean isMine =
          theirs == other.bounds.length
              || (mine < bounds.length && bounds[mine] < other.bounds[theirs]);
      long first = isMine ? bounds[mine] : other.bounds[theirs];
      long end = isMine ? bounds[mine + 1] : other.bounds[theirs + 1];
      mine += isMine ? 2 : 0;
      theirs += isMine ? 0 : 2;
      if (size > 0 && first <= both[size - 1]) {
        both[size - 1] = Math.max(both[size - 1], end);
      } else {
        both[size++] = first;
        both[size++] = end;
      }
    }
    return new NumberRuns(Arrays.copyOf(both, size));
  }
}

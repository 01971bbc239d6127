package dev.waggle.sim.world;

import dev.waggle.testing.SeedShare;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * Selects the seeds to run: {@code -Dwaggle.sim.seed=4711} replays one, {@code
 * -Dwaggle.sim.seeds=5000} tries many, {@code -Dwaggle.sim.first=5000} sets the first. A seed that
 * fails ends only its own run: the others are tried, too, and the report at the end names all that
 * failed.
 */
public final class Seeds {
  private final List<String> failed = new ArrayList<>();
  private final List<Throwable> causes = new ArrayList<>();

  private Seeds() {}

  /** Whether {@link #tryShare} runs enough seeds to cover every fault and state. */
  public static boolean areMany() {
    return !isReplay() && SeedShare.current().isMany();
  }

  public static boolean isReplay() {
    return System.getProperty("waggle.sim.seed") != null;
  }

  /**
   * Runs {@code runs} seeds, unless a property overrides it, and in a plain {@code verify} one.
   * Fails at the end if any did.
   */
  public static void tryAll(int runs, LongConsumer run) {
    tryAll(allOrFirst(), runs, run);
  }

  /** Like {@code tryAll}, but only for this build's {@link SeedShare}. */
  public static void tryShare(int runs, LongConsumer run) {
    tryAll(SeedShare.current(), runs, run);
  }

  private static SeedShare allOrFirst() {
    return SeedShare.current() == SeedShare.FIRST ? SeedShare.FIRST : SeedShare.ALL;
  }

  private static void tryAll(SeedShare share, int runs, LongConsumer run) {
    long first = Long.getLong("waggle.sim.first", 0);
    tryAll(
        isReplay()
            ? LongStream.of(Long.getLong("waggle.sim.seed"))
            : share.of(first, Long.getLong("waggle.sim.seeds", runs)),
        run);
  }

  public static void tryAll(LongStream seeds, LongConsumer run) {
    Seeds tried = new Seeds();
    long[] count = {0};
    seeds.forEach(seed -> {
      count[0]++;
      tried.attempt(seed, run);
    });
    tried.report(count[0]);
  }

  /** Returns the seeds for a determinism check. Ignores {@code waggle.sim.seeds}. */
  public static LongStream toRepeat(int runs) {
    return isReplay()
        ? LongStream.of(Long.getLong("waggle.sim.seed"))
        : allOrFirst().of(Long.getLong("waggle.sim.first", 0), runs);
  }

  private void attempt(long seed, LongConsumer run) {
    try {
      run.accept(seed);
    } catch (AssertionError | RuntimeException broken) {
      String test = callingTest();
      String rule = String.valueOf(broken.getMessage()).strip().lines().findFirst().orElse("");
      String line = "make sim SEED=" + seed + " TEST=" + test + "   # " + rule;
      System.out.println("failed: " + line); // at once: a long run may never come to its report
      failed.add(line);
      if (causes.isEmpty()) {
        causes.add(broken);
      }
    }
  }

  private void report(long tried) {
    if (!failed.isEmpty()) {
      throw new AssertionError(
          failed.size()
              + " of "
              + tried
              + " seeds failed; each is replayed by its line:\n"
              + String.join("\n", failed)
              + "\n\nThe first of them: "
              + causes.getFirst().getMessage(),
          causes.getFirst());
    }
  }

  /** Returns the simple name of the calling test class. */
  static String callingTest() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .map(StackWalker.StackFrame::getClassName)
                .filter(name -> name.endsWith("Test"))
                .findFirst())
        .map(name -> name.substring(name.lastIndexOf('.') + 1))
        .orElse("world");
  }
}

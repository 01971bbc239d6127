package dev.waggle.model.template;

/**
 * Bounds what the templates of one spec or payload do: with loops they could hold up the leader.
 */
final class Work {
  static final int MOST_STEPS = 500_000;

  /** The depth of a block or a called template. */
  static final int BLOCK = 1;

  /** The depth of a pipeline, whose compiled frames take 4 KB of stack. */
  static final int PIPELINE = 4;

  private static final int BYTES_PER_STEP = 32;

  /** Takes less than half of a thread's stack of 512 KB. */
  private static final int MOST_DEPTH = 120;

  /** More than any container can be given. */
  private static final int MOST_BYTES = 4 << 20;

  private long left;
  private int depth;

  Work(int steps) {
    left = (long) steps * BYTES_PER_STEP;
  }

  /** Counts a step that goes through so many bytes. */
  void step(long bytes) {
    bytes(BYTES_PER_STEP + bytes);
  }

  void bytes(long bytes) {
    left -= bytes;
    if (left < 0) {
      throw TemplateException.limit("it takes too much work: use fewer loops or shorter values");
    }
  }

  long stepsLeft() {
    return Math.max(0, left) / BYTES_PER_STEP;
  }

  void descend(int levels) {
    depth += levels;
    if (depth > MOST_DEPTH) {
      throw TemplateException.limit("nested too deeply: use fewer blocks, calls or parentheses");
    }
  }

  void ascend(int levels) {
    depth -= levels;
  }

  /** Appends to a result. */
  void append(StringBuilder out, String bytes) {
    bytes(bytes.length());
    if (out.length() + bytes.length() > MOST_BYTES) {
      throw TemplateException.limit("the result is longer than " + MOST_BYTES + " bytes");
    }
    out.append(bytes);
  }
}

package dev.waggle.model.template;

/** A work budget for the templates of one spec or file, so that loops cannot stall the leader. */
final class WorkBudget {
  static final int MAX_STEPS = 500_000;

  /** What a block or a called template adds to the nesting depth. */
  static final int BLOCK = 1;

  /** What a pipeline adds to the nesting depth: more, because it takes 4 KB of Java stack. */
  static final int PIPELINE = 4;

  private static final int BYTES_PER_STEP = 32;

  /** This depth uses less than half of a 512 KB thread stack. */
  private static final int MAX_DEPTH = 120;

  /** The limit on a result, which is more than any container can be given. */
  private static final int MAX_BYTES = 4 << 20;

  private long bytesLeft;
  private int depth;

  WorkBudget(int steps) {
    bytesLeft = (long) steps * BYTES_PER_STEP;
  }

  /** Charges one step that processes {@code bytes} bytes. */
  void step(long bytes) {
    charge(BYTES_PER_STEP + bytes);
  }

  void charge(long bytes) {
    bytesLeft -= bytes;
    if (bytesLeft < 0) {
      throw TemplateException.limit("it takes too much work: use fewer loops or shorter values");
    }
  }

  long stepsLeft() {
    return Math.max(0, bytesLeft) / BYTES_PER_STEP;
  }

  void descend(int levels) {
    depth += levels;
    if (depth > MAX_DEPTH) {
      throw TemplateException.limit("nested too deeply: use fewer blocks, calls or parentheses");
    }
  }

  void ascend(int levels) {
    depth -= levels;
  }

  void append(StringBuilder out, String bytes) {
    charge(bytes.length());
    if (out.length() + bytes.length() > MAX_BYTES) {
      throw TemplateException.limit("the result is longer than " + MAX_BYTES + " bytes");
    }
    out.append(bytes);
  }
}

package dev.waggle.protocol.logs;

/** Takes whole lines of one task, without their newlines. */
@FunctionalInterface
public interface LineSink {
  /** Longer lines are split, so that a search needs little memory. */
  int MAX_BYTES = 1 << 20;

  /** The bytes are valid until this returns. */
  void line(long nanos, boolean stderr, byte[] bytes, int from, int to);
}

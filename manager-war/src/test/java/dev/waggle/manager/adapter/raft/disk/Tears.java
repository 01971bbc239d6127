package dev.waggle.manager.adapter.raft.disk;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/** Torn writes: the ways in which a power cut can damage an append before its fsync. */
public final class Tears {
  private Tears() {}

  /** Keeps only the first bytes. */
  public static UnaryOperator<byte[]> shortAt(int bytes) {
    return written -> Arrays.copyOf(written, Math.min(bytes, written.length - 1));
  }

  /** Keeps the first bytes, then zeros: the file's length was written before its data. */
  public static UnaryOperator<byte[]> zerosFrom(int bytes, int more) {
    return written -> Arrays.copyOf(shortAt(bytes).apply(written), written.length + more);
  }

  /** Zeroes the first bytes: only the end reached the disk. */
  public static UnaryOperator<byte[]> zerosUpTo(int bytes) {
    return written -> {
      byte[] left = written.clone();
      Arrays.fill(left, 0, Math.min(bytes, written.length), (byte) 0);
      return left;
    };
  }

  public static UnaryOperator<byte[]> any(SplittableRandom random) {
    int at = random.nextInt(150);
    return List.of(shortAt(at), zerosFrom(at, 8 + random.nextInt(200)), zerosUpTo(16 + at))
        .get(random.nextInt(3));
  }
}

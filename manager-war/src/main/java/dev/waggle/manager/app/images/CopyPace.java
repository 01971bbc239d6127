package dev.waggle.manager.app.images;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/** Ends the transfer of a file if it holds up an add. The partial file stays. */
final class CopyPace {
  private static final long WINDOW_MILLIS = 10_000;
  private static final long MIN_BYTES = 10 << 20;

  private final boolean hasOtherSource;
  private final BooleanSupplier newerImageWaits;
  private long startedAt;
  private long bytes;

  CopyPace(boolean hasOtherSource, BooleanSupplier newerImageWaits) {
    this.hasOtherSource = hasOtherSource;
    this.newerImageWaits = newerImageWaits;
  }

  /**
   * @throws CancellationException to go on with another image
   * @throws UncheckedIOException to go on with another source
   */
  void onBytes(long count, long nowMillis) {
    if (bytes == 0) {
      startedAt = nowMillis;
    }
    bytes += count;
    if (nowMillis - startedAt >= WINDOW_MILLIS) {
      if (newerImageWaits.getAsBoolean()) {
        throw new CancellationException("a newer image goes first");
      }
      if (hasOtherSource && bytes < MIN_BYTES) {
        throw new UncheckedIOException("too slow", new IOException());
      }
      bytes = 0;
    }
  }
}

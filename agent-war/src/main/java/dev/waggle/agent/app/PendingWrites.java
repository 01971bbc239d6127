package dev.waggle.agent.app;

import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Writes of small files that the managers do not send again. One that fails is retried until the
 * disk takes it, or a newer write of the same file replaces it. Confined to the loop's thread.
 */
final class PendingWrites {
  private static final Logger LOG = System.getLogger(PendingWrites.class.getName());
  private static final long RETRY_MILLIS = 1_000;

  private final Map<String, Runnable> pending = new LinkedHashMap<>();
  private long retryAtMillis = Long.MIN_VALUE;

  /**
   * @param description names the file, in words for the log
   * @param write fails with an {@link UncheckedIOException}
   */
  void write(String description, Runnable write) {
    try {
      write.run();
      pending.remove(description);
    } catch (UncheckedIOException e) {
      if (pending.put(description, write) == null) {
        LOG.log(Level.WARNING, "cannot save {0}; will retry: {1}", description, e.getMessage());
      }
    }
  }

  /** Retries the failed writes if that is due. Call it often. */
  void retry(long nowMillis) {
    if (!pending.isEmpty() && nowMillis >= retryAtMillis) {
      retryAtMillis = nowMillis + RETRY_MILLIS;
      new LinkedHashMap<>(pending).forEach(this::write);
    }
  }
}

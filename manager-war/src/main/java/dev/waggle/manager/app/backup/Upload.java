package dev.waggle.manager.app.backup;

import static dev.waggle.manager.core.state.decision.RejectedException.badParameter;

import dev.waggle.model.api.BackupPart;
import dev.waggle.model.spec.Payload;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * The backup that is being sent to this node. It stays in memory, because nothing may be written
 * before the whole file is checked. Thread-safe.
 */
final class Upload {
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final long maxBytes;
  private ByteBuffer file = ByteBuffer.allocate(0);
  private long lastPartNanos;

  Upload(long maxBytes) {
    this.maxBytes = Math.min(maxBytes, Integer.MAX_VALUE / 2);
  }

  synchronized void add(BackupPart part, long nowNanos) {
    if (part.size() > maxBytes) {
      throw badParameter(
          "the backup has "
              + part.size()
              + " bytes, and this node's heap can restore "
              + maxBytes
              + ": start the node with a larger --heap");
    }
    byte[] data = part.data().map(Payload::bytes).orElse(new byte[0]);
    boolean isFirst = part.offset() == 0 && data.length <= part.size();
    boolean isNext =
        part.size() == file.capacity()
            && part.offset() == file.position()
            && data.length <= file.remaining();
    if (!isFirst && !isNext) {
      throw badParameter(
          "this part does not continue the backup that is being sent: start again at offset 0");
    }
    if (isFirst) {
      drop();
      file = ByteBuffer.allocate((int) part.size());
    }
    file.put(data);
    lastPartNanos = nowNanos;
  }

  /** Returns the received bytes and resets the upload. */
  synchronized ByteBuffer take() {
    if (file.position() == 0) {
      throw badParameter("no backup was sent to this node: use waggle restore FILE");
    }
    ByteBuffer taken = file.flip();
    drop();
    return taken;
  }

  /** Frees the memory of an upload that was abandoned. */
  synchronized void expire(long nowNanos) {
    if (file.capacity() > 0 && nowNanos - lastPartNanos > TIMEOUT_NANOS) {
      drop();
    }
  }

  private void drop() {
    file = ByteBuffer.allocate(0);
  }
}

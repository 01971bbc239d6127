package dev.waggle.agent.adapter.managerlink;

import dev.waggle.model.image.Blob;
import dev.waggle.node.DiskSpace;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Keeps pulls of stored images out of the space that the Raft log needs. Thread-safe. */
public final class PullSpace {
  private final LongSupplier freeBytes;
  private final Map<Blob, Object> pullByBlob = new HashMap<>();

  /** The free space before the admitted blobs were written, so that none counts twice. */
  private long freeBefore;

  /** Sets no limit on a worker, or if the engine is known to have another disk. */
  public PullSpace(IdleConnections connections, Path data, Supplier<List<Path>> engine) {
    this(() ->
        connections.isManager()
                && engine.get().stream().anyMatch(path -> DiskSpace.mayShareDisk(path, data))
            ? DiskSpace.free(data).orElse(Long.MAX_VALUE)
            : Long.MAX_VALUE);
  }

  PullSpace(LongSupplier freeBytes) {
    this.freeBytes = freeBytes;
  }

  /** Sets aside twice the size: the engine stores the download, and then unpacks it. */
  synchronized boolean admit(Object pull, Blob blob) {
    long free = freeBytes.getAsLong();
    freeBefore = Math.max(freeBefore, free);
    pullByBlob.remove(blob);
    long promised = 2 * pullByBlob.keySet().stream().mapToLong(Blob::size).sum();
    long left = Math.min(free, freeBefore - promised) - 2 * blob.size();
    // An interrupted pull may have had its release.
    if (left < DiskSpace.PULL_RESERVE_BYTES || Thread.currentThread().isInterrupted()) {
      return false;
    }
    pullByBlob.put(blob, pull);
    return true;
  }

  synchronized void release(Object pull) {
    pullByBlob.values().removeIf(pull::equals);
    freeBefore = 0;
  }
}

package dev.waggle.agent.app.logs;

import dev.waggle.node.DiskSpace;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;

/** Says how many bytes of kept logs must go, so that they go before anything else. Thread-safe. */
final class DiskPressure {
  /** Above what stored images need free, and the mark at which a node is short of space. */
  private static final long RESERVE_BYTES = 3L << 30;

  private static final long SPARED_BYTES = 50 << 20;

  private final Path data;
  private final Function<Path, OptionalLong> free;
  private volatile boolean isAwaited;

  DiskPressure(Path data, Function<Path, OptionalLong> free) {
    this.data = data;
    this.free = free;
  }

  /** A pull may need more than the reserve. Logs cannot help an engine on another disk. */
  void setAwaited(List<Path> engine) {
    isAwaited = engine.stream().anyMatch(path -> DiskSpace.mayShareDisk(path, data));
  }

  boolean isAwaited() {
    return isAwaited;
  }

  /** What is left while space is awaited decides no pull, and spares the quiet services' lines. */
  long allowed(long maxSize) {
    return isAwaited ? Math.min(maxSize, SPARED_BYTES) : maxSize;
  }

  long lackingBytes() {
    long reserve = Math.min(RESERVE_BYTES, data.toFile().getTotalSpace() / 10 * 3);
    return reserve - free.apply(data).orElse(reserve);
  }
}

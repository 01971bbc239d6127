package dev.waggle.node;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.RefusedRestores;
import dev.waggle.protocol.RestoredManager;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Reads and writes {@link RefusedRestores} and {@link RestoredManager} in a data directory. */
public final class RestoreFiles {
  private RestoreFiles() {}

  public static RefusedRestores refused(Path data, NodeId self) {
    return refusedFile(data)
        .read()
        .filter(stored -> stored.node().equals(self))
        .orElseGet(() -> RefusedRestores.none(self));
  }

  /** Returns the restored manager that contacted this node, unless the node already follows it. */
  public static Optional<RestoredManager> pending(Path data, NodeId self, Optional<Fence> fence) {
    return managerFile(data).read().filter(manager -> manager.isPending(self, fence));
  }

  public static void write(Path data, RefusedRestores refused) throws IOException {
    refusedFile(data).writeDurably(refused);
  }

  /** Writes without fsync, because the manager repeats its call until the node has a session. */
  public static void write(Path data, RestoredManager manager) throws IOException {
    managerFile(data).write(manager);
  }

  public static void deletePending(Path data) throws IOException {
    managerFile(data).delete();
  }

  private static ChecksummedFile<RefusedRestores> refusedFile(Path data) {
    return new ChecksummedFile<>(data.resolve("refused.json"), RefusedRestores.class);
  }

  private static ChecksummedFile<RestoredManager> managerFile(Path data) {
    return new ChecksummedFile<>(data.resolve("restored.json"), RestoredManager.class);
  }
}

package dev.waggle.node;

import dev.waggle.dispatch.Fence;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.model.id.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * {@code <data>/restored.json}: the address of a manager that was restored from a backup. The
 * manager WAR writes it when that manager calls. The agent tries it like any other manager, so the
 * rules of epochs decide whether the node follows it.
 *
 * @param node the node that was called; the file may outlast its membership
 * @param epoch the restored manager's
 * @param asked whether the operator has named it, with {@code waggle rejoin}
 */
public record RestoredManager(
    int format, NodeId node, long epoch, ManagerAddress manager, boolean asked) {
  public static final int FORMAT = 2;

  /** The manager that has called this node, until the node has followed its epoch. */
  public static Optional<RestoredManager> read(Path data, NodeId self, Optional<Fence> held) {
    return file(data)
        .read()
        .filter(called -> called.node.equals(self))
        .filter(called -> called.epoch > held.map(Fence::epoch).orElse(0L));
  }

  /** It needs no fsync: the manager calls again until the node has a session. */
  public void write(Path data) throws IOException {
    file(data).write(this);
  }

  public static void delete(Path data) throws IOException {
    file(data).delete();
  }

  private static SummedFile<RestoredManager> file(Path data) {
    return new SummedFile<>(data.resolve("restored.json"), RestoredManager.class);
  }
}

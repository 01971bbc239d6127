package dev.waggle.node;

import dev.waggle.dispatch.Fence;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.json.SummedJson;
import dev.waggle.model.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/**
 * {@code <data>/restored.json}: the address of a manager that was restored from a backup. The
 * manager WAR writes it when that manager calls. The agent tries it like any other manager, so the
 * rules of epochs decide whether the node follows it.
 *
 * @param node the node that was called; the file may outlast its membership
 * @param epoch the restored manager's
 */
public record RestoredManager(int format, NodeId node, long epoch, ManagerAddress manager) {
  public static final int FORMAT = 2;
  private static final String NAME = "restored.json";

  /** The manager that has called this node, until the node has followed its epoch. */
  public static Optional<RestoredManager> read(Path data, NodeId self, Optional<Fence> held) {
    try {
      return Optional.of(
              SummedJson.fromBytes(Files.readAllBytes(data.resolve(NAME)), RestoredManager.class))
          .filter(called -> called.node.equals(self))
          .filter(called -> called.epoch > held.map(Fence::epoch).orElse(0L));
    } catch (IOException | MalformedJsonException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** It needs no fsync: the manager calls again until the node has a session. */
  public void write(Path data) throws IOException {
    Path next = Files.write(data.resolve(NAME + ".next"), SummedJson.toBytes(this));
    Files.move(next, data.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
  }

  public static void delete(Path data) throws IOException {
    Files.deleteIfExists(data.resolve(NAME));
  }
}

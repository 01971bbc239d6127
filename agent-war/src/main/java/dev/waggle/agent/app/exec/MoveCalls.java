package dev.waggle.agent.app.exec;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.move.MoveSession;
import dev.waggle.agent.adapter.engine.docker.move.Stagings;
import dev.waggle.agent.adapter.engine.docker.move.VolumeEngine;
import dev.waggle.agent.adapter.managerlink.IdleConnections;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Printable;
import dev.waggle.node.Threads;
import dev.waggle.protocol.data.MoveStep;
import dev.waggle.protocol.exec.ExecFrame;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.util.Arrays;
import java.util.Optional;

/** Answers a manager's calls that move data. {@link MoveStep} has the protocol. Thread-safe. */
public final class MoveCalls implements IdleConnections.Callee {
  /** With its header, a frame fills four TLS records. */
  private static final int PART_BYTES = (64 << 10) - ExecFrame.HEADER_BYTES;

  private static final int MAX_REASON = 4_000;

  private final Optional<VolumeEngine> engine;
  private final Stagings stagings;

  /**
   * @param engine empty if tasks run as plain processes
   */
  public MoveCalls(Optional<VolumeEngine> engine, Stagings stagings) {
    this.engine = engine;
    this.stagings = stagings;
  }

  @Override
  public void answer(NodeId self, Socket call) throws IOException {
    Frames manager = new Frames(call);
    if (engine.isEmpty()) {
      refuse(
          manager,
          "the node runs tasks as plain processes: copy or delete the data by hand, and move a pin by its label");
      return;
    }
    try (MoveSession session =
        new MoveSession(engine.get(), stagings, new FramedArchives(manager))) {
      Thread keepAlive = Threads.daemon("waggle-agent-move", () -> keepAlive(manager, session));
      keepAlive.start();
      try {
        while (true) {
          manager.write(ExecFrame.READY, session.run(manager.read(ExecFrame.OPEN, MoveStep.class)));
        }
      } catch (EOFException | SocketTimeoutException _) {
        return;
      } catch (InvalidPathException _) {
        refuse(manager, "the node's locale cannot spell the path: start it with LANG=C.UTF-8");
      } catch (FileSystemException e) {
        refuse(manager, e.toString());
      } catch (IOException | EngineFailure | NetworkFailure e) {
        refuse(manager, String.valueOf(e.getMessage()));
      } finally {
        keepAlive.interrupt();
      }
    }
  }

  private static void refuse(Frames manager, String reason) throws IOException {
    manager.refuse(new ExecFrame.Refusal(409, Printable.cut(reason, MAX_REASON)));
  }

  /** A step may be silent for hours. Meanwhile only a failed write shows that the manager left. */
  private static void keepAlive(Frames manager, MoveSession session) {
    try {
      while (true) {
        Thread.sleep(1_000);
        manager.write(ExecFrame.ALIVE.encodeEmpty());
      }
    } catch (IOException | InterruptedException _) {
      session.cancel();
    }
  }

  private record FramedArchives(Frames manager) implements MoveSession.Archives {
    @Override
    public void send(InputStream archive) throws IOException {
      byte[] part = new byte[PART_BYTES];
      int count;
      while ((count = archive.readNBytes(part, 0, PART_BYTES)) > 0) {
        manager.write(
            ExecFrame.DATA.encode(count == PART_BYTES ? part : Arrays.copyOf(part, count)));
      }
    }

    @Override
    public Optional<byte[]> receive() throws IOException {
      return manager.next(ExecFrame.DATA);
    }
  }
}

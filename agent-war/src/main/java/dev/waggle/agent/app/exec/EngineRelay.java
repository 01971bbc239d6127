package dev.waggle.agent.app.exec;

import dev.waggle.node.Threads;
import dev.waggle.node.http.HttpHead;
import dev.waggle.protocol.exec.ExecFrame;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * The relay of one request to the engine, and of its response. Each direction has a thread that
 * blocks while its receiver reads nothing. A third sends keep-alives.
 */
final class EngineRelay {
  private static final Logger LOG = System.getLogger(EngineRelay.class.getName());

  /** With its header a frame fits into two records of TLS. */
  private static final int READ_BYTES = 32_000;

  private static final int STATUS_BYTES = "HTTP/1.1 101".length();
  private static final long KEEP_ALIVE_MILLIS = 1_000;

  private final Frames manager;
  private final SocketChannel engine;
  private final RelayedRequest request;
  private volatile boolean hijacked;
  private boolean engineReads = true;

  EngineRelay(Frames manager, SocketChannel engine, RelayedRequest request) {
    this.manager = manager;
    this.engine = engine;
    this.request = request;
  }

  /** Returns or throws when the manager has hung up. The caller closes both connections. */
  void run() throws IOException {
    Thread alive = Threads.daemon("waggle-agent-call-alive", this::sendKeepAlives);
    alive.start();
    try {
      Threads.daemon("waggle-agent-call-output", this::passOutput).start();
      send(request.head().bytes());
      passBody();
      passInput();
      manager.write(ExecFrame.DELIVERED.encodeEmpty());
      manager.awaitHangUp();
    } finally {
      alive.interrupt();
    }
  }

  private void passBody() throws IOException {
    boolean chunked = request.length() < 0;
    long left = request.length();
    for (Optional<byte[]> part = nextData(); part.isPresent(); part = nextData()) {
      byte[] bytes = part.get();
      if (!chunked) {
        left -= bytes.length;
        if (left < 0) {
          throw new ProtocolException("a request body is longer than its Content-Length");
        }
        send(bytes);
      } else if (bytes.length > 0) {
        send(HttpHead.chunk(bytes));
      }
    }
    if (chunked) {
      send(HttpHead.chunk(new byte[0]));
    }
  }

  /** Forwards stdin only after a hijack. Before it, the engine would parse a second request. */
  private void passInput() throws IOException {
    for (Optional<byte[]> part = nextData(); part.isPresent(); part = nextData()) {
      if (hijacked) {
        send(part.get());
      }
    }
    if (engineReads) {
      try {
        engine.shutdownOutput();
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "the engine closed before the input ended: {0}", e.toString());
      }
    }
  }

  private Optional<byte[]> nextData() throws IOException {
    return manager.next(ExecFrame.DATA);
  }

  private void send(byte[] bytes) {
    ByteBuffer rest = ByteBuffer.wrap(bytes);
    try {
      while (engineReads && rest.hasRemaining()) {
        engine.write(rest);
      }
    } catch (IOException _) {
      engineReads = false; // the engine's response may still be readable
    }
  }

  private void passOutput() {
    ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
    boolean open = true;
    while (open && buffer.position() < STATUS_BYTES) {
      open = receive(buffer);
    }
    hijacked =
        request.isHijackedBy(
            new String(buffer.array(), 0, STATUS_BYTES, StandardCharsets.ISO_8859_1));
    try {
      while (open) {
        manager.write(ExecFrame.DATA.encode(Arrays.copyOf(buffer.array(), buffer.position())));
        open = receive(buffer.clear());
      }
      manager.write(ExecFrame.END.encodeEmpty());
    } catch (IOException _) {
      closeEngine();
    }
  }

  /** Returns false at EOF or on an error, as when the engine closes with unread input. */
  private boolean receive(ByteBuffer buffer) {
    try {
      return engine.read(buffer) >= 0;
    } catch (IOException _) {
      return false;
    }
  }

  private void sendKeepAlives() {
    try {
      while (true) {
        Thread.sleep(KEEP_ALIVE_MILLIS);
        manager.write(ExecFrame.ALIVE.encodeEmpty());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (IOException _) {
      closeEngine();
    }
  }

  /** Frees the call's thread, which may be writing to a process that reads nothing. */
  private void closeEngine() {
    try {
      engine.close();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "closing a connection to the engine: {0}", e.toString());
    }
  }
}

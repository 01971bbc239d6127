package dev.waggle.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

/** Serves each connection of a listening socket on a thread of its own. */
public final class ConnectionThreads implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ConnectionThreads.class.getName());

  private final String name;
  private final Semaphore permits;
  private final ExecutorService threads;

  /** Serves one connection, which is closed afterwards. May block. */
  @FunctionalInterface
  public interface Handler {
    void serve(SocketChannel client) throws IOException, InterruptedException;
  }

  /**
   * @param max further connections wait in the backlog
   */
  public ConnectionThreads(String name, int max) {
    this.name = name;
    permits = new Semaphore(max);
    threads = Executors.newCachedThreadPool(work -> Threads.daemon(name, work));
  }

  /** Returns at once, and accepts connections until the caller closes {@code server}. */
  public void serve(ServerSocketChannel server, Handler handler) {
    // Not in the pool: an interrupt can make accept drop a connection without closing it.
    Threads.daemon(name, () -> accept(server, handler)).start();
  }

  /** Interrupts the handlers, and closes each later connection. */
  @Override
  public void close() {
    threads.shutdownNow();
  }

  private void accept(ServerSocketChannel server, Handler handler) {
    try {
      while (server.isOpen()) {
        permits.acquire();
        try {
          start(server.accept(), handler);
        } catch (IOException _) {
          permits.release();
          Thread.sleep(100); // out of file descriptors, or closed
        }
      }
    } catch (InterruptedException _) {
      LOG.log(Level.DEBUG, "a socket accepts no more connections");
    }
  }

  private void start(SocketChannel client, Handler handler) throws IOException {
    try {
      threads.execute(() -> run(client, handler));
    } catch (RejectedExecutionException _) {
      client.close();
      permits.release();
    }
  }

  private void run(SocketChannel client, Handler handler) {
    try (client) {
      handler.serve(client);
    } catch (IOException | UncheckedIOException | InterruptedException e) {
      LOG.log(Level.DEBUG, "a request got no answer: {0}", e.toString());
    } finally {
      permits.release();
    }
  }
}

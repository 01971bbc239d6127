package dev.waggle.manager.adapter.gate.upstream;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** A TCP relay on loopback that a test can cut. */
final class Link implements AutoCloseable {
  final AtomicInteger accepted = new AtomicInteger();
  final AtomicInteger closedByDialer = new AtomicInteger();

  /** While set, established connections lose what is sent, and new ones are closed. */
  volatile boolean cut;

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  Link(InetSocketAddress to) throws IOException {
    threads.execute(() -> accept(to));
  }

  InetSocketAddress address() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  private void accept(InetSocketAddress to) {
    try {
      while (true) {
        Socket near = listener.accept();
        accepted.incrementAndGet();
        if (cut) {
          near.close();
          continue;
        }
        Socket far = new Socket(to.getAddress(), to.getPort());
        sockets.addAll(List.of(near, far));
        threads.execute(() -> copy(far, near));
        threads.execute(() -> {
          copy(near, far);
          closedByDialer.incrementAndGet();
        });
      }
    } catch (IOException _) {
      // Closed.
    }
  }

  private void copy(Socket from, Socket to) {
    byte[] buffer = new byte[16 * 1024];
    try (to) {
      to.setTcpNoDelay(true);
      for (int read; (read = from.getInputStream().read(buffer)) >= 0; ) {
        if (!cut) {
          to.getOutputStream().write(buffer, 0, read);
        }
      }
    } catch (IOException _) {
      // One side has closed.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
    threads.shutdown();
  }
}

package dev.waggle.manager.adapter.raft;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/** A slow client that sends a long TLS record byte by byte, and reconnects when cut off. */
final class Trickle implements AutoCloseable {
  private static final byte[] RECORD = {22, 3, 1, 64, 0};

  private final InetSocketAddress to;
  private final AtomicInteger said = new AtomicInteger();
  private final AtomicInteger cutOff = new AtomicInteger();
  private final Thread thread = new Thread(this::run, "trickle");

  Trickle(InetSocketAddress to) {
    this.to = to;
    thread.setDaemon(true);
    thread.start();
  }

  private void run() {
    while (!thread.isInterrupted()) {
      try (Socket socket = new Socket(to.getAddress(), to.getPort())) {
        for (int i = 0; ; i++) {
          socket.getOutputStream().write(i < RECORD.length ? RECORD[i] : 0);
          said.incrementAndGet();
          Thread.sleep(100);
        }
      } catch (IOException _) {
        cutOff.incrementAndGet();
      } catch (InterruptedException _) {
        return;
      }
    }
  }

  boolean hasSpoken() {
    return said.get() > 0;
  }

  /** Returns how often the server has closed or refused the connection. */
  int timesCutOff() {
    return cutOff.get();
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}

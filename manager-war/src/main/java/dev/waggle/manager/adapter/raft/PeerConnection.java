package dev.waggle.manager.adapter.raft;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.blocks.cs.TcpConnectionNonBlocking;
import org.jgroups.util.ByteArray;

/** One connection between two managers. Messages wait while it is dialled. */
final class PeerConnection extends TcpConnectionNonBlocking {
  private static final System.Logger LOG = System.getLogger(PeerConnection.class.getName());

  private static final long AT_ONCE_NANOS = Duration.ofSeconds(2).toNanos();

  private final long begun = System.nanoTime();
  private final RaftPort port;
  private final boolean dialled;
  private volatile boolean pending;
  private volatile long heardAt;
  private volatile boolean endedThere;

  /** Of a peer that connected: reads its address, which takes as long as the peer likes. */
  PeerConnection(Socket accepted, RaftPort port) throws Exception {
    super(accepted, port, RaftPort.MOST_WAITING);
    this.port = port;
    this.dialled = false;
  }

  PeerConnection(Address to, RaftPort port) throws Exception {
    super(to, port, RaftPort.MOST_WAITING);
    this.port = port;
    this.dialled = true;
  }

  /** Returns at once; the library holds the lock of all lines meanwhile. */
  @Override
  public void connect(Address to) {
    pending = true;
    port.inThread("raft-dial", sock, () -> dial(to));
  }

  private void dial(Address to) {
    try {
      port.within(
          sock,
          () -> {
            super.connect(to);
            return to;
          });
      if (!isClosed()) {
        super.start();
      }
    } catch (Exception e) {
      LOG.log(System.Logger.Level.DEBUG, "cannot connect to " + to, e);
      port.removeConnectionIfPresent(to, this);
    } finally {
      pending = false;
    }
  }

  /** A line that is dialled begins by itself. */
  @Override
  public void start() {
    if (!dialled) {
      super.start();
    }
  }

  @Override
  public boolean isConnectionPending() {
    return pending;
  }

  /**
   * Whether it is worth keeping when the other side has dialled, too: something came on it a moment
   * ago, or both dialled at the same time. Otherwise the other side knows that it is dead.
   */
  boolean holds() {
    long now = System.nanoTime();
    boolean atOnce = now - begun < AT_ONCE_NANOS;
    boolean speaks = isConnected() && now - heardAt < AT_ONCE_NANOS;
    return isAnswered() && (speaks || atOnce);
  }

  /** The library calls this for each message that has come. */
  @Override
  protected void updateLastAccessed() {
    heardAt = System.nanoTime();
    super.updateLastAccessed();
  }

  /** Whether the other machine has taken it, if not yet the manager there. */
  boolean isAnswered() {
    return sock.isConnected() && !isClosed();
  }

  /** The other side has closed it. */
  void endedThere() {
    endedThere = true;
  }

  @Override
  public void close() throws IOException {
    if (isAnswered() && !endedThere) {
      port.gaveUp();
    }
    super.close();
  }

  /** Messages that wait here go on another connection. */
  void handOver(Connection other) {
    List<ByteArray> waiting = new ArrayList<>();
    queue.drainTo(waiting);
    for (ByteArray message : waiting) {
      try {
        other.send(message.getArray(), message.getOffset(), message.getLength());
      } catch (Exception e) {
        LOG.log(System.Logger.Level.DEBUG, "cannot send a message to " + peer_addr, e);
      }
    }
  }
}

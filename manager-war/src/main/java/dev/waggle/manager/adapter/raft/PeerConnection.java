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

/** One connection between two managers. Messages are queued until it is established. */
final class PeerConnection extends TcpConnectionNonBlocking {
  private static final System.Logger LOG = System.getLogger(PeerConnection.class.getName());

  private static final long RECENT_NANOS = Duration.ofSeconds(2).toNanos();

  private final long createdAt = System.nanoTime();
  private final RaftPort port;
  private final boolean outgoing;
  private volatile boolean pending;
  private volatile long receivedAt;
  private volatile boolean closedByPeer;

  /** Wraps an accepted socket. Blocks until the peer has sent its address. */
  PeerConnection(Socket accepted, RaftPort port) throws Exception {
    super(accepted, port, RaftPort.SEND_QUEUE_SIZE);
    this.port = port;
    this.outgoing = false;
  }

  PeerConnection(Address to, RaftPort port) throws Exception {
    super(to, port, RaftPort.SEND_QUEUE_SIZE);
    this.port = port;
    this.outgoing = true;
  }

  /** Dials in the background, because JGroups calls this under the lock of all connections. */
  @Override
  public void connect(Address to) {
    pending = true;
    port.startThread("raft-dial", sock, () -> dial(to));
  }

  private void dial(Address to) {
    try {
      port.runWithTimeout(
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

  /** Starts an accepted connection. An outgoing one starts when its dial succeeds. */
  @Override
  public void start() {
    if (!outgoing) {
      super.start();
    }
  }

  @Override
  public boolean isConnectionPending() {
    return pending;
  }

  /**
   * Whether to keep this connection although the peer has opened another: it received data
   * recently, or both sides dialled at once. Otherwise the peer must have found it dead.
   */
  boolean isWorthKeeping() {
    long now = System.nanoTime();
    boolean isNew = now - createdAt < RECENT_NANOS;
    boolean active = isConnected() && now - receivedAt < RECENT_NANOS;
    return isTcpConnected() && (active || isNew);
  }

  /** JGroups calls this for each received message. */
  @Override
  protected void updateLastAccessed() {
    receivedAt = System.nanoTime();
    super.updateLastAccessed();
  }

  /** Whether TCP is connected, even if the handshake is not complete. */
  boolean isTcpConnected() {
    return sock.isConnected() && !isClosed();
  }

  void markClosedByPeer() {
    closedByPeer = true;
  }

  @Override
  public void close() throws IOException {
    if (isTcpConnected() && !closedByPeer) {
      port.markPeerReached();
    }
    super.close();
  }

  void moveQueueTo(Connection other) {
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

package dev.waggle.manager.adapter.raft;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jgroups.Address;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.blocks.cs.TcpServer;
import org.jgroups.util.SocketFactory;
import org.jgroups.util.ThreadFactory;
import org.jgroups.util.TimeScheduler;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/**
 * The port on which managers connect to each other, and all its {@link PeerConnection}s. Each
 * handshake runs on its own thread, with one overall timeout. JGroups would run handshakes on one
 * thread or under a global lock, with at best a timeout per read, so one silent peer would block
 * all others.
 */
final class RaftPort extends TcpServer {
  private static final System.Logger LOG = System.getLogger(RaftPort.class.getName());

  /** The length of a member's send queue. Further messages are dropped. */
  static final int SEND_QUEUE_SIZE = 512;

  private static final int BUFFER = 65_536;

  /** Short, because the peer's kernel answers a connect at once unless the network is down. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  record PortAddress(InetAddress bind, InetAddress advertised, int port) {}

  private final TimeScheduler timer;
  private final Duration timeout;
  private final UnidentifiedPeers unidentified;
  private volatile boolean reachedPeer;
  private final Set<Connection> closingSoon = ConcurrentHashMap.newKeySet();

  /**
   * Binds the port. No connection is accepted before {@link #start}.
   *
   * @param timeout the timeout for the TLS handshake and address exchange, in both directions
   * @param isManager whether an address belongs to a manager
   */
  RaftPort(
      PortAddress address,
      ThreadFactory threads,
      SocketFactory sockets,
      TimeScheduler timer,
      Duration timeout,
      Predicate<InetAddress> isManager)
      throws Exception {
    super(
        threads,
        sockets,
        address.bind(),
        address.port(),
        address.port(),
        address.advertised(),
        address.port(),
        0);
    this.timer = timer;
    this.timeout = timeout;
    this.unidentified = new UnidentifiedPeers(isManager);
    acceptor = threads.newThread(new HandshakeAcceptor(), "raft-port-" + address.port());
    usePeerConnections(true).tcpNodelay(true);
    socketConnectionTimeout(Math.toIntExact(CONNECT_TIMEOUT.toMillis()));
    peerAddressReadTimeout(Math.toIntExact(timeout.toMillis()));
    setBufferedInputStreamSize(BUFFER).setBufferedOutputStreamSize(BUFFER);
  }

  private final class HandshakeAcceptor extends Acceptor {
    @Override
    protected void handleAccept(Socket socket) throws SocketException {
      socket.setSoLinger(true, 0); // or closing would block on TLS's close_notify
      unidentified.add(socket);
      if (!startThread("raft-greeting", socket, () -> handshake(socket))) {
        unidentified.remove(socket);
      }
    }
  }

  private void handshake(Socket socket) {
    try {
      PeerConnection connection = runWithTimeout(socket, () -> new PeerConnection(socket, this));
      addConnection(connection.peerAddress(), connection);
    } catch (Exception e) {
      LOG.log(System.Logger.Level.DEBUG, "rejected a connection to the Raft port: " + socket, e);
      Util.close(socket);
    } finally {
      unidentified.remove(socket);
    }
  }

  interface Step<T> {
    T run() throws Exception;
  }

  /** Runs the step, and aborts it by closing the socket if it times out. */
  <T> T runWithTimeout(Socket socket, Step<T> step) throws Exception {
    // The timer keeps a cancelled task until it is due, and with it the socket.
    AtomicReference<@Nullable Socket> toClose = new AtomicReference<>(socket);
    Future<?> abortTask =
        timer.schedule(
            () -> Util.close(toClose.getAndSet(null)), timeout.toMillis(), TimeUnit.MILLISECONDS);
    try {
      return step.run();
    } finally {
      toClose.set(null);
      abortTask.cancel(false);
    }
  }

  /** Runs the work on a new thread. If none can start, closes the socket and returns false. */
  boolean startThread(String name, Socket socket, Runnable work) {
    try {
      factory.newThread(work, name).start();
      return true;
    } catch (OutOfMemoryError e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot start a thread for a connection between managers",
          e);
      Util.close(socket);
      return false;
    }
  }

  /** Runs under the lock with which {@link #stop} closes all connections. */
  @Override
  protected PeerConnection createConnection(Address to) throws Exception {
    if (!running()) {
      throw new SocketException("the Raft port is closed");
    }
    return new PeerConnection(to, this);
  }

  /**
   * If two members dial each other at once, keeps the connection that the higher address opened.
   * Messages on the other one are still read.
   */
  @Override
  public void addConnection(Address peer, Connection incoming) throws Exception {
    lock.lock();
    try {
      if (!running()) {
        Util.close(incoming);
      } else if (hasConnectionWorthKeeping(peer) && local_addr.compareTo(peer) >= 0) {
        closeLater(incoming);
        incoming.start();
      } else {
        replaceConnection(peer, incoming);
        incoming.start();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Overridden because JGroups flushes the old connection, which blocks during a partition. */
  @Override
  public void replaceConnection(Address peer, Connection next) {
    if (conns.put(peer, next) instanceof PeerConnection previous) {
      if (previous.isConnected()) {
        closeLater(previous);
      } else {
        previous.moveQueueTo(next);
        Util.close(previous);
      }
    }
  }

  private void closeLater(Connection connection) {
    closingSoon.add(connection);
    timer.schedule(() -> closeNow(connection), timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void closeNow(Connection connection) {
    Util.close(connection);
    closingSoon.remove(connection);
  }

  private boolean hasConnectionWorthKeeping(Address peer) {
    return conns.get(peer) instanceof PeerConnection connection && connection.isWorthKeeping();
  }

  /** Called when this side closes a connection that the peer had accepted. */
  void markPeerReached() {
    reachedPeer = true;
  }

  /** Whether a manager accepted a connection, and so may only have been too busy to respond. */
  boolean hasReachedPeer() {
    return reachedPeer;
  }

  @Override
  public void connectionClosed(Connection connection) {
    if (connection instanceof PeerConnection peer) {
      peer.markClosedByPeer();
    }
    super.connectionClosed(connection);
  }

  /** Whether a connection to the peer is established, not merely being dialled. */
  boolean isConnectedTo(Address peer) {
    return established(peer).isPresent();
  }

  /** Returns the open connection to the peer, if any. Never locks or connects. */
  Optional<Connection> established(Address peer) {
    return Optional.ofNullable(conns.get(peer))
        .filter(connection -> connection.isConnected() && !connection.isClosed());
  }

  @Override
  public void clearConnections() {
    super.clearConnections();
    closingSoon.forEach(this::closeNow);
  }

  @Override
  public void stop() {
    super.stop();
    Util.close(srv_sock); // also if it was never started
    closingSoon.forEach(this::closeNow);
    unidentified.close();
  }

  /** Blocks until the connections' threads have ended. */
  @Override
  public void close() throws IOException {
    stop();
  }
}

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
 * The port that managers listen on for each other, and all {@link PeerConnection}s through it. Each
 * connection has a thread of its own until both sides know each other, and a time limit for all of
 * that. The library does it on one thread, or under the lock of all connections, with a limit for
 * each read or none: there a silent peer keeps all others waiting.
 */
final class RaftPort extends TcpServer {
  private static final System.Logger LOG = System.getLogger(RaftPort.class.getName());

  /** So many messages wait for one member; further ones are lost on the way. */
  static final int MOST_WAITING = 512;

  private static final int BUFFER = 65_536;

  /** An answer of the other machine's kernel: it comes, or the line is cut. */
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);

  /**
   * @param inner the address to listen on
   * @param told the address that others know
   */
  record Place(InetAddress inner, InetAddress told, int port) {}

  private final TimeScheduler timer;
  private final Duration limit;
  private final UnidentifiedPeers unidentified;
  private volatile boolean answered;
  private final Set<Connection> ending = ConcurrentHashMap.newKeySet();

  /**
   * Opens the port; nobody is let in before {@link #start}.
   *
   * @param limit for TLS handshake and address together, on both sides
   * @param known whether a manager has that address
   */
  RaftPort(
      Place place,
      ThreadFactory threads,
      SocketFactory sockets,
      TimeScheduler timer,
      Duration limit,
      Predicate<InetAddress> known)
      throws Exception {
    super(
        threads, sockets, place.inner(), place.port(), place.port(), place.told(), place.port(), 0);
    this.timer = timer;
    this.limit = limit;
    this.unidentified = new UnidentifiedPeers(known);
    acceptor = threads.newThread(new Ear(), "raft-port-" + place.port());
    usePeerConnections(true).tcpNodelay(true);
    socketConnectionTimeout(Math.toIntExact(CONNECT_LIMIT.toMillis()));
    peerAddressReadTimeout(Math.toIntExact(limit.toMillis()));
    setBufferedInputStreamSize(BUFFER).setBufferedOutputStreamSize(BUFFER);
  }

  private final class Ear extends Acceptor {
    @Override
    protected void handleAccept(Socket socket) throws SocketException {
      socket.setSoLinger(true, 0); // TLS says goodbye when it is closed, and waits for it otherwise
      unidentified.enter(socket);
      if (!inThread("raft-greeting", socket, () -> greet(socket))) {
        unidentified.leave(socket);
      }
    }
  }

  private void greet(Socket socket) {
    try {
      PeerConnection line = within(socket, () -> new PeerConnection(socket, this));
      addConnection(line.peerAddress(), line);
    } catch (Exception e) {
      LOG.log(System.Logger.Level.DEBUG, "rejected a connection to the Raft port: " + socket, e);
      Util.close(socket);
    } finally {
      unidentified.leave(socket);
    }
  }

  interface Step<T> {
    T run() throws Exception;
  }

  /** Closes the socket, which ends the step, if it is not done in time. */
  <T> T within(Socket socket, Step<T> step) throws Exception {
    // The timer keeps a task that was cancelled until its time has come, and would keep the socket.
    AtomicReference<@Nullable Socket> late = new AtomicReference<>(socket);
    Future<?> end =
        timer.schedule(
            () -> Util.close(late.getAndSet(null)), limit.toMillis(), TimeUnit.MILLISECONDS);
    try {
      return step.run();
    } finally {
      late.set(null);
      end.cancel(false);
    }
  }

  /**
   * On a thread of its own. If there is none the socket is closed; the port goes on listening.
   *
   * @return whether it runs
   */
  boolean inThread(String name, Socket socket, Runnable work) {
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

  /** Under the lock with which {@link #stop} closes all lines. */
  @Override
  protected PeerConnection createConnection(Address to) throws Exception {
    if (!running()) {
      throw new SocketException("the Raft port is closed");
    }
    return new PeerConnection(to, this);
  }

  /**
   * If two members dial each other at once, the connection stays that the higher address has
   * dialled. Messages on the other one are still read.
   */
  @Override
  public void addConnection(Address peer, Connection arrived) throws Exception {
    lock.lock();
    try {
      if (!running()) {
        Util.close(arrived);
      } else if (holds(peer) && local_addr.compareTo(peer) >= 0) {
        closeLater(arrived);
        arrived.start();
      } else {
        replaceConnection(peer, arrived);
        arrived.start();
      }
    } finally {
      lock.unlock();
    }
  }

  /** The library flushes the old line first, and waits for as long as that is cut. */
  @Override
  public void replaceConnection(Address peer, Connection next) {
    if (conns.put(peer, next) instanceof PeerConnection previous) {
      if (previous.isConnected()) {
        closeLater(previous);
      } else {
        previous.handOver(next);
        Util.close(previous);
      }
    }
  }

  private void closeLater(Connection line) {
    ending.add(line);
    timer.schedule(() -> end(line), limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void end(Connection line) {
    Util.close(line);
    ending.remove(line);
  }

  private boolean holds(Address peer) {
    return conns.get(peer) instanceof PeerConnection line && line.holds();
  }

  /** A line was closed here that the other side had not refused. */
  void gaveUp() {
    answered = true;
  }

  /** Whether there is another manager that may only have had no time for us. */
  boolean isAnswered() {
    return answered;
  }

  @Override
  public void connectionClosed(Connection line) {
    if (line instanceof PeerConnection ours) {
      ours.endedThere();
    }
    super.connectionClosed(line);
  }

  /** Whether messages go there now, and do not only wait for the line. */
  boolean isConnectedTo(Address peer) {
    return established(peer).isPresent();
  }

  /** Takes no lock and dials nobody. */
  Optional<Connection> established(Address peer) {
    return Optional.ofNullable(conns.get(peer))
        .filter(line -> line.isConnected() && !line.isClosed());
  }

  @Override
  public void clearConnections() {
    super.clearConnections();
    ending.forEach(this::end);
  }

  @Override
  public void stop() {
    super.stop();
    Util.close(srv_sock); // also if it was never started
    ending.forEach(this::end);
    unidentified.close();
  }

  /** Not for a caller that must not wait: closing waits for threads. */
  @Override
  public void close() throws IOException {
    stop();
  }
}

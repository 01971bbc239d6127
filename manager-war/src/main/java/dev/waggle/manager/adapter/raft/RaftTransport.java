package dev.waggle.manager.adapter.raft;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.BasicTCP;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;

/**
 * The TCP transport between managers. It tolerates partial partitions: no thread waits for an
 * unreachable peer, and a repaired link is used at once. It replaces JGroups' {@code TCP}, which
 * creates its own server and cannot use {@link RaftPort}.
 */
public final class RaftTransport extends BasicTCP {
  private static final short ID = 1522;

  static {
    ClassConfigurator.addProtocol(ID, RaftTransport.class);
  }

  /** The minimum time between two resets of the connection to a silent member. */
  private static final long RESET_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

  /** Long enough for a busy peer. That is harmless, because a handshake blocks nothing else. */
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

  private final Map<Address, Long> closedAt = new ConcurrentHashMap<>();
  private volatile Set<InetAddress> managers = Set.of();
  private volatile @Nullable RaftPort port;

  RaftTransport() {
    // Voters outside the view still get messages (R17), so their addresses must not expire.
    setLogicalAddrCacheExpiration(Duration.ofDays(3650).toMillis());
    msg_processing_policy = new DirectDelivery();
    message_processing_policy = null; // a policy name here would replace DirectDelivery
  }

  /**
   * Closes the connections to silent members. After an outage, TCP backs off its retransmissions
   * for up to two minutes, whereas a new connection works as soon as the network does.
   */
  void disconnectSilent(Collection<? extends Address> members) {
    long now = System.nanoTime();
    RaftPort openPort = port;
    for (Address member : members) {
      PhysicalAddress address = getPhysicalAddressFromCache(member);
      // Leave a pending dial to its own timeout, which a busy member may need in full.
      if (address != null
          && openPort != null
          && openPort.isConnectedTo(address)
          && isResetDue(address, now)) {
        closedAt.put(address, now);
        // Closing may block behind a writer that is stuck on the connection.
        getThreadFactory()
            .newThread(() -> openPort.closeConnection(address, false), "raft-hang-up")
            .start();
      }
    }
  }

  private boolean isResetDue(Address address, long now) {
    Long lastReset = closedAt.get(address);
    return lastReset == null || now - lastReset > RESET_INTERVAL_NANOS;
  }

  /** Sets the managers' addresses. If too many handshakes are pending, theirs are closed last. */
  void setManagers(Collection<InetSocketAddress> addresses) {
    managers =
        addresses.stream()
            .map(InetSocketAddress::getAddress)
            .filter(Objects::nonNull)
            .collect(Collectors.toUnmodifiableSet());
  }

  /** Whether a manager accepted a connection, and so may only have been too busy to respond. */
  boolean hasReachedPeer() {
    return requirePort().hasReachedPeer();
  }

  void closeConnections() {
    RaftPort openPort = port;
    if (openPort != null) {
      openPort.clearConnections();
    }
  }

  @Override
  public void start() throws Exception {
    RaftPort newPort =
        new RaftPort(
            new RaftPort.PortAddress(getBindAddress(), getExternalAddr(), getBindPort()),
            getThreadFactory(),
            getSocketFactory(),
            getTimer(),
            HANDSHAKE_TIMEOUT,
            address -> managers.contains(address));
    newPort.receiver(this).addConnectionListener(this);
    port = newPort;
    super.start();
  }

  @Override
  public void stop() {
    super.stop();
    Util.close(port);
  }

  @Override
  protected void handleConnect() throws Exception {
    requirePort().start();
    connected = true;
    super.handleConnect();
  }

  @Override
  protected void handleDisconnect() {
    super.handleDisconnect();
    connected = false;
    requirePort().stop();
  }

  /** Suspects the peer only if no other connection to it is open. */
  @Override
  public void connectionClosed(Connection closed) {
    if (!requirePort().isConnectedTo(closed.peerAddress())) {
      super.connectionClosed(closed);
    }
  }

  /** Never blocks on a connection. Data that cannot be sent is dropped. */
  @Override
  public void send(Address to, byte[] data, int offset, int length) throws Exception {
    requirePort().send(to, data, offset, length);
  }

  /**
   * Queues a unicast at its connection, on the caller's thread, which never waits.
   *
   * @return false if no connection is established: dialling takes a lock
   */
  boolean trySendDirect(Message message) throws Exception {
    RaftPort openPort = port;
    PhysicalAddress to = getPhysicalAddressFromCache(message.dest());
    Optional<Connection> connection =
        openPort == null || to == null ? Optional.empty() : openPort.established(to);
    if (connection.isPresent()) {
      ByteArrayDataOutputStream out = new ByteArrayDataOutputStream(message.size() + MSG_OVERHEAD);
      Util.writeMessage(message, out, false);
      connection.get().send(out.buffer(), 0, out.position());
    }
    return connection.isPresent();
  }

  @Override
  public void retainAll(Collection<Address> members) {
    requirePort().retainAll(members, is_member);
  }

  @Override
  public String printConnections() {
    return requirePort().printConnections();
  }

  @Override
  protected @Nullable PhysicalAddress getPhysicalAddress() {
    RaftPort openPort = port;
    return openPort == null ? null : (PhysicalAddress) openPort.localAddress();
  }

  private RaftPort requirePort() {
    RaftPort openPort = port;
    if (openPort == null) {
      throw new IllegalStateException("the Raft port is not open yet");
    }
    return openPort;
  }
}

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
 * TCP between managers of which some may not reach each other, though a third reaches both: nobody
 * waits for the one that is cut off, and when the line is mended it is used at once. The library's
 * own {@code TCP} makes its port itself, so that {@link RaftPort} cannot take its place there.
 */
public final class RaftTransport extends BasicTCP {
  private static final short ID = 1522;

  static {
    ClassConfigurator.addProtocol(ID, RaftTransport.class);
  }

  /** A connection is not closed again before it had this time to bring something. */
  private static final long TRIAL_NANOS = Duration.ofSeconds(5).toNanos();

  /** TLS handshake and addresses. Nobody waits for it, so it may take as long as a busy peer. */
  private static final Duration GREETING = Duration.ofSeconds(10);

  private final Map<Address, Long> closedAt = new ConcurrentHashMap<>();
  private volatile Set<InetAddress> managers = Set.of();
  private volatile @Nullable RaftPort port;

  RaftTransport() {
    // Voters that are out of the view are talked to (R17); the library forgets where they are.
    setLogicalAddrCacheExpiration(Duration.ofDays(3650).toMillis());
    msg_processing_policy = new DirectDelivery();
    message_processing_policy = null; // a name here would replace it
  }

  /**
   * Nothing comes from these members. After an outage TCP repeats what is on its way later and
   * later, up to two minutes; a new connection works as soon as the line does.
   */
  void silent(Collection<? extends Address> members) {
    long now = System.nanoTime();
    RaftPort open = port;
    for (Address member : members) {
      PhysicalAddress address = getPhysicalAddressFromCache(member);
      // One that is being dialled has a limit of its own, which a busy member may need.
      if (address != null && open != null && open.isConnectedTo(address) && isDue(address, now)) {
        closedAt.put(address, now);
        // Closing waits for a writer who waits for the line.
        getThreadFactory()
            .newThread(() -> open.closeConnection(address, false), "raft-hang-up")
            .start();
      }
    }
  }

  private boolean isDue(Address address, long now) {
    Long then = closedAt.get(address);
    return then == null || now - then > TRIAL_NANOS;
  }

  /** Where managers come from. */
  void managers(Collection<InetSocketAddress> addresses) {
    managers =
        addresses.stream()
            .map(InetSocketAddress::getAddress)
            .filter(Objects::nonNull)
            .collect(Collectors.toUnmodifiableSet());
  }

  /** Whether there is another manager that may only have had no time for us. */
  boolean isAnswered() {
    return opened().isAnswered();
  }

  /** Closes all connections: what is sent next makes new ones. */
  void hangUp() {
    RaftPort open = port;
    if (open != null) {
      open.clearConnections();
    }
  }

  @Override
  public void start() throws Exception {
    RaftPort opened =
        new RaftPort(
            new RaftPort.Place(getBindAddress(), getExternalAddr(), getBindPort()),
            getThreadFactory(),
            getSocketFactory(),
            getTimer(),
            GREETING,
            address -> managers.contains(address));
    opened.receiver(this).addConnectionListener(this);
    port = opened;
    super.start();
  }

  @Override
  public void stop() {
    super.stop();
    Util.close(port);
  }

  @Override
  protected void handleConnect() throws Exception {
    opened().start();
    connected = true;
    super.handleConnect();
  }

  @Override
  protected void handleDisconnect() {
    super.handleDisconnect();
    connected = false;
    opened().stop();
  }

  /** A broken connection beside one that works is no sign of a dead member. */
  @Override
  public void connectionClosed(Connection closed) {
    if (!opened().isConnectedTo(closed.peerAddress())) {
      super.connectionClosed(closed);
    }
  }

  /** Never waits for a line: what cannot be sent is lost on the way. */
  @Override
  public void send(Address to, byte[] data, int offset, int length) throws Exception {
    opened().send(to, data, offset, length);
  }

  /**
   * Queues a unicast at its connection, on the caller's thread, which never waits.
   *
   * @return false if no connection is established: dialling takes a lock
   */
  boolean sendAtOnce(Message message) throws Exception {
    RaftPort open = port;
    PhysicalAddress to = getPhysicalAddressFromCache(message.dest());
    Optional<Connection> line =
        open == null || to == null ? Optional.empty() : open.established(to);
    if (line.isPresent()) {
      ByteArrayDataOutputStream out = new ByteArrayDataOutputStream(message.size() + MSG_OVERHEAD);
      Util.writeMessage(message, out, false);
      line.get().send(out.buffer(), 0, out.position());
    }
    return line.isPresent();
  }

  @Override
  public void retainAll(Collection<Address> members) {
    opened().retainAll(members, is_member);
  }

  @Override
  public String printConnections() {
    return opened().printConnections();
  }

  @Override
  protected @Nullable PhysicalAddress getPhysicalAddress() {
    RaftPort open = port;
    return open == null ? null : (PhysicalAddress) open.localAddress();
  }

  private RaftPort opened() {
    RaftPort open = port;
    if (open == null) {
      throw new IllegalStateException("the Raft port is not open yet");
    }
    return open;
  }
}

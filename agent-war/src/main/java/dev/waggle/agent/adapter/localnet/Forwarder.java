package dev.waggle.agent.adapter.localnet;

import dev.waggle.agent.core.localnet.Forwarding;
import dev.waggle.agent.core.localnet.Forwarding.Entrance;
import dev.waggle.agent.core.localnet.LocalLimits;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.node.Threads;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The proxy for published ports. Several nodes may share a machine, so it binds the ports on which
 * no other node has a {@link PortClaim}, and retries the others four times a second. One thread,
 * started with the first port, moves all bytes. Thread-safe.
 */
final class Forwarder {
  private static final Logger LOG = System.getLogger(Forwarder.class.getName());
  private static final Duration TICK = Duration.ofMillis(250);
  private static final int MAX_CLIENTS = 1024;

  /** Nodes bind a port right after claiming it, so an older claim without a listener is void. */
  private static final Duration CLAIM_TRUSTED = Duration.ofSeconds(2);

  private record Held(@Nullable DatagramChannel claim, SelectorHandler port) {
    void close() {
      port.close();
      SelectorHandler.close(claim);
    }
  }

  private final Runnable changed;
  private final ClientLimit limit;
  private final ByteBuffer datagram = ByteBuffer.allocate(64 << 10);
  private final Map<Entrance, Held> held = new HashMap<>();

  /** Since when each port that this node does not hold has been claimed by another. */
  private final Map<Entrance, Long> claimedSince = new HashMap<>();

  private Map<Entrance, Forwarding> wanted = Map.of();
  private List<String> troubles = List.of();
  private @Nullable Selector selector;
  private boolean reminding;

  /**
   * @param changed called on the forwarder's thread when {@link #troubles} has changed
   */
  Forwarder(Runnable changed) {
    this(changed, MAX_CLIENTS);
  }

  Forwarder(Runnable changed, int maxClients) {
    this.changed = changed;
    this.limit = new ClientLimit(maxClients);
  }

  /** Sets the ports and targets for new clients. Open connections keep their tasks. */
  synchronized void serve(Map<Entrance, Forwarding> ports) {
    wanted = ports;
    if (selector == null && !ports.isEmpty()) {
      selector = begin();
    }
    if (selector != null) {
      keepPorts(selector);
      selector.wakeup();
    }
  }

  synchronized List<String> troubles() {
    return troubles;
  }

  synchronized void remind() {
    reminding = true;
  }

  /** Closes all ports and cuts all connections. */
  synchronized void close() {
    held.values().forEach(Held::close);
    held.clear();
    if (selector != null) {
      attached(selector).forEach(SelectorHandler::close);
      SelectorHandler.close(selector);
      selector = null;
    }
  }

  private Selector begin() {
    try {
      Selector opened = Selector.open();
      Threads.daemon("waggle-forwarder", () -> run(opened)).start();
      return opened;
    } catch (IOException e) {
      throw new NetworkFailure("ports cannot be forwarded: " + e.getMessage(), e);
    }
  }

  private void run(Selector own) {
    try {
      long ticked = System.nanoTime();
      while (own.isOpen()) {
        own.select(TICK.toMillis());
        work(own);
        if (System.nanoTime() - ticked >= TICK.toNanos()) {
          ticked = System.nanoTime();
          if (tick(own, ticked)) {
            changed.run();
          }
        }
      }
    } catch (IOException | RuntimeException | Error e) {
      giveUp(own, e);
    }
  }

  /** Frees the ports after a crash of the thread, for other nodes or the next {@link #serve}. */
  private synchronized void giveUp(Selector own, Throwable fault) {
    if (own.isOpen()) {
      close();
      LOG.log(Level.ERROR, "the forwarder of published ports failed; restarting it", fault);
    }
  }

  private synchronized void work(Selector own) {
    for (SelectionKey key : own.selectedKeys()) {
      if (key.isValid()) {
        ((SelectorHandler) key.attachment()).ready(key);
      }
    }
    own.selectedKeys().clear();
  }

  /** Returns whether {@code changed} must be called. */
  private synchronized boolean tick(Selector own, long now) {
    attached(own).forEach(selected -> selected.tick(now));
    List<String> before = troubles;
    keepPorts(own);
    boolean news = reminding || !troubles.equals(before);
    reminding = false;
    return news;
  }

  private static List<SelectorHandler> attached(Selector own) {
    return own.keys().stream()
        .filter(SelectionKey::isValid)
        .map(key -> (SelectorHandler) key.attachment())
        .distinct()
        .toList();
  }

  private void keepPorts(Selector own) {
    held.entrySet().stream()
        .filter(port -> !wanted.containsKey(port.getKey()))
        .forEach(port -> port.getValue().close());
    held.keySet().retainAll(wanted.keySet());
    claimedSince.keySet().retainAll(wanted.keySet());
    SortedSet<String> lines = new TreeSet<>();
    wanted.forEach(
        (entrance, forwarding) -> {
          try {
            open(own, entrance);
          } catch (IOException e) {
            lines.add(
                LocalLimits.closed(
                    entrance,
                    forwarding.service(),
                    BindFailures.isInUse(e),
                    String.valueOf(e.getMessage())));
          }
        });
    limit.trouble().ifPresent(lines::add);
    troubles = List.copyOf(lines);
  }

  private void open(Selector own, Entrance entrance) throws IOException {
    Held port = held.get(entrance);
    if (port != null) {
      if (port.claim() == null) {
        held.put(entrance, new Held(PortClaim.take(entrance).orElse(null), port.port()));
      }
      return;
    }
    Optional<DatagramChannel> claim = PortClaim.take(entrance);
    if (claim.isEmpty()) {
      openIfUnserved(own, entrance);
      return;
    }
    claimedSince.remove(entrance);
    try {
      held.put(entrance, new Held(claim.get(), bind(own, entrance)));
    } catch (IOException e) {
      claim.get().close();
      throw e;
    }
  }

  /** Binds a port despite another's claim, if the claim is old and nothing listens on the port. */
  private void openIfUnserved(Selector own, Entrance entrance) throws IOException {
    long now = System.nanoTime();
    if (now - claimedSince.computeIfAbsent(entrance, first -> now) < CLAIM_TRUSTED.toNanos()) {
      return;
    }
    try {
      held.put(entrance, new Held(null, bind(own, entrance)));
      claimedSince.remove(entrance);
    } catch (BindException served) {
      claimedSince.put(entrance, now);
    }
  }

  private SelectorHandler bind(Selector own, Entrance entrance) throws IOException {
    InetSocketAddress address = new InetSocketAddress(entrance.address(), entrance.port());
    Rotation tasks = new Rotation(() -> wanted.getOrDefault(entrance, Forwarding.NOWHERE));
    return entrance.protocol() == PortProtocol.TCP
        ? new TcpPort(own, address, tasks, limit)
        : new UdpPort(own, address, tasks, limit, datagram);
  }
}

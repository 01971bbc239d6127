package dev.waggle.agent.adapter.localnet;

import dev.waggle.agent.core.localnet.Forwarding;
import dev.waggle.agent.core.localnet.Forwarding.ListenPort;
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
  private static final Duration CLAIM_GRACE = Duration.ofSeconds(2);

  private record OpenPort(@Nullable DatagramChannel claim, SelectorHandler port) {
    void close() {
      port.close();
      SelectorHandler.close(claim);
    }
  }

  private final Runnable onChange;
  private final ClientLimit limit;
  private final ByteBuffer datagram = ByteBuffer.allocate(64 << 10);
  private final Map<ListenPort, OpenPort> boundPorts = new HashMap<>();

  /** Since when each port that this node does not hold has been claimed by another. */
  private final Map<ListenPort, Long> claimedSince = new HashMap<>();

  private Map<ListenPort, Forwarding> wantedPorts = Map.of();
  private List<String> troubles = List.of();
  private @Nullable Selector selector;
  private boolean notifyPending;

  /**
   * @param onChange called on the forwarder's thread when {@link #troubles} has changed
   */
  Forwarder(Runnable onChange) {
    this(onChange, MAX_CLIENTS);
  }

  Forwarder(Runnable onChange, int maxClients) {
    this.onChange = onChange;
    this.limit = new ClientLimit(maxClients);
  }

  /** Sets the ports and targets for new clients. Open connections keep their tasks. */
  synchronized void serve(Map<ListenPort, Forwarding> ports) {
    wantedPorts = ports;
    if (selector == null && !ports.isEmpty()) {
      selector = startThread();
    }
    if (selector != null) {
      reconcilePorts(selector);
      selector.wakeup();
    }
  }

  synchronized List<String> troubles() {
    return troubles;
  }

  synchronized void notifyAtNextTick() {
    notifyPending = true;
  }

  /** Closes all ports and cuts all connections. */
  synchronized void close() {
    boundPorts.values().forEach(OpenPort::close);
    boundPorts.clear();
    if (selector != null) {
      handlers(selector).forEach(SelectorHandler::close);
      SelectorHandler.close(selector);
      selector = null;
    }
  }

  private Selector startThread() {
    try {
      Selector opened = Selector.open();
      Threads.daemon("waggle-forwarder", () -> run(opened)).start();
      return opened;
    } catch (IOException e) {
      throw new NetworkFailure("ports cannot be forwarded: " + e.getMessage(), e);
    }
  }

  private void run(Selector ownSelector) {
    try {
      long lastTick = System.nanoTime();
      while (ownSelector.isOpen()) {
        ownSelector.select(TICK.toMillis());
        handleReadyKeys(ownSelector);
        if (System.nanoTime() - lastTick >= TICK.toNanos()) {
          lastTick = System.nanoTime();
          if (tick(ownSelector, lastTick)) {
            onChange.run();
          }
        }
      }
    } catch (IOException | RuntimeException | Error e) {
      closeAfterCrash(ownSelector, e);
    }
  }

  /** Frees the ports after a crash of the thread, for other nodes or the next {@link #serve}. */
  private synchronized void closeAfterCrash(Selector ownSelector, Throwable fault) {
    if (ownSelector.isOpen()) {
      close();
      LOG.log(Level.ERROR, "the forwarder of published ports failed; restarting it", fault);
    }
  }

  private synchronized void handleReadyKeys(Selector ownSelector) {
    for (SelectionKey key : ownSelector.selectedKeys()) {
      if (key.isValid()) {
        ((SelectorHandler) key.attachment()).onReady(key);
      }
    }
    ownSelector.selectedKeys().clear();
  }

  /** Returns whether {@code changed} must be called. */
  private synchronized boolean tick(Selector ownSelector, long now) {
    handlers(ownSelector).forEach(selected -> selected.tick(now));
    List<String> before = troubles;
    reconcilePorts(ownSelector);
    boolean mustNotify = notifyPending || !troubles.equals(before);
    notifyPending = false;
    return mustNotify;
  }

  private static List<SelectorHandler> handlers(Selector ownSelector) {
    return ownSelector.keys().stream()
        .filter(SelectionKey::isValid)
        .map(key -> (SelectorHandler) key.attachment())
        .distinct()
        .toList();
  }

  private void reconcilePorts(Selector ownSelector) {
    boundPorts.entrySet().stream()
        .filter(port -> !wantedPorts.containsKey(port.getKey()))
        .forEach(port -> port.getValue().close());
    boundPorts.keySet().retainAll(wantedPorts.keySet());
    claimedSince.keySet().retainAll(wantedPorts.keySet());
    SortedSet<String> lines = new TreeSet<>();
    wantedPorts.forEach((entrance, forwarding) -> {
      try {
        open(ownSelector, entrance);
      } catch (IOException e) {
        lines.add(
            LocalLimits.bindWarning(
                entrance,
                forwarding.service(),
                BindFailures.isInUse(e),
                String.valueOf(e.getMessage())));
      }
    });
    limit.trouble().ifPresent(lines::add);
    troubles = List.copyOf(lines);
  }

  private void open(Selector ownSelector, ListenPort entrance) throws IOException {
    OpenPort port = boundPorts.get(entrance);
    if (port != null) {
      if (port.claim() == null) {
        boundPorts.put(
            entrance, new OpenPort(PortClaim.tryClaim(entrance).orElse(null), port.port()));
      }
      return;
    }
    Optional<DatagramChannel> claim = PortClaim.tryClaim(entrance);
    if (claim.isEmpty()) {
      openIfUnserved(ownSelector, entrance);
      return;
    }
    claimedSince.remove(entrance);
    try {
      boundPorts.put(entrance, new OpenPort(claim.get(), bind(ownSelector, entrance)));
    } catch (IOException e) {
      claim.get().close();
      throw e;
    }
  }

  /** Binds a port despite another's claim, if the claim is old and nothing listens on the port. */
  private void openIfUnserved(Selector ownSelector, ListenPort entrance) throws IOException {
    long now = System.nanoTime();
    if (now - claimedSince.computeIfAbsent(entrance, _ -> now) < CLAIM_GRACE.toNanos()) {
      return;
    }
    try {
      boundPorts.put(entrance, new OpenPort(null, bind(ownSelector, entrance)));
      claimedSince.remove(entrance);
    } catch (BindException _) {
      claimedSince.put(entrance, now);
    }
  }

  private SelectorHandler bind(Selector ownSelector, ListenPort entrance) throws IOException {
    InetSocketAddress address = new InetSocketAddress(entrance.address(), entrance.port());
    RoundRobin tasks = new RoundRobin(() -> wantedPorts.getOrDefault(entrance, Forwarding.NOWHERE));
    return entrance.protocol() == PortProtocol.TCP
        ? new TcpPort(ownSelector, address, tasks, limit)
        : new UdpPort(ownSelector, address, tasks, limit, datagram);
  }
}

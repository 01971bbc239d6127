package dev.waggle.agent.adapter.managerlink;

import dev.waggle.model.id.NodeId;
import dev.waggle.node.Threads;
import dev.waggle.node.http.HttpHead;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.logs.LogSearch;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketOption;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Keeps an idle connection to each manager, on which the manager can call this node for logs or
 * exec. A call takes over the connection, and a new one is dialed. Thread-safe; never blocks.
 */
public final class IdleConnections {
  private static final Logger LOG = System.getLogger(IdleConnections.class.getName());
  private static final int DIAL_MILLIS = 5_000;
  private static final long FIRST_PAUSE_MILLIS = 50;
  private static final long UNREACHED_PAUSE_MILLIS = 1_000;

  /** Long, because a manager that refuses does so again, after a costly handshake. */
  private static final long REFUSED_PAUSE_MILLIS = 10_000;

  /** The limit per manager. A manager's own limit is well below it. */
  private static final int MAX_CONNECTIONS = 256;

  /** TCP options in seconds, by name because the app server hides ExtendedSocketOptions. */
  private static final Map<String, Integer> KEEP_ALIVE =
      Map.of("TCP_KEEPIDLE", 10, "TCP_KEEPINTERVAL", 2);

  /** Answers calls of one purpose, each on a thread of its own. */
  @FunctionalInterface
  public interface Callee {
    /** Returns or throws when the call is over; the connection is closed then. */
    void answer(NodeId self, Socket call) throws IOException;
  }

  /** Wraps a connected socket in TLS. */
  @FunctionalInterface
  interface Handshake {
    Socket wrap(Socket plain) throws IOException;
  }

  private record Self(NodeId id, Handshake handshake) {}

  private final Map<Byte, Callee> callees;
  private final Map<ManagerAddress, ManagerDialer> dialers = new HashMap<>();
  private volatile Optional<Self> self = Optional.empty();

  /**
   * @param callees by the first byte of a call
   */
  public IdleConnections(Map<Byte, Callee> callees) {
    this.callees = Map.copyOf(callees);
  }

  /** Sets the identity and certificate for new connections, and redials the idle ones. */
  public void setIdentity(NodeId node, NodeTls tls) {
    dialAs(node, tls::secure);
  }

  synchronized void dialAs(NodeId node, Handshake handshake) {
    self = Optional.of(new Self(node, handshake));
    dialers.values().forEach(ManagerDialer::redial);
  }

  /** Sets the managers that may call this node, and ends the calls of all others. */
  public synchronized void setManagers(List<ManagerAddress> managers) {
    dialers.forEach((manager, dialer) -> {
      if (!managers.contains(manager)) {
        dialer.end();
      }
    });
    dialers.keySet().retainAll(managers);
    for (ManagerAddress manager : managers) {
      dialers.computeIfAbsent(manager, added -> new ManagerDialer(added).start());
    }
  }

  /** Returns this node's own manager first, and the others in random order. */
  synchronized List<ManagerAddress> managers() {
    List<ManagerAddress> managers = new ArrayList<>(dialers.keySet());
    Optional<NodeId> own = self.map(Self::id);
    Collections.shuffle(managers);
    managers.sort(Comparator.comparing(manager -> !own.equals(Optional.of(manager.nodeId()))));
    return managers;
  }

  synchronized boolean isManager() {
    return dialers.keySet().stream()
        .anyMatch(manager -> self.map(Self::id).equals(Optional.of(manager.nodeId())));
  }

  /** Connects the socket for another purpose, with the current certificate. */
  Socket dial(Socket plain, ManagerAddress manager) throws IOException {
    connect(plain, manager);
    return self.orElseThrow().handshake().wrap(plain);
  }

  private final class ManagerDialer {
    private final ManagerAddress manager;
    private final Thread thread = Threads.daemon("waggle-agent-standby", this::run);

    /** The TCP sockets. Closing a TLS socket would wait for a stuck write. */
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    private final Set<Socket> idleSockets = ConcurrentHashMap.newKeySet();
    private volatile boolean ended;

    ManagerDialer(ManagerAddress manager) {
      this.manager = manager;
    }

    ManagerDialer start() {
      thread.start();
      return this;
    }

    /** Closes idle connections, because they were verified against the old root certificates. */
    void redial() {
      idleSockets.stream().filter(idleSockets::remove).forEach(this::close);
    }

    void end() {
      ended = true;
      thread.interrupt();
      sockets.forEach(this::close);
    }

    private void run() {
      long pause = FIRST_PAUSE_MILLIS;
      while (!ended) {
        Socket plain = new Socket();
        sockets.add(plain);
        idleSockets.add(plain);
        try {
          awaitCall(self.orElseThrow(), plain);
          pause = FIRST_PAUSE_MILLIS;
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
          close(plain);
          LOG.log(
              Level.DEBUG,
              "no connection for logs and exec to {0}: {1}",
              manager.addr(),
              e.toString());
          pause =
              Math.min(
                  2 * pause,
                  e instanceof ProtocolException ? REFUSED_PAUSE_MILLIS : UNREACHED_PAUSE_MILLIS);
          try {
            // Jitter, or all nodes would start TLS handshakes at once when a manager is back.
            Thread.sleep(ThreadLocalRandom.current().nextLong(pause / 2, pause + 1));
          } catch (InterruptedException _) {
            return;
          }
        }
      }
    }

    private void awaitCall(Self identity, Socket plain) throws IOException {
      if (ended || sockets.size() > MAX_CONNECTIONS) {
        throw new IOException("no more logs or exec requests are accepted");
      }
      connect(plain, manager);
      Socket call = identity.handshake().wrap(plain);
      upgrade(call, Paths.CALL + "?" + LogSearch.OFFER + "=1");
      call.setSoTimeout(0);
      Callee callee = callees.get((byte) call.getInputStream().read());
      if (callee == null || !idleSockets.remove(plain)) {
        throw new IOException(
            "the manager disconnected, or sent a request unknown to this version");
      }
      Threads.daemon(
              "waggle-agent-call",
              () -> {
                try {
                  callee.answer(identity.id(), call);
                } catch (IOException e) {
                  LOG.log(Level.DEBUG, "a logs or exec request ended: {0}", e.toString());
                } catch (RuntimeException e) {
                  LOG.log(Level.WARNING, "a logs or exec request from a manager failed", e);
                } finally {
                  close(plain);
                }
              })
          .start();
    }

    private void close(Socket plain) {
      sockets.remove(plain);
      idleSockets.remove(plain);
      try {
        plain.close();
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "closing a connection to a manager: {0}", e.toString());
      }
    }
  }

  static void connect(Socket plain, ManagerAddress manager) throws IOException {
    URI address = URI.create("//" + manager.addr());
    plain.connect(new InetSocketAddress(address.getHost(), address.getPort()), DIAL_MILLIS);
    plain.setSoTimeout(DIAL_MILLIS);
    plain.setTcpNoDelay(true);
    // TCP keepalive detects a manager that lost power, and keeps NAT entries alive.
    plain.setKeepAlive(true);
    for (SocketOption<?> option : plain.supportedOptions()) {
      Integer seconds = KEEP_ALIVE.get(option.name());
      if (seconds != null) {
        set(plain, option, seconds);
      }
    }
  }

  private static <T> void set(Socket socket, SocketOption<T> option, Object value)
      throws IOException {
    socket.setOption(option, option.type().cast(value));
  }

  /** Upgrades the connection from HTTP to a raw stream at the given path. */
  static void upgrade(Socket call, String path) throws IOException {
    HttpHead request =
        HttpHead.request("GET", path, "manager").with("Connection: Upgrade", "Upgrade: tcp");
    call.getOutputStream().write(request.bytes());
    HttpHead response = HttpHead.ofResponse(call.getInputStream());
    if (response.status() != 101) {
      throw new ProtocolException(response.firstLine());
    }
  }
}

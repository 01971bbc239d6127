package dev.waggle.manager.app.console;

import dev.waggle.manager.adapter.gate.Gate;
import dev.waggle.manager.adapter.gate.listener.GateException;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.security.ConsoleTls;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.model.object.Node;
import dev.waggle.node.Recheck;
import dev.waggle.protocol.Paths;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The console's listener, open only while a login link or a session exists. Thread-safe. */
public final class ConsolePort implements AutoCloseable {
  /** Stores the cluster port, the port chosen for the console, and the distrusted sessions. */
  static final String FILE = "console.port";

  private static final Logger LOG = System.getLogger(ConsolePort.class.getName());
  private static final int PORT_OFFSET = 5;
  private static final int PORTS_TRIED = 100;
  private static final int HIGHEST_PORT = 65_535;
  private static final String LOOPBACK = "127.0.0.1";

  /** Polls to wait after the last session has ended, so that an open page still gets its 401. */
  static final int POLLS_TO_CLOSE = 10;

  /** The listener's address, and its certificate's fingerprint if it uses TLS. */
  record Listening(InetSocketAddress address, Optional<String> fingerprint) {}

  private final ConsoleOptions options;
  private final ConsoleCacheFile portFile;
  private final Supplier<Gate> gate;
  private final KnownSessions sessions;
  private final ConsoleCertificate certificate;
  private final Recheck thread = new Recheck("waggle-console", this::poll);
  private volatile Optional<ConsoleTls> tls = Optional.empty();
  private Optional<InetSocketAddress> bound = Optional.empty();
  private int idlePolls;
  private String lastError = "";
  private boolean closed;

  public ConsolePort(
      ConsoleOptions options,
      Path directory,
      Supplier<Gate> gate,
      KnownSessions sessions,
      ConsoleCertificate certificate) {
    this.options = options;
    this.portFile = new ConsoleCacheFile(directory.resolve(FILE));
    this.gate = gate;
    this.sessions = sessions;
    this.certificate = certificate;
  }

  /** Starts watching the sessions. The application server must already be serving. */
  public synchronized void start() {
    if (!closed) {
      thread.start();
    }
  }

  /** Does not block. */
  public void sessionsChanged() {
    thread.wake();
  }

  /** Returns whether polling can pause. It cannot while listening, as sessions expire silently. */
  synchronized boolean poll() {
    portFile.retry();
    try {
      if (sessions.all().findAny().isPresent()) {
        open();
        certificate.refresh();
        tls = certificate.current();
      } else if (bound.isPresent() && ++idlePolls >= POLLS_TO_CLOSE) {
        gate.get().closeConsole();
        bound = Optional.empty();
        LOG.log(Level.INFO, "the console has no session left and has stopped listening");
      }
      lastError = "";
    } catch (RuntimeException e) {
      String error = String.valueOf(e.getMessage());
      if (!error.equals(lastError) && !closed) {
        LOG.log(Level.WARNING, "console: " + error);
      }
      lastError = error;
    }
    return bound.isEmpty() && lastError.isEmpty();
  }

  /**
   * Opens the listener unless it is open.
   *
   * @throws RejectedException if it cannot be opened
   */
  synchronized Listening open() {
    idlePolls = 0;
    if (bound.isEmpty()) {
      try {
        bound =
            Optional.of(options.listen().map(this::openWithTls).orElseGet(this::openOnLoopback));
      } catch (GateException | IllegalArgumentException e) {
        throw RejectedException.system(String.valueOf(e.getMessage()));
      }
      LOG.log(Level.INFO, "the console listens on " + Addressing.text(bound.get()));
      thread.wake();
    }
    return new Listening(bound.get(), tls.map(ConsoleTls::fingerprint));
  }

  private InetSocketAddress openWithTls(String listen) {
    if (certificate.current().isEmpty()) {
      certificate.refresh();
    }
    tls = Optional.of(certificate.current().orElseThrow(ConsolePort::notReady));
    return gate.get()
        .openConsole(
            Addressing.socketAddress(listen), Optional.of(() -> tls.orElseThrow().context()));
  }

  /** Prefers the previous port: an open page and its stored key are tied to that origin. */
  private InetSocketAddress openOnLoopback() {
    sessions.pageKeys().invalidateKeys();
    int cluster = gate.get().clusterAddress().orElseThrow(ConsolePort::notReady).getPort();
    int first = Math.min(cluster + PORT_OFFSET, HIGHEST_PORT - PORTS_TRIED + 1);
    List<String> words = List.of(portFile.read().orElse("").strip().split(" "));
    String lastPort =
        words.size() >= 2 && words.get(0).equals(Integer.toString(cluster)) ? words.get(1) : "";
    Set<String> exposed = new TreeSet<>(words.stream().skip(2).toList());
    sessions.distrust(exposed);
    Set<Integer> nodePorts = portsOfNodes();
    List<Integer> ports =
        IntStream.range(first, first + PORTS_TRIED)
            .boxed()
            .filter(port -> !nodePorts.contains(port))
            .sorted(Comparator.comparing(port -> !lastPort.equals(port.toString())))
            .toList();
    for (int port : ports) {
      Optional<InetSocketAddress> free = tryPort(port);
      if (free.isPresent()) {
        portFile.write((cluster + " " + port + " " + String.join(" ", exposed)).strip() + "\n");
        return free.get();
      }
      if (lastPort.equals(Integer.toString(port))) {
        exposed = distrustOpenSessions(port);
      }
    }
    throw new IllegalArgumentException(
        "no port from %d to %d is free on %s: start the node with --console ADDR:PORT"
            .formatted(first, first + PORTS_TRIED - 1, LOOPBACK));
  }

  /** Refuses all open sessions, as their pages send credentials to the port's new owner. */
  private Set<String> distrustOpenSessions(int port) {
    Set<String> openIds =
        sessions
            .all()
            .filter(ConsoleSession::isOpened)
            .map(ConsoleSession::key)
            .collect(Collectors.toCollection(TreeSet::new));
    sessions.distrust(openIds);
    if (!openIds.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "another program has taken the console's port "
              + port
              + ", and open pages may have sent it their sessions. This manager refuses those sessions; unless you trust that program, end them everywhere with DELETE "
              + Paths.CONSOLE_SESSIONS
              + " on the API socket");
    }
    return openIds;
  }

  /** Returns the ports to avoid: a stopped node on this machine will need its ports again. */
  private Set<Integer> portsOfNodes() {
    return sessions.state().stream()
        .flatMap(state -> state.nodes().stream())
        .map(Node::bookkeeping)
        .flatMap(node -> Stream.concat(node.clusterAddr().stream(), node.raftAddr().stream()))
        .map(Addressing::port)
        .collect(Collectors.toSet());
  }

  private Optional<InetSocketAddress> tryPort(int port) {
    try {
      return Optional.of(
          gate.get().openConsole(new InetSocketAddress(LOOPBACK, port), Optional.empty()));
    } catch (GateException _) {
      return Optional.empty();
    }
  }

  private static RejectedException notReady() {
    return RejectedException.unavailable("this manager is starting: try again in a moment");
  }

  /** Stops following the sessions. The gate closes the listener. */
  @Override
  public synchronized void close() {
    closed = true;
    thread.close();
  }
}

package dev.waggle.manager.adapter.gate;

import dev.waggle.manager.adapter.gate.access.GateSecret;
import dev.waggle.manager.adapter.gate.access.Trust;
import dev.waggle.manager.adapter.gate.agents.AssignmentStreams;
import dev.waggle.manager.adapter.gate.agents.MoveHandler;
import dev.waggle.manager.adapter.gate.agents.NodeCalls;
import dev.waggle.manager.adapter.gate.events.ViewStreams;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.adapter.gate.images.ImageHandlers;
import dev.waggle.manager.adapter.gate.images.Images;
import dev.waggle.manager.adapter.gate.listener.ClusterListener;
import dev.waggle.manager.adapter.gate.listener.ConsoleListener;
import dev.waggle.manager.adapter.gate.listener.GateException;
import dev.waggle.manager.adapter.gate.listener.MetricsListener;
import dev.waggle.manager.adapter.gate.listener.SocketListener;
import dev.waggle.manager.adapter.gate.network.KnownNetworks;
import dev.waggle.manager.adapter.gate.proxy.GateContext;
import dev.waggle.manager.adapter.gate.upstream.Backends;
import dev.waggle.manager.adapter.gate.upstream.ConnectionPool;
import dev.waggle.manager.adapter.gate.upstream.Dialer;
import dev.waggle.manager.adapter.gate.upstream.EnginePing;
import dev.waggle.manager.adapter.gate.upstream.LeaderChanges;
import dev.waggle.manager.core.deciders.data.DataCleaner;
import dev.waggle.manager.core.deciders.data.DataTransport;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.reading.console.ViewSource;
import dev.waggle.manager.core.reading.monitor.Metric;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.node.Hosting;
import dev.waggle.node.SharedSocket;
import dev.waggle.node.Threads;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.MultithreadEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The gate is the reverse proxy in front of the node's application server. It listens on the local
 * unix socket, the cluster port with mutual TLS, the console's port, and the metrics port. The
 * first three lead to the server on loopback, to the leader or to the host's engine, see {@code
 * Routes}. Listeners open independently. Thread-safe.
 */
public final class Gate implements AutoCloseable {
  private static final Duration ENGINE_POLL = Duration.ofSeconds(5);
  private static final int CONNECTIONS_PER_CALL = 4;
  private static final int IO_THREADS = 2;
  private static final Logger LOG = System.getLogger(Gate.class.getName());

  private final MultithreadEventLoopGroup acceptor;
  private final MultithreadEventLoopGroup io;
  private final EnginePing enginePing;
  private final GateContext context;
  private final ServerProbe serverProbe;
  private final NodeCalls calls;
  private final KnownNetworks networks = new KnownNetworks();
  private final ViewStreams views = new ViewStreams();
  private final ImageHandlers images = new ImageHandlers();
  private final MoveHandler moves = new MoveHandler();
  private final AssignmentStreams assignments;
  private volatile Optional<SharedSocket> socketForContainers = Optional.empty();
  private Optional<SocketListener> localListener = Optional.empty();
  private Optional<SocketListener> containersListener = Optional.empty();
  private Optional<ClusterListener> clusterListener = Optional.empty();
  private Optional<ConsoleListener> consoleListener = Optional.empty();
  private Optional<MetricsListener> metricsListener = Optional.empty();
  private boolean closed;

  /**
   * Creates a gate. No thread starts until a listener is opened.
   *
   * @param secret authenticates the gate to the application server, see {@link GateFilter}
   * @throws GateException if this platform has no epoll
   */
  public Gate(GateConfig config, GateSecret secret) {
    this(config, secret, GateLimits.forHeap(Hosting.heap()));
  }

  Gate(GateConfig config, GateSecret secret, GateLimits limits) {
    if (!Epoll.isAvailable()) {
      throw new GateException(
          "the gate needs Linux on x86_64 or aarch64 (epoll): "
              + Epoll.unavailabilityCause().getMessage(),
          Epoll.unavailabilityCause());
    }
    acceptor =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("gate-accept", true), EpollIoHandler.newFactory());
    io =
        new MultiThreadIoEventLoopGroup(
            IO_THREADS, new DefaultThreadFactory("gate-io", true), EpollIoHandler.newFactory());
    enginePing = new EnginePing(config.engine(), io.next(), ENGINE_POLL);
    calls = new NodeCalls(limits.connections() / CONNECTIONS_PER_CALL);
    Dialer dialer = new Dialer(config.server(), config.clientTls());
    assignments = new AssignmentStreams(config.assignments());
    Backends backends =
        new Backends(
            config.server()::port,
            secret,
            config.leaders(),
            new LeaderChanges(config.leaders()),
            config.swarm(),
            config.data(),
            config.engine(),
            enginePing,
            dialer,
            new ConnectionPool(dialer::isOutdated));
    context =
        new GateContext(
            limits,
            new Trust(
                config.managers(),
                config.clients(),
                config.consoleUsers(),
                config.certificates(),
                config.serverTls()),
            backends,
            Handlers.of(
                config.events(),
                views,
                config.heartbeats(),
                assignments,
                limits,
                calls,
                networks,
                images,
                moves,
                () -> socketForContainers));
    serverProbe = new ServerProbe(config.server(), secret);
  }

  /**
   * Opens the local socket with mode 0600 as soon as the server answers; never blocks. A socket of
   * that name that an earlier process left is replaced: the caller holds the directory's lock.
   *
   * @return completes when clients can connect; fails with a {@link GateException} if the socket
   *     cannot be made, or the server has not answered within ten minutes
   */
  public CompletionStage<@Nullable Void> openLocal(Path socket) {
    return openLocal(socket, Optional.empty());
  }

  /** Like {@link #openLocal(Path)}, but with mode 0660 and the group, if one is given. */
  public CompletionStage<@Nullable Void> openLocal(Path socket, Optional<GroupPrincipal> group) {
    SocketListener listener = new SocketListener(socket, Optional.empty(), context, acceptor, io);
    synchronized (this) {
      refuseIf(closed || localListener.isPresent(), "the local socket is open already");
      localListener = Optional.of(listener);
    }
    return serverProbe
        .whenReady(io.next())
        .thenCombine(enginePing.start(), (_, pinged) -> pinged)
        .thenRunAsync(() -> listener.open(group), Threads.perTask("gate-open"))
        .whenComplete((_, failure) -> {
          if (failure == null) {
            LOG.log(Level.INFO, "listening on {0}", socket);
          } else {
            clearLocalListener();
          }
        });
  }

  /**
   * Opens the socket for containers. From now on, a new container that mounts the engine's socket
   * gets this one instead. Blocks briefly.
   *
   * @throws GateException if it cannot be created; containers then get the engine's socket
   */
  public void openForContainers(SharedSocket socket) {
    try {
      // The directory may be public: the socket's own mode controls access.
      Files.createDirectories(socket.directory());
      Files.setPosixFilePermissions(
          socket.directory(), PosixFilePermissions.fromString("rwxr-xr-x"));
    } catch (IOException e) {
      throw new GateException("cannot create " + socket.directory() + ": " + e.getMessage(), e);
    }
    SocketListener listener =
        new SocketListener(socket.file(), Optional.of(socket.engine()), context, acceptor, io);
    synchronized (this) {
      refuseIf(
          closed || containersListener.isPresent(), "the socket for containers is open already");
      containersListener = Optional.of(listener);
    }
    listener.open();
    socketForContainers = Optional.of(socket);
    long seconds = ENGINE_POLL.toSeconds();
    io.next()
        .scheduleWithFixedDelay(listener::refreshPermissions, seconds, seconds, TimeUnit.SECONDS);
  }

  /**
   * Sets the source of the cluster state. The gate reads from it which nodes may open reverse
   * connections (for logs and exec), and the names of the swarm's networks.
   *
   * @param state this manager's applied state, empty on a worker; must not block
   */
  public void setStateSource(Supplier<Optional<ClusterState>> state) {
    calls.setStateSource(state);
    networks.setStateSource(state);
  }

  /** Returns a client that asks nodes which volumes and host paths they have. */
  public NodeDisks disks() {
    return calls.disks();
  }

  public DataCleaner cleaner() {
    return calls.cleaner();
  }

  public DataTransport transport() {
    return calls.transport();
  }

  /** Sets the source of the console's live views, and how often they are recomputed. */
  public void setViewSource(ViewSource source, Duration period) {
    views.setSource(source, period);
  }

  public void setMover(MoveHandler.Mover mover) {
    moves.setMover(mover);
  }

  public void setImageSource(Images source) {
    images.setSource(source);
  }

  private synchronized void clearLocalListener() {
    localListener = Optional.empty();
  }

  /**
   * Binds the cluster port at once, so that a port in use fails early. Accepts clients as soon as
   * the server answers.
   *
   * @param listen the address; port 0 takes a free one
   * @return completes with the address when clients are accepted
   * @throws GateException if the port cannot be bound
   */
  public CompletionStage<InetSocketAddress> openCluster(InetSocketAddress listen) {
    ClusterListener listener;
    synchronized (this) {
      refuseIf(closed || clusterListener.isPresent(), "the cluster port is open already");
      listener = ClusterListener.bind(listen, context, acceptor, io);
      clusterListener = Optional.of(listener);
    }
    return serverProbe
        .whenReady(io.next())
        .thenApply(_ -> {
          listener.startAccepting();
          LOG.log(
              Level.INFO, "listening on {0}", NetUtil.toSocketAddressString(listener.address()));
          return listener.address();
        })
        .exceptionallyCompose(failure -> {
          closeCluster();
          throw new CompletionException(failure);
        });
  }

  /** The address that the cluster port is bound to; empty while it is closed. */
  public synchronized Optional<InetSocketAddress> clusterAddress() {
    return clusterListener.map(ClusterListener::address);
  }

  /** Closes the cluster port and all its connections, and waits until they are closed. */
  public void closeCluster() {
    Optional<ClusterListener> listener;
    synchronized (this) {
      listener = clusterListener;
      clusterListener = Optional.empty();
    }
    listener.ifPresent(ClusterListener::close);
  }

  /**
   * Opens the console's port. The server must answer already.
   *
   * @param tls queried for each connection, and must not block; empty for plain HTTP
   * @return the address that is bound
   * @throws GateException if the port cannot be bound
   */
  public synchronized InetSocketAddress openConsole(
      InetSocketAddress listen, Optional<Supplier<SSLContext>> tls) {
    refuseIf(closed || consoleListener.isPresent(), "the console's port is open already");
    ConsoleListener listener = ConsoleListener.open(listen, tls, context, acceptor, io);
    consoleListener = Optional.of(listener);
    return listener.address();
  }

  /** Closes the console's port and all its connections, and waits until they are closed. */
  public void closeConsole() {
    Optional<ConsoleListener> listener;
    synchronized (this) {
      listener = consoleListener;
      consoleListener = Optional.empty();
    }
    listener.ifPresent(ConsoleListener::close);
  }

  /**
   * Binds the metrics port at once, and serves it as soon as the server answers.
   *
   * @return the address that is bound
   * @throws GateException if the port cannot be bound
   */
  public synchronized InetSocketAddress openMetrics(InetSocketAddress listen) {
    refuseIf(closed || metricsListener.isPresent(), "the metrics port is open already");
    MetricsListener listener = MetricsListener.bind(listen, context, acceptor, io);
    metricsListener = Optional.of(listener);
    serverProbe.whenReady(io.next()).thenRun(listener::startAccepting);
    return listener.address();
  }

  public List<Metric> requestMetrics() {
    return context.requests().metrics();
  }

  /** Shuts all listeners, ends their connections and removes the socket. May be called twice. */
  @Override
  public void close() {
    Optional<SocketListener> local;
    Optional<SocketListener> containers;
    Optional<MetricsListener> metrics;
    synchronized (this) {
      closed = true;
      local = localListener;
      localListener = Optional.empty();
      containers = containersListener;
      containersListener = Optional.empty();
      metrics = metricsListener;
      metricsListener = Optional.empty();
    }
    metrics.ifPresent(MetricsListener::close);
    local.ifPresent(SocketListener::close);
    containers.ifPresent(SocketListener::close);
    closeConsole();
    closeCluster();
    views.close();
    images.close();
    assignments.close();
    enginePing.close();
    context.backends().leaderChanges().close();
    // A listener's port is free only when its selector has run once more.
    acceptor.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
    io.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
  }

  private static void refuseIf(boolean condition, String message) {
    if (condition) {
      throw new IllegalStateException(message);
    }
  }
}

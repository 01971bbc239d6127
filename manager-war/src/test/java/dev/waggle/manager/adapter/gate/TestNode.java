package dev.waggle.manager.adapter.gate;

import static dev.waggle.manager.core.agents.dispatch.Dispatcher.HeartbeatResult.NO_SESSION;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.gate.access.Certificates;
import dev.waggle.manager.adapter.gate.access.ConsoleUsers;
import dev.waggle.manager.adapter.gate.access.GateSecret;
import dev.waggle.manager.adapter.gate.agents.Assignments;
import dev.waggle.manager.adapter.gate.agents.HeartbeatReceiver;
import dev.waggle.manager.adapter.gate.events.EventJournal;
import dev.waggle.manager.adapter.gate.events.EventSources;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.core.agents.dispatch.Dispatcher.HeartbeatResult;
import dev.waggle.manager.core.reading.history.EntryLog;
import dev.waggle.manager.core.reading.history.HistoryTail;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.SessionId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** A gate with a server and an engine behind it, in a directory of its own. */
public final class TestNode implements AutoCloseable {
  /** Limits with short timeouts, so that timeout tests are fast. */
  public static final GateLimits SHORT =
      new GateLimits(
          2000,
          200,
          200,
          100,
          Duration.ofSeconds(1),
          8L << 20,
          Duration.ofSeconds(60),
          32L << 20,
          Duration.ofSeconds(4),
          Duration.ofSeconds(1),
          Duration.ofSeconds(60));

  /** Limits with long timeouts, for tests of the connection limit per address. */
  public static final GateLimits LONG_TIMEOUTS =
      new GateLimits(
          2000,
          200,
          200,
          20,
          Duration.ofSeconds(20),
          8L << 20,
          Duration.ofSeconds(60),
          32L << 20,
          Duration.ofSeconds(20),
          Duration.ofSeconds(1),
          Duration.ofSeconds(60));

  /** The fixed time of the event journal's clock. */
  public static final Instant NOW = EntryLog.START.plusSeconds(3_600);

  public final EventJournal journal = new EventJournal(InstantSource.fixed(NOW));
  public volatile HistoryTail history = (_, _) -> {};
  public final Path dir;
  final GateSecret secret = GateSecret.random();
  public final FakeServer server;
  public final FakeEngine engine;
  public final FakeLeaders leaders = new FakeLeaders();
  public final Set<String> formerManagers = ConcurrentHashMap.newKeySet();
  public final Map<String, Certificates.Listing> unlisted = new ConcurrentHashMap<>();

  private final List<Runnable> removalListeners = new CopyOnWriteArrayList<>();
  public final FakeClients clients = new FakeClients();
  public final Gate gate;
  public volatile Optional<String> swarm = Optional.empty();
  public volatile HeartbeatReceiver heartbeats = (_, _, _, answer) -> answer.accept(NO_SESSION);
  public volatile Assignments assignments = (_, _, _, answer) -> answer.accept(false);
  public volatile Consumer<NodeId> oldOffers = _ -> {};
  public volatile Optional<Path> engineSocket;
  public volatile Optional<SSLContext> tls = Optional.empty();
  public volatile Certificates.CertificateStatus worth = Certificates.CertificateStatus.VALID;

  public TestNode() throws IOException {
    this("one", GateLimits.DEFAULTS);
  }

  public TestNode(String name, GateLimits limits) throws IOException {
    this(name, limits, ConsoleUsers.NONE);
  }

  public TestNode(String name, GateLimits limits, ConsoleUsers consoleUsers) throws IOException {
    dir = Files.createTempDirectory("gate");
    server = new FakeServer(secret, name);
    engine = new FakeEngine(dir.resolve("engine.sock"));
    engineSocket = Optional.of(engine.socket());
    gate =
        new Gate(
            new GateConfig(
                server::port,
                () -> engineSocket,
                leaders,
                id -> !formerManagers.contains(id),
                new HeartbeatReceiver() {
                  @Override
                  public void receive(
                      NodeId node,
                      SessionId session,
                      Heartbeat heartbeat,
                      Consumer<HeartbeatResult> answer) {
                    heartbeats.receive(node, session, heartbeat, answer);
                  }

                  @Override
                  public void onOldOffer(NodeId node) {
                    oldOffers.accept(node);
                  }
                },
                (node, session, to, answer) -> assignments.stream(node, session, to, answer),
                new EventSources(journal, (wanted, answer) -> history.read(wanted, answer)),
                () -> tls,
                () -> tls,
                new Certificates() {
                  @Override
                  public CertificateStatus of(X509Certificate shown) {
                    return worth;
                  }

                  @Override
                  public Runnable onRemoval(Runnable listener) {
                    removalListeners.add(listener);
                    return () -> removalListeners.remove(listener);
                  }

                  @Override
                  public Listing listing(X509Certificate shown) {
                    return unlisted.getOrDefault(
                        shown.getSubjectX500Principal().getName().replaceAll(".*CN=(\\w+).*", "$1"),
                        Listing.LISTED);
                  }
                },
                clients,
                consoleUsers,
                () -> swarm,
                Optional.empty()),
            secret,
            limits);
  }

  public Path socket() {
    return dir.resolve("waggle.sock");
  }

  public TestNode openLocal() {
    await(gate.openLocal(socket()));
    return this;
  }

  public InetSocketAddress openCluster() {
    return await(gate.openCluster(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
  }

  public Wire connect() throws IOException {
    return Wire.unix(socket());
  }

  public static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  @Override
  public void close() throws IOException {
    gate.close();
    server.close();
    engine.close();
    try (Stream<Path> files = Files.walk(dir)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  /** Simulates the removal of that node from the swarm. */
  public void remove(String nodeId) {
    unlisted.put(nodeId, Certificates.Listing.NO_NODE);
    removalListeners.forEach(Runnable::run);
  }
}

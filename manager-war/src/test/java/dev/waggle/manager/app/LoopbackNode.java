package dev.waggle.manager.app;

import static org.awaitility.Awaitility.await;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.history.HistorySettings;
import dev.waggle.manager.adapter.node.DataDirectory;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.PeerRule;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.membership.backup.BackupService;
import dev.waggle.manager.core.membership.cluster.Admission;
import dev.waggle.manager.core.membership.cluster.ClientIssuer;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.cluster.SwarmMembership;
import dev.waggle.manager.core.membership.lifecycle.Step;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.SwarmInitRequest;
import dev.waggle.model.api.SwarmJoinRequest;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.JoinTokens;
import dev.waggle.model.spec.Role;
import dev.waggle.node.AgentDirectory;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;

/** A node's real manager part on loopback, which a test can kill after any lifecycle step. */
final class LoopbackNode implements AutoCloseable {
  /** Thrown into the lifecycle's thread when the node is killed. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1L;
  }

  private final ManagerConfig config;
  private final InstantSource clock;
  private final List<Step> done = new ArrayList<>();
  private final CountDownLatch dead = new CountDownLatch(1);
  private Optional<LoopbackServer> server = Optional.empty();
  private volatile Optional<ManagerNode> node = Optional.empty();
  private volatile Optional<DataDirectory> dataDirectory = Optional.empty();
  private volatile int stepsToLive = Integer.MAX_VALUE;
  private volatile Consumer<Step> watcher = _ -> {};

  /** Creates a node under {@code dir}, which must be short enough for a socket path. */
  LoopbackNode(Path dir, String name) {
    this(dir, name, "127.0.0.1");
  }

  LoopbackNode(Path dir, String name, String advertise) {
    this(dir, name, advertise, InstantSource.system());
  }

  /** Creates a node that issues and checks certificates by this clock, also after a restart. */
  LoopbackNode(Path dir, String name, String advertise, InstantSource clock) {
    this(config(dir, name, advertise, Map.entry("waggle.runtime", "process")), clock);
  }

  LoopbackNode(Path dir, String name, Path engine) {
    this(
        config(dir, name, "127.0.0.1", Map.entry("waggle.engine", "unix://" + engine)),
        InstantSource.system());
  }

  private static ManagerConfig config(
      Path dir, String name, String advertise, Map.Entry<String, String> runtime) {
    return ManagerConfigTest.read(
        Map.of(
            "waggle.data.dir",
            dir.resolve(name).toString(),
            "waggle.listen",
            "127.0.0.1:" + FreePorts.inARow(2),
            "waggle.advertise",
            advertise,
            runtime.getKey(),
            runtime.getValue(),
            "waggle.hostname",
            name));
  }

  private LoopbackNode(ManagerConfig config, InstantSource clock) {
    this.config = config;
    this.clock = clock;
  }

  /** Starts the node from the state in its data directory. */
  LoopbackNode start() {
    try {
      LoopbackServer serving = new LoopbackServer();
      server = Optional.of(serving);
      DataDirectory opened = DataDirectory.open(config.dataDir(), false);
      dataDirectory = Optional.of(opened);
      ManagerNode made =
          new ManagerNode(config, history(), opened, serving::port, this::stepDone, clock);
      serving.serve(made.admission(), made.backups(), made.current());
      node = Optional.of(made);
      made.open();
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private HistorySettings history() {
    return new HistorySettings(
        directory().resolve("history"), 1_000, Duration.ofDays(1), 1_000, Optional.empty());
  }

  /** Sets a listener that runs on the lifecycle's thread right after each step. */
  void watch(Consumer<Step> steps) {
    watcher = steps;
  }

  private void stepDone(Step step) {
    watcher.accept(step);
    if (step == Step.IDENTITY_KEPT) {
      agentHasASession();
    }
    boolean last;
    synchronized (done) {
      done.add(step);
      last = --stepsToLive == 0;
    }
    if (last) {
      dead.countDown();
    }
    if (dead.getCount() == 0) {
      awaitTheEnd();
    }
  }

  /** Writes the fence file that the node's agent, absent here, would write. */
  private void agentHasASession() {
    Fence fence = new Fence(identity().orElseThrow().clusterId(), 1, 1, 1);
    try {
      Path agent = Files.createDirectories(directory().resolve(AgentDirectory.NAME));
      Files.write(
          agent.resolve(AgentDirectory.FENCE),
          EngineJson.log().toJsonBytes(new AgentDirectory.KeptFence(1, fence)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Blocks the thread of a killed node until closing the node interrupts it. */
  private static void awaitTheEnd() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException _) {
      throw new Killed();
    }
  }

  /** Kills the node after this many further steps. */
  void dieAfter(int steps) {
    synchronized (done) {
      done.clear();
      stepsToLive = steps;
    }
  }

  /** Cancels {@link #dieAfter}. */
  void liveOn() {
    synchronized (done) {
      stepsToLive = Integer.MAX_VALUE;
    }
  }

  CountDownLatch dead() {
    return dead;
  }

  List<Step> steps() {
    synchronized (done) {
      return List.copyOf(done);
    }
  }

  /** Closes this node and starts a new one with the same directory and addresses. */
  LoopbackNode restarted() {
    close();
    return new LoopbackNode(config, clock).start();
  }

  /** Fails the next request for this path with this error, without executing it. */
  void failOnce(String path, int status, String message) {
    server.orElseThrow().failOnce(path, status, message);
  }

  /** Delays each further response on the cluster port. */
  void slowDown(Duration each) {
    server.orElseThrow().slowDown(each);
  }

  String clusterAddress() {
    return config.listen().orElseThrow();
  }

  SwarmMembership lifecycle() {
    return node.orElseThrow().lifecycle();
  }

  ClientIssuer clients() {
    return node.orElseThrow().clients();
  }

  Admission admission() {
    return node.orElseThrow().admission();
  }

  BackupService backups() {
    return node.orElseThrow().backups();
  }

  CurrentManager current() {
    return node.orElseThrow().current();
  }

  LocalSwarm local() {
    return lifecycle().local();
  }

  Optional<NodeIdentity> identity() {
    return dataDirectory.orElseThrow().identity();
  }

  /** Returns a TLS context for calls to managers, with the node's current certificate. */
  SSLContext clientTls() {
    return new ReloadableTls(NodeCertificate.of(dataDirectory().credentials().orElseThrow()), clock)
        .context(PeerRule.MANAGER);
  }

  Path directory() {
    return config.dataDir();
  }

  boolean isOpen() {
    return node.isPresent();
  }

  DataDirectory dataDirectory() {
    return dataDirectory.orElseThrow();
  }

  NodeId id() {
    return identity().orElseThrow().nodeId();
  }

  ClusterState state() {
    return current().stale();
  }

  NodeId init(boolean force) {
    return init(force, false);
  }

  NodeId init(boolean force, boolean autolock) {
    return lifecycle()
        .init(
            new SwarmInitRequest(
                Optional.of("0.0.0.0:2377"),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(force),
                Optional.empty(),
                Optional.of(autolock),
                Optional.empty(),
                Extra.NONE));
  }

  /** Joins and waits for membership, even if the join request itself times out. */
  void join(LoopbackNode manager, Role role) {
    JoinTokens tokens = manager.state().cluster().orElseThrow().joinTokens().orElseThrow();
    try {
      lifecycle()
          .join(
              new SwarmJoinRequest(
                  Optional.of("0.0.0.0:2377"),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.of(List.of(manager.clusterAddress())),
                  Optional.of(role == Role.MANAGER ? tokens.manager() : tokens.worker()),
                  Optional.empty(),
                  Extra.NONE));
    } catch (RejectedException e) {
      if (!e.rejection().message().startsWith(SwarmMembership.JOIN_TIMEOUT.message())) {
        throw e;
      }
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> identity().filter(self -> self.stage() == Stage.MEMBER).isPresent());
    }
  }

  @Override
  public void close() {
    Optional<ManagerNode> ended = node;
    node = Optional.empty();
    ended.ifPresent(ManagerNode::close);
    server.ifPresent(LoopbackServer::close);
    server = Optional.empty();
    dataDirectory = Optional.empty();
  }
}

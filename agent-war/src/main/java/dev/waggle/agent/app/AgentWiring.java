package dev.waggle.agent.app;

import dev.waggle.agent.adapter.csi.EngineStorage;
import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskContainers;
import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.docker.DockerEngine;
import dev.waggle.agent.adapter.engine.docker.move.NodeNotes;
import dev.waggle.agent.adapter.engine.docker.move.Stagings;
import dev.waggle.agent.adapter.engine.process.ProcessDisks;
import dev.waggle.agent.adapter.engine.process.ProcessEngine;
import dev.waggle.agent.adapter.gate.GateSocket;
import dev.waggle.agent.adapter.localnet.LocalPlane;
import dev.waggle.agent.adapter.managerlink.HttpManagers;
import dev.waggle.agent.adapter.managerlink.IdleConnections;
import dev.waggle.agent.adapter.managerlink.ImageDownloads;
import dev.waggle.agent.adapter.managerlink.ManagerClient;
import dev.waggle.agent.adapter.managerlink.NodeTls;
import dev.waggle.agent.adapter.managerlink.PullSpace;
import dev.waggle.agent.adapter.mesh.HostScanner;
import dev.waggle.agent.adapter.mesh.MeshPlane;
import dev.waggle.agent.adapter.observe.AgentCondition;
import dev.waggle.agent.adapter.store.LocalTaskStore;
import dev.waggle.agent.adapter.store.NetworkFile;
import dev.waggle.agent.app.exec.ContainerCalls;
import dev.waggle.agent.app.exec.MoveCalls;
import dev.waggle.agent.app.logs.LogKeeper;
import dev.waggle.agent.app.logs.LogSender;
import dev.waggle.agent.app.logs.SearchCalls;
import dev.waggle.agent.app.network.GateRequests;
import dev.waggle.agent.app.network.LeaseReconciler;
import dev.waggle.agent.app.network.NetworkCoordinator;
import dev.waggle.agent.app.network.NetworkReconciler;
import dev.waggle.agent.app.network.NetworkedEngine;
import dev.waggle.agent.core.image.ImageStore;
import dev.waggle.agent.core.lease.StandaloneAddresses;
import dev.waggle.agent.core.network.DataPlane;
import dev.waggle.agent.core.usage.Gauges;
import dev.waggle.agent.os.SystemShutdown;
import dev.waggle.model.object.Network;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.node.AgentSocket;
import dev.waggle.node.ClassLoaderLeaks;
import dev.waggle.node.EnginePlugins;
import dev.waggle.node.Hosting;
import dev.waggle.node.NodeDirectory;
import dev.waggle.node.ServerStart;
import dev.waggle.node.SharedSocket;
import dev.waggle.node.Threads;
import dev.waggle.node.host.BootId;
import dev.waggle.protocol.data.DataFrame;
import dev.waggle.protocol.data.MoveStep;
import dev.waggle.protocol.exec.ExecFrame;
import dev.waggle.protocol.logs.LogQuestion;
import dev.waggle.protocol.logs.LogSearch;
import dev.waggle.protocol.network.NetworkMode;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/** The agent's composition root. It starts and stops the agent with the application. */
@ApplicationScoped
public class AgentWiring {
  private static final Logger LOG = System.getLogger(AgentWiring.class.getName());

  private final GuardedEngine engine;
  private final EngineBreaker breaker;
  private final PullRetry pullRetry;
  private final GuardedManagers managers;
  private final AgentCondition condition;
  private Optional<ServerStart> start = Optional.empty();
  private volatile Optional<AgentSupervisor> agent = Optional.empty();
  private volatile Optional<NetworkReconciler> networks = Optional.empty();
  private volatile Optional<LeaseReconciler> leases = Optional.empty();
  private volatile Optional<UsageMeter> usage = Optional.empty();
  private volatile Optional<LogKeeper> keptLogs = Optional.empty();
  private volatile Optional<GateSocket> socket = Optional.empty();
  private volatile Optional<DockerEngine> dockerEngine = Optional.empty();

  /** For the container's proxy only. */
  AgentWiring() {
    this(
        new GuardedEngine(),
        new EngineBreaker(),
        new PullRetry(),
        new GuardedManagers(),
        new AgentCondition());
  }

  @Inject
  AgentWiring(
      GuardedEngine engine,
      EngineBreaker breaker,
      PullRetry pullRetry,
      GuardedManagers managers,
      AgentCondition condition) {
    // On a shared app server Guards applies the annotations, so bypass the intercepted beans.
    this.engine = Hosting.shared() ? new GuardedEngine() : engine;
    this.breaker = Hosting.shared() ? new EngineBreaker() : breaker;
    this.pullRetry = Hosting.shared() ? new PullRetry() : pullRetry;
    this.managers = Hosting.shared() ? new GuardedManagers() : managers;
    this.condition = condition;
  }

  void start(@Observes @Initialized(ApplicationScoped.class) Object context) {
    Config settings = ConfigProvider.getConfig();
    try {
      AgentConfig config = AgentConfig.from(settings);
      start = Optional.of(ServerStart.when(Hosting::hasManager, () -> startOrReport(config)));
    } catch (IllegalArgumentException e) {
      StartFailure.abort(String.valueOf(e.getMessage()));
      throw e;
    }
  }

  private void startOrReport(AgentConfig config) {
    try {
      start(config);
    } catch (UncheckedIOException | EngineFailure | IllegalStateException e) {
      cannotStart(config, String.valueOf(e.getMessage()));
    } catch (RuntimeException | Error e) {
      LOG.log(Level.ERROR, "the agent cannot start", e);
      cannotStart(config, e.toString());
    }
  }

  private static void cannotStart(AgentConfig config, String why) {
    if (config.exitOnFailure() && !Hosting.shared()) {
      StartFailure.abort("the agent cannot start: " + why);
    }
    LOG.log(Level.ERROR, "the agent cannot start: {0}", why);
  }

  private void start(AgentConfig config) {
    LocalTaskStore store = new LocalTaskStore(config.dataDir());
    checkAndSaveRuntime(config, store);
    Engine runtime = engineOf(config);
    dockerEngine = runtime instanceof DockerEngine docker ? Optional.of(docker) : Optional.empty();
    NetworkCoordinator coordinator = new NetworkCoordinator();
    engine.use(new NetworkedEngine(runtime, coordinator, config.networks()));
    NetworkFile file = new NetworkFile(config.dataDir());
    NetworkReconciler networkReconciler =
        new NetworkReconciler(coordinator, planeOf(config, runtime, file), file, HostScanner::scan);
    networks = Optional.of(networkReconciler);
    networkReconciler.start();
    condition.watchThread("networks", networkReconciler::isAlive);
    LeaseReconciler leaseReconciler =
        new LeaseReconciler(
            coordinator,
            runtime instanceof DockerEngine docker
                ? docker.standaloneAddresses()
                : StandaloneAddresses.NONE);
    leases = Optional.of(leaseReconciler);
    leaseReconciler.start();
    condition.watchThread("leases", leaseReconciler::isAlive);
    Consumer<Network> provider = runtime instanceof DockerEngine docker ? docker::provide : _ -> {};
    listen(
        AgentSocket.in(config.dataDir()), new GateRequests(coordinator, leaseReconciler, provider));
    TaskOutput.Source output = (TaskOutput.Source) runtime;
    LogSender logs = new LogSender(output, config.dataDir().resolve("agent"));
    LogKeeper keeper = new LogKeeper(config.dataDir(), output);
    keptLogs = Optional.of(keeper);
    ContainerCalls containers =
        new ContainerCalls(
            runtime instanceof TaskContainers own ? Optional.of(own) : Optional.empty());
    DataCalls data =
        new DataCalls(
            runtime instanceof DockerEngine docker ? docker::report : new ProcessDisks()::report);
    Stagings stagings = new Stagings(config.dataDir());
    Threads.daemon("waggle-agent-move-sweep", stagings::sweep).start();
    IdleConnections standby =
        new IdleConnections(
            Map.of(
                LogQuestion.CALL_TYPE,
                logs,
                LogSearch.CALL_TYPE,
                new SearchCalls(keeper, output),
                ExecFrame.CALL_TYPE,
                containers,
                DataFrame.CALL_TYPE,
                data,
                MoveStep.CALL_TYPE,
                new MoveCalls(dockerEngine.map(DockerEngine::volumes), stagings)));
    managers.setCallHandler(standby);
    dockerEngine.ifPresent(docker ->
        docker.pullStoredImagesFrom(
            new ImageDownloads(
                standby, new PullSpace(standby, config.dataDir(), docker::directories))));
    ManagerClient managerClient = guarded(ManagerClient.class, managers);
    UsageMeter meter = new UsageMeter(gaugesOf(runtime), UsageReport.PERIOD);
    usage = Optional.of(meter);
    if (config.reportsUsage()) {
      meter.start();
    }
    AgentSupervisor started =
        new AgentSupervisor(
            config,
            new AgentPorts(
                guarded(Engine.class, engine),
                new EngineCalls(guarded(Breaker.class, breaker), Guards::nowMillis),
                guarded(Executor.class, pullRetry),
                (identity, credentials) -> {
                  NodeTls tls = NodeTls.of(credentials, identity.clusterId());
                  managers.use(HttpManagers.withTls(tls));
                  standby.setIdentity(identity.nodeId(), tls);
                  tls.proof(identity.nodeId())
                      .map(proof ->
                          new NodeNotes(identity.nodeId(), credentials.certificate(), proof))
                      .ifPresent(
                          notes -> dockerEngine.ifPresent(docker -> docker.keepNotes(notes)));
                  return new AgentPorts.Link(managerClient, tls.tlsInfo());
                },
                store,
                new NodeDirectory(config.dataDir()),
                condition,
                coordinator,
                dockerEngine.map(DockerEngine::imageStore).orElse(ImageStore.NONE),
                () -> dockerEngine.ifPresent(DockerEngine::releaseVolumes),
                meter,
                task -> dockerEngine.flatMap(docker -> docker.listeners(task)),
                dockerEngine
                    .map(_ -> Path.of(config.engine().getPath()))
                    .map(at -> new EngineStorage(at, new EnginePlugins(at))),
                keeper));
    agent = Optional.of(started);
    started.start();
    if (!Hosting.shared()) {
      SystemShutdown.runBefore(started::handOver);
    }
  }

  private static <T> T guarded(Class<T> type, T annotated) {
    return Hosting.shared() ? Guards.around(type, annotated) : annotated;
  }

  /** Only logs a failure: a full disk must not stop the agent from running its tasks. */
  private void listen(Path path, GateRequests requests) {
    Map<String, GateSocket.Endpoint> endpoints = new HashMap<>(requests.endpoints());
    endpoints.put(AgentSocket.CONDITION, _ -> GateSocket.Answer.ok(condition.current()));
    try {
      socket = Optional.of(new GateSocket(path, endpoints));
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "cannot open {0} ({1}): standalone containers get no addresses until the next start",
          path,
          e.toString());
    }
  }

  /** Stops early, because classes can no longer be loaded when the bean is destroyed. */
  void stop(@Observes @BeforeDestroyed(ApplicationScoped.class) Object context) {
    stop();
    if (Hosting.shared()) {
      ClassLoaderLeaks.sweep();
    }
  }

  @PreDestroy
  void stop() {
    start.ifPresent(ServerStart::close);
    Optional<AgentSupervisor> running = agent;
    agent = Optional.empty();
    running.ifPresent(AgentSupervisor::close);
    usage.ifPresent(UsageMeter::close);
    usage = Optional.empty();
    keptLogs.ifPresent(LogKeeper::close);
    keptLogs = Optional.empty();
    socket.ifPresent(GateSocket::close);
    socket = Optional.empty();
    leases.ifPresent(LeaseReconciler::close);
    leases = Optional.empty();
    networks.ifPresent(NetworkReconciler::close);
    networks = Optional.empty();
    managers.dropClient();
    dockerEngine.ifPresent(AgentWiring::close);
    dockerEngine = Optional.empty();
  }

  private static void close(DockerEngine docker) {
    try {
      docker.close();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "cannot close the connections to the engine: {0}", e.toString());
    }
  }

  private static Engine engineOf(AgentConfig config) {
    return config.runtime() == AgentConfig.Runtime.PROCESS
        ? new ProcessEngine(
            config.dataDir().resolve("agent").resolve("tasks"), BootId.read().orElse(""))
        : new DockerEngine(config.engine(), config.dataDir().resolve("agent"))
            .enableNetworks(config.networks())
            .shareSocket(new SharedSocket(config.dataDir(), Path.of(config.engine().getPath())));
  }

  private static Gauges gaugesOf(Engine runtime) {
    return runtime instanceof DockerEngine docker
        ? docker.gauges()
        : ((ProcessEngine) runtime).gauges();
  }

  private static DataPlane planeOf(AgentConfig config, Engine runtime, NetworkFile file) {
    if (runtime instanceof DockerEngine docker) {
      return config.networks() == NetworkMode.LOCAL
          ? new LocalPlane(docker.bridges(), docker.aliases())
          : new MeshPlane(docker.bridges(), file.tunnelKey());
    }
    return new MeshPlane(((ProcessEngine) runtime).bridges(), file.tunnelKey());
  }

  /** Tasks of one runtime cannot be taken over by another. */
  private static void checkAndSaveRuntime(AgentConfig config, LocalTaskStore store) {
    Optional<String> saved = store.runtime().filter(AgentConfig.Runtime::isKnown);
    if (saved.equals(Optional.of(config.runtime().setting()))) {
      return;
    }
    if (saved.isPresent() && !store.tasks().isEmpty()) {
      throw new IllegalStateException(
          "this node runs tasks with --runtime "
              + saved.get()
              + ": to change the runtime, first start it with that option and leave the swarm");
    }
    try {
      store.putRuntime(config.runtime().setting());
    } catch (UncheckedIOException e) {
      LOG.log(Level.WARNING, "cannot save the --runtime setting: {0}", e.getCause());
    }
  }
}

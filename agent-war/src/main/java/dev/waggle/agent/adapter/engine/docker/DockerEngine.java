package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.exception.NotModifiedException;
import com.github.dockerjava.transport.DockerHttpClient;
import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFacts;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskContainers;
import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.api.ContainerOwners;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.api.EngineClients;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.api.EventWatch;
import dev.waggle.agent.adapter.engine.docker.files.ContainerSecurity;
import dev.waggle.agent.adapter.engine.docker.files.MemoryFiles;
import dev.waggle.agent.adapter.engine.docker.files.TaskFiles;
import dev.waggle.agent.adapter.engine.docker.keep.VolumeKeepers;
import dev.waggle.agent.adapter.engine.docker.move.NodeNotes;
import dev.waggle.agent.adapter.engine.docker.move.VolumeEngine;
import dev.waggle.agent.adapter.engine.docker.network.EngineAliases;
import dev.waggle.agent.adapter.engine.docker.network.EngineAudit;
import dev.waggle.agent.adapter.engine.docker.network.EngineBridges;
import dev.waggle.agent.adapter.engine.docker.network.EngineDnsClients;
import dev.waggle.agent.adapter.engine.docker.network.EngineStandaloneAddresses;
import dev.waggle.agent.adapter.engine.docker.network.NetworkRequests;
import dev.waggle.agent.adapter.engine.docker.network.NetworkWatch;
import dev.waggle.agent.adapter.engine.docker.network.TaskDns;
import dev.waggle.agent.adapter.engine.docker.network.TaskNetworks;
import dev.waggle.agent.adapter.engine.docker.pull.SharedPulls;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerSpecTranslator;
import dev.waggle.agent.adapter.engine.host.ContainerListeners;
import dev.waggle.agent.adapter.engine.host.FirstProcess;
import dev.waggle.agent.adapter.engine.host.HostGauges;
import dev.waggle.agent.adapter.engine.host.Proc;
import dev.waggle.agent.core.content.ContainerFile;
import dev.waggle.agent.core.image.ImageRelay;
import dev.waggle.agent.core.image.ImageStore;
import dev.waggle.agent.core.lease.StandaloneAddresses;
import dev.waggle.agent.core.localnet.TaskAliases;
import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.StepOutcome.Progress;
import dev.waggle.agent.core.usage.Gauges;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Network;
import dev.waggle.model.task.Kill;
import dev.waggle.model.task.Listener;
import dev.waggle.node.ContainerdRoot;
import dev.waggle.node.SharedSocket;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.exec.ExecFrame;
import dev.waggle.protocol.logs.LogSelection;
import dev.waggle.protocol.network.NetworkMode;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The runtime that runs tasks as containers of a Docker Engine, through docker-java. */
public final class DockerEngine
    implements Engine, TaskOutput.Source, TaskContainers, AutoCloseable {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(30);

  private final EngineClients clients;
  private final DockerHttpClient queryHttp;
  private final EngineQueries queries;
  private final ContainerdRoot containerd = new ContainerdRoot(Path.of("/"));

  /** A separate pool for stats, so that tasks never get its stale connections after a restart. */
  private final DockerHttpClient statsHttp;

  /** The client for changes. It has no timeout; a caller cancels by interrupting. */
  private final DockerClient docker;

  private final NetworkRequests changeRequests;
  private final ImagePuller images;
  private final TaskFiles files;

  private final ContainerOwners owners;
  private final ContainerOutputs outputs;
  private final EngineShutdown shutdown;
  private final VolumeKeepers keepers;
  private final EngineDisks disks;
  private final LogLimits logLimits = new LogLimits();
  private volatile Optional<JsonNode> cachedInfo = Optional.empty();
  private volatile Optional<SocketMounts> sockets = Optional.empty();
  private volatile Optional<TaskNetworks> networks = Optional.empty();

  /** Containers that this process created and has not started. They need no inspect. */
  private final Set<TaskRef> unstarted = ConcurrentHashMap.newKeySet();

  /** Tasks whose start was requested and not refused. They never get a second container. */
  private final Set<TaskRef> mayHaveRun = ConcurrentHashMap.newKeySet();

  /** Why a container is unusable, e.g. lost secrets. Kept after its exit as the task's error. */
  private final Map<TaskRef, String> defects = new ConcurrentHashMap<>();

  /** Tasks that this process is starting. Their start events are ignored. */
  private final Set<TaskId> starting = ConcurrentHashMap.newKeySet();

  /**
   * Connects when first used.
   *
   * @param address such as {@code unix:///var/run/docker.sock}
   * @param configuration a directory that holds no Docker configuration: the node must not use the
   *     operator's client settings
   */
  public DockerEngine(URI address, Path configuration) {
    this(address, configuration, MemoryFiles.ofHost());
  }

  DockerEngine(URI address, Path configuration, MemoryFiles files) {
    this(EngineClients.of(address, configuration), files);
  }

  DockerEngine(EngineClients clients, MemoryFiles files) {
    this.files = new TaskFiles(files);
    this.clients = clients;
    this.queryHttp = clients.connection(Optional.of(QUERY_TIMEOUT));
    this.queries = new EngineQueries(queryHttp);
    this.statsHttp = clients.connection(Optional.of(QUERY_TIMEOUT));
    this.owners = new ContainerOwners(queries);
    this.shutdown = new EngineShutdown(clients, QUERY_TIMEOUT);
    this.outputs = new ContainerOutputs(queries, clients.address());
    DockerHttpClient changeHttp = clients.connection(Optional.empty());
    this.docker = clients.client(changeHttp);
    this.changeRequests = new NetworkRequests(changeHttp, clients.mapper());
    this.keepers = new VolumeKeepers(changeHttp);
    this.disks =
        new EngineDisks(
            queries, new NetworkRequests(queryHttp, clients.mapper()), keepers, () -> cachedInfo);
    this.images =
        new ImagePuller(
            new SharedPulls(changeHttp, SharedPulls.TICK),
            queries,
            "1".equals(System.getenv("DOCKER_SERVICE_PREFER_OFFLINE_IMAGE")));
  }

  /** From now on, tasks that mount the engine's socket get the node's API socket instead. */
  public DockerEngine shareSocket(SharedSocket socket) {
    sockets = Optional.of(new SocketMounts(socket, queries));
    return this;
  }

  public void pullStoredImagesFrom(ImageRelay.Opener relays) {
    images.pullStoredImagesFrom(relays);
  }

  /** Lets tasks join swarm networks, which this node implements in the given mode. */
  public DockerEngine enableNetworks(NetworkMode mode) {
    TaskDns dns = new TaskDns(queries, clients.directory().resolve("etc"), () -> cachedInfo);
    networks = Optional.of(new TaskNetworks(mode, queries, changeRequests, dns));
    return this;
  }

  /**
   * Returns a new adapter for the engine's bridge networks. Connects when first used.
   *
   * @throws IllegalStateException before {@link #enableNetworks}
   */
  public Bridges bridges() {
    TaskNetworks taskNetworks =
        networks.orElseThrow(() -> new IllegalStateException("the engine is not networked"));
    NetworkWatch watch = new NetworkWatch(docker, owners);
    taskNetworks.onCheckNeeded(watch::requestCheck);
    EngineQueries own = new EngineQueries(queryHttp);
    return new EngineBridges(
        taskNetworks,
        own,
        new NetworkRequests(queryHttp, clients.mapper()),
        watch,
        new EngineAudit(own, owners),
        new EngineDnsClients(own, owners));
  }

  /** Returns a store for image clean-up. It queues a record of each pull, which callers drain. */
  public ImageStore imageStore() {
    EngineImages store = new EngineImages(queries, clients.client(queryHttp), images, disks);
    images.recordPullsIn(store);
    return store;
  }

  /** Returns a new reader of the resource usage of the containers and the machine. */
  public Gauges gauges() {
    return new EngineGauges(
        new EngineQueries(statsHttp),
        () -> cachedInfo,
        clients.address(),
        new HostGauges(Path.of("/")));
  }

  /** Returns what the task's container listens on; empty if this node cannot tell. */
  public Optional<List<Listener>> listeners(LocalTask task) {
    return cachedInfo.flatMap(info ->
        new ContainerListeners(Proc.ROOT).read(task, info.path("DefaultRuntime").asText("")));
  }

  /** Reports local volumes and paths. Throws an {@link EngineFailure} rather than omit any. */
  public DataReport report(DataQuery query) {
    return disks.report(query);
  }

  /** From now on the engine's data root shows that it has served this node. */
  public void keepNotes(NodeNotes notes) {
    disks.keepNotes(notes);
  }

  /** For a node that leaves its swarm: no service needs its volumes any more. */
  public void releaseVolumes() {
    keepers.releaseAll(queries::allContainers);
  }

  public VolumeEngine volumes() {
    return disks;
  }

  public StandaloneAddresses standaloneAddresses() {
    return new EngineStandaloneAddresses(queries);
  }

  /** Creates a network with a local driver for a standalone container, unless the engine has it. */
  public void provide(Network network) {
    networks.ifPresent(own -> own.onDemand().provide(network));
  }

  /** Returns a new adapter for network aliases, which provide service names in local mode. */
  public TaskAliases aliases() {
    return new EngineAliases(
        queries, new NetworkRequests(queryHttp, clients.mapper()), owners, networks.orElseThrow());
  }

  @Override
  public EngineFacts describe() {
    JsonNode info = queries.info();
    cachedInfo = Optional.of(info);
    return EngineAnswers.facts(info, containerd);
  }

  /** Where the engine keeps images and containers. */
  public List<Path> directories() {
    return EngineAnswers.directories(cachedInfo.orElseGet(queries::info), containerd);
  }

  @Override
  public void ping(Duration timeout) {
    clients.ping(timeout);
  }

  @Override
  public void accept(AssignedTask task) {
    ContainerSpecTranslator translator = new ContainerSpecTranslator(task);
    translator.validate();
    if (networksOf(task).isEmpty()) {
      translator.requirePredefinedNetworks();
    }
  }

  @Override
  public void pull(AssignedTask task, Consumer<Progress> progress) {
    dataOf(task).ifPresent(GuardedData::beforePull);
    images.pull(task, progress);
  }

  @Override
  public ContainerView create(AssignedTask task) {
    TaskRef ref = TaskRef.of(task);
    ContainerView view = createOrFind(task);
    if (view.phase() != Phase.CREATED
        || unstarted.contains(ref)
        || mayHaveRun.contains(ref)
        || queries
            .container(view.id())
            .filter(it -> logLimits.isMissing(task.spec(), it))
            .isEmpty()) {
      return view;
    }
    translateFailures(
        "",
        () -> {
          removeContainer(view.id());
          return view;
        });
    owners.forget(ref);
    return createOrFind(task);
  }

  private ContainerView createOrFind(AssignedTask task) {
    TaskRef ref = TaskRef.of(task);
    Optional<ContainerView> made = owners.knownId(ref).flatMap(_ -> inspect(ref));
    if (made.isPresent() || mayHaveRun.contains(ref)) {
      return made.orElseThrow(() -> missing(task));
    }
    new ContainerSpecTranslator(task).requireEngineSupport(queries::highestApi);
    AssignedTask withVolumes =
        dataOf(task)
            .map(data -> data.beforeCreate().orElseThrow(() -> images.missingImage(task)))
            .orElse(task);
    try {
      return sockets
          .map(own -> own.create(task, change -> createContainer(withVolumes, change)))
          .orElseGet(() -> createContainer(withVolumes, _ -> {}));
    } catch (RuntimeException e) {
      throw TaskNetworks.classify(task, EngineAnswers.failure("", e).orNoRoom());
    }
  }

  @Override
  public ContainerView start(AssignedTask task, List<ContainerFile> contents) {
    TaskRef ref = TaskRef.of(task);
    Optional<String> id = owners.knownId(ref);
    boolean isJustCreated = id.isPresent() && unstarted.remove(ref);
    ContainerView found =
        isJustCreated
            ? ContainerView.created(id.get())
            : inspect(ref).orElseThrow(() -> EngineFailure.missing(noContainer(task)));
    if (found.phase() != Phase.CREATED) {
      return found;
    }
    dataOf(task).ifPresent(data -> data.beforeStart(found.id()));
    files.write(ref, found.id(), contents, security(contents.size()).forTask(task));
    starting.add(ref.task());
    boolean isFirstRequest = !mayHaveRun.contains(ref);
    try {
      networksOf(task).ifPresent(own -> own.connect(task, found.id()));
      sockets.ifPresent(own -> own.link(task, docker, found.id()));
      mayHaveRun.add(ref);
      docker.startContainerCmd(found.id()).exec();
    } catch (NotModifiedException _) {
      return inspect(ref).orElseThrow(() -> missing(task)); // started by the call before this one
    } catch (RuntimeException e) {
      EngineFailure refusal = EngineAnswers.failure("starting container failed: ", e);
      return runningOrThrow(task, TaskNetworks.classify(task, refusal.orNoRoom()), isFirstRequest);
    }
    if (task.data().isPresent()) {
      disks.noteData(); // its data may be new, and the node may end before the next poll
    }
    return inspect(ref).orElseThrow(() -> missing(task));
  }

  /** Ignores a refused start if the container runs anyway, so that the task does not run twice. */
  private ContainerView runningOrThrow(
      AssignedTask task, EngineFailure refusal, boolean isFirstRequest) {
    if (refusal.isTemporary()) {
      throw refusal;
    }
    if (isFirstRequest) { // else an earlier, unanswered one may have run the container
      mayHaveRun.remove(TaskRef.of(task));
    }
    ContainerView view =
        inspect(TaskRef.of(task)).orElseThrow(() -> EngineFailure.missing(noContainer(task)));
    if (view.phase() == Phase.RUNNING) {
      return view;
    }
    if (view.phase() == Phase.CREATED && refusal.text().contains("marked for removal")) {
      throw EngineFailure.unclear(refusal.text(), refusal); // it is being pruned
    }
    discardFiles(TaskRef.of(task), view);
    throw refusal;
  }

  private void discardFiles(TaskRef task, ContainerView view) {
    if (view.phase() == Phase.CREATED) {
      queries.container(view.id()).ifPresent(inspection -> files.discard(task, inspection));
    }
  }

  @Override
  public void restoreContainerId(TaskRef task, String container) {
    owners.restore(task, container);
  }

  @Override
  public Optional<ContainerView> inspect(TaskRef task) {
    return owners
        .knownId(task)
        .flatMap(queries::container)
        .or(() -> find(task).flatMap(queries::container))
        .map(inspection -> view(task, inspection));
  }

  @Override
  public Optional<ContainerView> stop(TaskRef task, StopRule rule) {
    Optional<ContainerView> found = inspect(task);
    if (found.isEmpty() || found.get().phase() != Phase.RUNNING) {
      found.ifPresent(view -> discardFiles(task, view));
      return found;
    }
    boolean ignoresSignal = translateFailures("", () -> ignoresStopSignal(found.get()));
    long began = System.nanoTime();
    translateFailures(
        "",
        () -> {
          stopContainer(
              found.get().id(), ignoresSignal && rule.specUnknown() ? StopRule.DEFAULT : rule);
          return found;
        });
    Duration took = Duration.ofNanos(System.nanoTime() - began);
    Optional<ContainerView> after = inspect(task);
    if (after.filter(view -> view.phase() == Phase.RUNNING).isPresent()) {
      throw EngineFailure.temporary("container " + found.get().id() + " does not stop");
    }
    networks.ifPresent(TaskNetworks::removeUnused);
    return after.map(view ->
        rule.hasKilled(view, took) ? view.withKill(Optional.of(new Kill(ignoresSignal))) : view);
  }

  @Override
  public void remove(TaskRef task, StopRule rule) {
    Optional<ContainerView> stopped = stop(task, rule);
    stopped.ifPresent(view ->
        translateFailures(
            "",
            () -> {
              removeContainer(view.id());
              return view;
            }));
    files.remove(task);
    networks.ifPresent(TaskNetworks::removeUnused);
    networks.ifPresent(own -> own.removeDnsFiles(task.task()));
    owners.forget(task);
    starting.remove(task.task());
    unstarted.remove(task);
    mayHaveRun.remove(task);
    defects.remove(task);
    sockets.ifPresent(own -> own.forget(task));
  }

  @Override
  public Set<TaskId> tasksOf(NodeId node) {
    Set<TaskId> tasks = new TreeSet<>(files.tasksOf(node));
    Map<TaskRef, JsonNode> summary = containers(node);
    summary.forEach(files::syncListed);
    summary.keySet().forEach(ref -> tasks.add(ref.task()));
    return tasks;
  }

  @Override
  public SortedMap<NodeId, Set<TaskId>> tasksOfOtherNodes(NodeId node) {
    SortedMap<NodeId, Set<TaskId>> found = new TreeMap<>();
    for (TaskRef ref : containers(List.of(ContainerName.NODE_LABEL)).keySet()) {
      found.computeIfAbsent(ref.node(), _ -> new TreeSet<>()).add(ref.task());
    }
    found.remove(node);
    return found;
  }

  @Override
  public Map<TaskId, Boolean> runningTasks(NodeId node) {
    disks.noteData(); // only a member of a swarm polls, so the note ends with its node
    Map<TaskId, Boolean> tasks = new TreeMap<>();
    containers(node)
        .forEach((ref, summary) -> {
          if (EngineAnswers.isRunning(summary)) {
            tasks.put(
                ref.task(), EngineAnswers.isHealthy(summary) && socketDefect(summary).isEmpty());
          }
        });
    return tasks;
  }

  @Override
  public Watch watch(NodeId node, ChangeListener listener, Runnable onBroken) {
    logLimits.forget(); // a restart of the engine ends the last watch
    EventWatch watch = new EventWatch(starting, owners::isKnown, listener, onBroken);
    translateFailures(
        "",
        () ->
            docker
                .eventsCmd()
                .withEventTypeFilter("container")
                .withEventFilter(EventWatch.TASK_EVENTS)
                .withLabelFilter(Map.of(ContainerName.NODE_LABEL, node.value()))
                .exec(watch));
    return watch::end;
  }

  @Override
  public Optional<TaskOutput> output(TaskRef task, LogSelection selection) throws IOException {
    Optional<String> container = containerOf(task);
    return container.isEmpty()
        ? Optional.of(TaskOutput.none())
        : outputs.open(container.get(), selection);
  }

  @Override
  public Optional<TaskOutput.Rotation> rotation(TaskRef task) {
    return containerOf(task).flatMap(queries::container).flatMap(LogLimits::rotation);
  }

  @Override
  public Optional<String> containerOf(TaskRef task) {
    return owners.knownId(task).or(() -> find(task));
  }

  @Override
  public Optional<String> containerOfExec(String exec) {
    return queries.exec(exec).map(inspection -> inspection.path("ContainerID").asText(""));
  }

  @Override
  public ExecFrame.Ready apiVersions() {
    return queries.apiVersions();
  }

  @Override
  public SocketChannel connect() throws IOException {
    return EngineClients.connect(clients.address());
  }

  @Override
  public void close() throws IOException {
    sockets.ifPresent(SocketMounts::close);
    images.close();
    queryHttp.close();
    statsHttp.close();
    docker.close();
  }

  private Optional<GuardedData> dataOf(AssignedTask task) {
    boolean sharesEngine = networks.filter(own -> own.mode() == NetworkMode.LOCAL).isPresent();
    return task.data().map(guard -> new GuardedData(task, guard, sharesEngine, queries, disks));
  }

  private Optional<TaskNetworks> networksOf(AssignedTask task) {
    return TaskNetworks.areNeededBy(task) ? networks : Optional.empty();
  }

  private ContainerView createContainer(AssignedTask task, Consumer<CreateContainerCmd> change) {
    TaskRef ref = TaskRef.of(task);
    ContainerSpecTranslator translator = new ContainerSpecTranslator(task);
    int fileCount = translator.fileTargets().size();
    CreateContainerCmd request = request(translator, files.reserve(ref, fileCount));
    TaskWarnings.addLabel(task, request, queries, cachedInfo);
    HealthChecks.addEarly(task, translator.image().name(), request, queries);
    boolean checksLog = !logLimits.settle(request, task.spec());
    change.accept(request);
    try {
      String id =
          networksOf(task)
              .map(on -> on.create(task, request))
              .orElseGet(() -> request.exec().getId());
      if (checksLog
          && queries.container(id).filter(it -> logLimits.learn(task.spec(), it)).isPresent()) {
        removeContainer(id);
        return createContainer(task, change);
      }
      owners.register(ref, id);
      unstarted.add(ref);
      return ContainerView.created(id);
    } catch (NotFoundException e) {
      throw images.explain(task, EngineAnswers.failure("", e));
    } catch (ConflictException e) {
      // The name is taken, by a foreign container or by an abandoned earlier call that still runs.
      // The engine reserves the name before the container can be inspected.
      Optional<JsonNode> inspection = queries.container(ContainerName.of(task));
      return inspect(ref)
          .or(() ->
              inspection.filter(it -> owners.adoptSuccessor(ref, it)).map(it -> view(ref, it)))
          .orElseThrow(() ->
              inspection.isPresent()
                  ? EngineAnswers.failure("", e)
                  : EngineFailure.unclear("the engine is still creating the container", e));
    }
  }

  private CreateContainerCmd request(ContainerSpecTranslator translator, List<Path> sources) {
    CreateContainerCmd request = docker.createContainerCmd(translator.image().name());
    translator.fill(
        request,
        sources,
        security(sources.size()).selinux(),
        path -> !queries.supportsApi("1.42") && disks.lacks(Path.of(path)));
    return request;
  }

  /** Not cached, because the engine may have been restarted with other options. */
  private ContainerSecurity security(int files) {
    return files == 0 ? ContainerSecurity.NONE : ContainerSecurity.of(queries.info());
  }

  private ContainerView view(TaskRef task, JsonNode inspection) {
    networks.ifPresent(own -> own.check(inspection));
    ContainerView view = ContainerStates.view(inspection);
    files
        .sync(task, inspection)
        .or(() -> socketDefect(inspection))
        .ifPresent(it -> defects.put(task, it));
    return view.withDefect(Optional.ofNullable(defects.get(task)))
        .withStoppedByShutdown(view.phase() == Phase.EXITED && shutdown.causedExit(inspection));
  }

  private Optional<String> socketDefect(JsonNode container) {
    return sockets.flatMap(own -> own.defectOf(EngineAnswers.id(container)));
  }

  /** Finds the container by its labels. Only absence from this list proves that it is gone. */
  private Optional<String> find(TaskRef task) {
    Optional<String> found =
        queries
            .containers(
                List.of(
                    ContainerName.NODE_LABEL + "=" + task.node(),
                    ContainerName.TASK_LABEL + "=" + task.task()))
            .stream()
            .filter(summary -> owners.owns(task, summary))
            .map(EngineAnswers::id)
            .findFirst();
    found.ifPresent(id -> owners.register(task, id));
    return found;
  }

  private Map<TaskRef, JsonNode> containers(NodeId node) {
    return containers(List.of(ContainerName.NODE_LABEL + "=" + node));
  }

  private Map<TaskRef, JsonNode> containers(List<String> labels) {
    Map<TaskRef, JsonNode> found = new HashMap<>();
    for (JsonNode summary : queries.containers(labels)) {
      ContainerName.taskOf(summary)
          .filter(ref -> surelyOwns(ref, summary))
          .ifPresent(ref -> found.put(ref, summary));
    }
    return found;
  }

  /** Skips a container whose check fails: a container attributed wrongly would be removed. */
  private boolean surelyOwns(TaskRef task, JsonNode summary) {
    try {
      return owners.owns(task, summary);
    } catch (EngineFailure.Unclear _) {
      return false;
    }
  }

  /** Whether the container ignores SIGTERM. A custom stop signal is assumed to be handled. */
  private boolean ignoresStopSignal(ContainerView container) {
    return FirstProcess.ignoresSigterm(container.pid())
        && queries
            .container(container.id())
            .map(inspection -> inspection.path("Config").path("StopSignal").asText(""))
            .filter(signal -> signal.isEmpty() || signal.equals("SIGTERM"))
            .isPresent();
  }

  private void stopContainer(String id, StopRule rule) {
    try {
      var request = docker.stopContainerCmd(id);
      rule.seconds().ifPresent(request::withTimeout);
      request.exec();
    } catch (NotModifiedException | NotFoundException _) {
      return; // already stopped or removed
    }
  }

  private void removeContainer(String id) {
    try {
      docker.removeContainerCmd(id).withForce(true).withRemoveVolumes(true).exec();
    } catch (NotFoundException _) {
      return; // already removed
    } catch (ConflictException e) {
      throw EngineFailure.unclear(EngineAnswers.failure("", e).text(), e); // a removal is under way
    }
  }

  private static <T> T translateFailures(String prefix, Supplier<T> call) {
    try {
      return call.get();
    } catch (RuntimeException e) {
      throw EngineAnswers.failure(prefix, e);
    }
  }

  /** A fatal failure, because a container that may have run must not be created again. */
  private static EngineFailure missing(AssignedTask task) {
    return EngineFailure.fatal(noContainer(task));
  }

  private static String noContainer(AssignedTask task) {
    return "starting container failed: No such container: " + ContainerName.of(task);
  }
}

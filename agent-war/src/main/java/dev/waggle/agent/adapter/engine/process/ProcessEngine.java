package dev.waggle.agent.adapter.engine.process;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFacts;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.host.HostFacts;
import dev.waggle.agent.adapter.engine.host.Proc;
import dev.waggle.agent.adapter.engine.host.ProcStat;
import dev.waggle.agent.core.content.ContainerFile;
import dev.waggle.agent.core.network.Bridges;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.StepOutcome.Progress;
import dev.waggle.agent.core.usage.Gauges;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.node.EngineDescription;
import dev.waggle.model.object.node.PluginDescription;
import dev.waggle.model.task.Kill;
import dev.waggle.node.Hosting;
import dev.waggle.node.WholeFile;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.logs.LogSelection;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The runtime that runs tasks as processes of the operating system, each under a shell that
 * outlives this JVM. For machines without Docker, demos and tests: the image is only a label. Linux
 * only.
 */
public final class ProcessEngine implements Engine, TaskOutput.Source {
  /** The size at which a task's stdout or stderr file is rotated. */
  public static final long OUTPUT_LIMIT_BYTES = 10_000_000;

  /** The exit code of a task whose exit was not recorded, as in Docker. */
  static final int UNKNOWN_EXIT = 255;

  private static final Duration WAIT_LIMIT = Duration.ofSeconds(10);
  private static final long POLL_MILLIS = 20;

  private final Path tasks;
  private final Path supervise;
  private final Path launch;
  private final Path attach;
  private final List<String> nsPrefix;
  private final HostLinks links;
  private final String bootId;
  private final Map<TaskId, BooleanSupplier> running = ProcessWatch.newExitChecks();

  /**
   * Makes the directory if it is not there.
   *
   * @param tasks where each task has a directory of its own
   * @param bootId identifies the machine's current boot
   * @throws EngineFailure if this host does not support this runtime
   */
  public ProcessEngine(Path tasks, String bootId) {
    this(tasks, bootId, List.of());
  }

  /**
   * @param nsPrefix a command prefix that enters the host's network namespace; empty for none
   */
  ProcessEngine(Path tasks, String bootId, List<String> nsPrefix) {
    this.nsPrefix = List.copyOf(nsPrefix);
    this.links = new HostLinks(nsPrefix);
    this.tasks = tasks;
    this.bootId = bootId;
    try {
      Files.createDirectories(tasks);
      this.supervise = installScript("supervise.sh");
      this.launch = installScript("launch.sh");
      this.attach = installScript("attach.sh");
    } catch (IOException e) {
      throw EngineFailure.fatal("creating " + tasks + ": " + e.getMessage(), e);
    }
    if (ProcStat.of(ProcessHandle.current().pid()).isEmpty()) {
      throw EngineFailure.fatal("the process runtime needs Linux with /proc");
    }
  }

  public Gauges gauges() {
    return new ProcessGauges(tasks);
  }

  /** The bridges that its tasks join; making them needs root. */
  public Bridges bridges() {
    return new ProcessBridges(links);
  }

  @Override
  public EngineFacts describe() {
    return new EngineFacts(
        HostFacts.hostname(),
        HostFacts.platform(),
        HostFacts.nanoCpus(),
        HostFacts.memoryBytes(),
        List.of(),
        new EngineDescription(
            Optional.of(EngineDescription.PROCESS),
            Optional.empty(),
            Optional.of(List.of(new PluginDescription("Network", ProcessRules.HOST)))),
        true,
        List.of());
  }

  @Override
  public void accept(AssignedTask task) {
    ProcessRules.validate(task);
  }

  @Override
  public void pull(AssignedTask task, Consumer<Progress> progress) {
    // The image is only a label.
  }

  @Override
  public ContainerView create(AssignedTask task) {
    TaskRef ref = TaskRef.of(task);
    TaskDirectory directory = directory(ref);
    if (directory.node().isEmpty()) {
      ProcessLaunch launchSpec = new ProcessLaunch(task, HostFacts.hostname());
      directory.create(ref.node(), launchSpec.stopSignal(), launchSpec.environmentScript());
    }
    return inspect(ref).orElseThrow(() -> wrongNode(ref));
  }

  @Override
  public ContainerView start(AssignedTask task, List<ContainerFile> files) {
    TaskRef ref = TaskRef.of(task);
    TaskDirectory directory = directory(ref);
    if (directory.node().isEmpty()) {
      throw EngineFailure.fatal("starting container failed: No such container: " + ref.task());
    }
    if (!directory.isStarted()) {
      List<String> command = new ArrayList<>();
      if (!ProcessNetworks.overlays(task).isEmpty()) {
        command.add(attach.toString());
        command.addAll(ProcessNetworks.arguments(task));
      }
      command.add(launch.toString());
      command.addAll(new ProcessLaunch(task, HostFacts.hostname()).command());
      directory.savePorts(ProcessRules.hostPorts(task));
      directory.saveBootId(bootId);
      spawn(directory, command);
      awaitStart(directory);
    }
    return inspect(ref).orElseThrow(() -> wrongNode(ref));
  }

  @Override
  public Optional<ContainerView> inspect(TaskRef ref) {
    TaskDirectory directory = directory(ref);
    if (!directory.node().equals(Optional.of(ref.node()))) {
      return Optional.empty();
    }
    String id = ref.task().value();
    if (!directory.isStarted()) {
      return Optional.of(ContainerView.created(id));
    }
    boolean alive = isAlive(directory);
    Optional<Integer> exit = directory.exitCode(); // read last: it is written before the exit
    if (exit.isPresent()) {
      return Optional.of(ContainerView.exited(id, exit.get()).withError(directory.networkError()));
    }
    if (alive) {
      Runnable stdout = OutputTimes.watch(directory.outputFile(false));
      Runnable stderr = OutputTimes.watch(directory.outputFile(true));
      running.put(
          ref.task(),
          () -> {
            stdout.run();
            stderr.run();
            return hasEnded(directory);
          });
      return Optional.of(
          ContainerView.running(id, directory.process().map(ProcStat::pid).orElse(0L))
              .withPorts(directory.ports()));
    }
    String why = directory.isOfBoot(bootId) ? directory.whyLost() : "the machine was restarted";
    return Optional.of(ContainerView.exited(id, UNKNOWN_EXIT).withError(Optional.of(why)));
  }

  @Override
  public Optional<ContainerView> stop(TaskRef ref, StopRule rule) {
    TaskDirectory directory = directory(ref);
    Optional<ContainerView> found = inspect(ref);
    if (found.filter(c -> c.phase() == ContainerView.Phase.RUNNING).isEmpty()) {
      return found;
    }
    Supplier<Collection<Long>> remainingPids = processes(ref, directory);
    directory.process().filter(ProcStat::isAlive).ifPresent(p -> signal(directory, p));
    boolean inTime = awaitExit(directory, rule.graceOrDefault());
    Signals.send("KILL", remainingPids.get());
    if (!inTime && !awaitExit(directory, WAIT_LIMIT)) {
      throw EngineFailure.temporary("the processes of task " + ref.task() + " do not exit");
    }
    return inspect(ref).map(view -> inTime ? view : view.withKill(Optional.of(new Kill(false))));
  }

  @Override
  public void remove(TaskRef ref, StopRule rule) {
    if (inspect(ref).isPresent()) {
      stop(ref, rule);
      if (directory(ref).hasJoinedNetworks()) {
        ProcessNetworks.unlink(ref.task(), links);
      }
      OutputTimes.withoutMarks(directory(ref)::delete);
    }
    running.remove(ref.task());
  }

  @Override
  public Set<TaskId> tasksOf(NodeId node) {
    return byNode().getOrDefault(node, Set.of());
  }

  @Override
  public SortedMap<NodeId, Set<TaskId>> tasksOfOtherNodes(NodeId node) {
    SortedMap<NodeId, Set<TaskId>> found = byNode();
    found.remove(node);
    return found;
  }

  private SortedMap<NodeId, Set<TaskId>> byNode() {
    SortedMap<NodeId, Set<TaskId>> found = new TreeMap<>();
    try (Stream<Path> entries = Files.list(tasks)) {
      for (Path entry : entries.filter(Files::isDirectory).toList()) {
        TaskDirectory.taskOf(entry)
            .ifPresent(task ->
                TaskDirectory.of(tasks, task)
                    .node()
                    .map(owner -> found.computeIfAbsent(owner, _ -> new TreeSet<>()))
                    .ifPresent(of -> of.add(task)));
      }
    } catch (IOException e) {
      throw EngineFailure.temporary("listing " + tasks + ": " + e.getMessage(), e);
    }
    return found;
  }

  @Override
  public Map<TaskId, Boolean> runningTasks(NodeId node) {
    return tasksOf(node).stream()
        .filter(
            task -> inspect(new TaskRef(node, task)).filter(ProcessEngine::isRunning).isPresent())
        .collect(Collectors.toUnmodifiableMap(task -> task, _ -> true));
  }

  @Override
  public Watch watch(NodeId node, ChangeListener listener, Runnable onBroken) {
    return ProcessWatch.start(running, listener);
  }

  @Override
  public Optional<TaskOutput> output(TaskRef task, LogSelection selection) {
    TaskDirectory directory = directory(task);
    if (!directory.node().equals(Optional.of(task.node()))) {
      return Optional.of(TaskOutput.none());
    }
    return directory.isStarted()
        ? Optional.of(new ProcessOutput(directory, selection, () -> hasEnded(directory)))
        : Optional.empty();
  }

  private static boolean isRunning(ContainerView view) {
    return view.phase() == ContainerView.Phase.RUNNING;
  }

  private Path installScript(String name) throws IOException {
    Path script = tasks.resolveSibling(name);
    try (InputStream source = ProcessEngine.class.getResourceAsStream(name)) {
      if (source == null) {
        throw new AssertionError("not packaged: " + name);
      }
      byte[] text = source.readAllBytes();
      if (Files.exists(script) && Arrays.equals(Files.readAllBytes(script), text)) {
        return script; // skip the write, which would fail on a full disk
      }
      // A shell reads its script incrementally, so running supervisors must keep the old inode.
      WholeFile.replace(script, text, WholeFile.PUBLIC);
      return script;
    }
  }

  private TaskDirectory directory(TaskRef ref) {
    return TaskDirectory.of(tasks, ref.task());
  }

  private void spawn(TaskDirectory directory, Collection<String> command) {
    List<String> line = new ArrayList<>(nsPrefix);
    // On a shared app server, fork: the JDK's thread that waits for a child would leak our classes.
    line.addAll(Hosting.shared() ? List.of("setsid", "--fork") : List.of("setsid"));
    line.addAll(List.of("sh", supervise.toString()));
    line.add(directory.path().toString());
    line.add(Long.toString(OUTPUT_LIMIT_BYTES));
    line.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(line);
    builder.environment().clear();
    builder.environment().put("PATH", "/usr/local/bin:/usr/bin:/bin");
    try {
      builder
          .directory(directory.path().toFile())
          .redirectInput(Path.of("/dev/null").toFile())
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .redirectErrorStream(true)
          .start();
    } catch (IOException e) {
      throw EngineFailure.fatal("starting container failed: " + e.getMessage(), e);
    }
  }

  private static void awaitStart(TaskDirectory directory) {
    boolean started =
        await(
            () -> directory.process().isPresent() || directory.exitCode().isPresent(), WAIT_LIMIT);
    if (!started) {
      throw EngineFailure.temporary("the supervisor of " + directory.path() + " does not start");
    }
  }

  private boolean isAlive(TaskDirectory directory) {
    if (!directory.isOfBoot(bootId)) {
      return false;
    }
    return directory.supervisor().map(ProcStat::isAlive).orElseGet(directory::isJustStarted)
        || directory.process().filter(ProcStat::isAlive).isPresent();
  }

  private boolean hasEnded(TaskDirectory directory) {
    return Files.exists(directory.exitFile()) || !isAlive(directory);
  }

  private boolean awaitExit(TaskDirectory directory, Duration limit) {
    return await(() -> hasEnded(directory), limit);
  }

  private static void signal(TaskDirectory directory, ProcStat process) {
    Signals.send(directory.stopSignal(), List.of(process.pid()));
  }

  /** Finds all the task's processes, even those that left its session or outlived its leader. */
  private static Supplier<Collection<Long>> processes(TaskRef ref, TaskDirectory directory) {
    String mark = ProcessLaunch.TASK_ID_ENV + "=" + ref.task();
    long agent = ProcessHandle.current().pid();
    Supplier<Optional<ProcStat>> leader = () -> directory.process().filter(ProcStat::isAlive);
    Optional<ProcStat> member =
        leader.get().or(() -> directory.supervisor().filter(ProcStat::isAlive));
    if (member.isEmpty() || !Proc.HOST.listsChildren(agent)) {
      return () -> Signals.processesOf(leader.get(), mark);
    }
    TaskFamily family = TaskFamily.of(Proc.HOST, member.get(), mark, agent);
    return () -> family.runningPids(leader.get());
  }

  private static boolean await(BooleanSupplier condition, Duration limit) {
    long end = System.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - end > 0) {
        return false;
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        throw EngineFailure.interrupted(e);
      }
    }
    return true;
  }

  private static EngineFailure wrongNode(TaskRef ref) {
    return EngineFailure.fatal("the directory of task " + ref.task() + " belongs to another node");
  }
}

package dev.waggle.agent.adapter.engine.process;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.host.HostGauges;
import dev.waggle.agent.adapter.engine.host.KernelText;
import dev.waggle.agent.adapter.engine.host.Proc;
import dev.waggle.agent.adapter.engine.host.ProcStat;
import dev.waggle.agent.core.usage.Counters;
import dev.waggle.agent.core.usage.FamilyTime;
import dev.waggle.agent.core.usage.Gauges;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.usage.DiskUse;
import dev.waggle.node.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures plain processes, all tasks in one pass over {@code /proc}. A process is assigned to a
 * task once, by its session, its parent or the variable {@link ProcessLaunch#TASK_ID_ENV}.
 */
final class ProcessGauges implements Gauges {
  private static final Logger LOG = System.getLogger(ProcessGauges.class.getName());

  private final Path directory;
  private final LongFunction<Optional<String>> environ;
  private final Map<TaskId, FamilyTime> times = new HashMap<>();

  /** The task id of each process in the last pass, so that its environment is read only once. */
  private Map<String, String> taskIds = Map.of();

  private Future<Optional<String>> pendingRead =
      CompletableFuture.completedFuture(Optional.empty());

  ProcessGauges(Path directory) {
    this(directory, pid -> Proc.HOST.read(pid, "environ"));
  }

  ProcessGauges(Path directory, LongFunction<Optional<String>> environ) {
    this.directory = directory;
    this.environ = environ;
  }

  @Override
  public Map<TaskId, Counters> read(Map<TaskId, ContainerStatus> running) {
    Map<TaskId, ProcStat> leaders = new HashMap<>();
    for (TaskId task : running.keySet()) {
      TaskDirectory.of(directory, task)
          .process()
          .filter(ProcStat::isAlive)
          .ifPresent(first -> leaders.put(task, first));
    }
    times.keySet().retainAll(running.keySet());
    long now = System.nanoTime();
    Map<String, List<ProcStat>> families = leaders.isEmpty() ? Map.of() : byTaskId(leaders);
    Map<TaskId, Counters> counters = new HashMap<>();
    for (TaskId task : leaders.keySet()) {
      List<ProcStat> family = families.get(task.value());
      if (family != null) {
        counters.put(
            task, new Counters(now, OptionalLong.of(cpuNanos(task, family)), memory(family)));
      }
    }
    return counters;
  }

  private Map<String, List<ProcStat>> byTaskId(Map<TaskId, ProcStat> leaders) {
    Map<Long, String> byPid = new HashMap<>();
    leaders.forEach((task, first) -> byPid.put(first.pid(), task.value()));
    Set<String> runningIds = Set.copyOf(byPid.values());
    long earliest = leaders.values().stream().mapToLong(ProcStat::startTicks).min().orElse(0);
    List<ProcStat> parentsFirst =
        ProcStat.all().stream()
            .filter(process -> process.startTicks() >= earliest)
            .sorted(Comparator.comparingLong(ProcStat::startTicks).thenComparingLong(ProcStat::pid))
            .toList();
    Map<String, String> nextTaskIds = new HashMap<>();
    Map<String, List<ProcStat>> families = new HashMap<>();
    for (ProcStat process : parentsFirst) {
      String taskId =
          Stream.of(
                  byPid.get(process.pid()),
                  byPid.get(process.session()),
                  byPid.get(process.parent()),
                  taskIds.get(key(process)))
              .filter(Objects::nonNull)
              .findFirst()
              .or(() -> variables(process.pid()).map(ProcessGauges::taskIdIn))
              .orElse(null);
      if (taskId == null) {
        continue;
      }
      nextTaskIds.put(key(process), taskId);
      if (runningIds.contains(taskId)) {
        byPid.put(process.pid(), taskId);
        families.computeIfAbsent(taskId, _ -> new ArrayList<>()).add(process);
      }
    }
    taskIds = nextTaskIds;
    return families;
  }

  /**
   * Reads a process's environment on another thread, because the read needs a lock that a hung file
   * system may hold forever. Returns empty while such a read hangs.
   */
  private Optional<String> variables(long pid) {
    if (!pendingRead.isDone()) {
      return Optional.empty();
    }
    pendingRead =
        CompletableFuture.supplyAsync(
            () -> environ.apply(pid), Threads.perTask("waggle-usage-environ"));
    try {
      return Optional.of(pendingRead.get(1, TimeUnit.SECONDS).orElse(""));
    } catch (ExecutionException | TimeoutException _) {
      LOG.log(
          Level.WARNING,
          "/proc/{0}/environ does not answer; until it does, usage leaves out new daemons of tasks: check that process",
          Long.toString(pid));
      return Optional.empty();
    } catch (InterruptedException e) {
      throw EngineFailure.interrupted(e);
    }
  }

  private static String taskIdIn(String variables) {
    String prefix = ProcessLaunch.TASK_ID_ENV + "=";
    return Stream.of(variables.split("\0"))
        .filter(variable -> variable.startsWith(prefix))
        .map(variable -> variable.substring(prefix.length()))
        .findFirst()
        .orElse("");
  }

  private static String key(ProcStat process) {
    return process.pid() + "@" + process.startTicks();
  }

  private long cpuNanos(TaskId task, List<ProcStat> family) {
    Set<Long> pids = family.stream().map(ProcStat::pid).collect(Collectors.toSet());
    Map<String, FamilyTime.ProcessTime> cpuTimes = new HashMap<>();
    for (ProcStat one : family) {
      cpuTimes.put(
          key(one),
          new FamilyTime.ProcessTime(
              one.ownTicks(), one.reapedTicks(), !pids.contains(one.parent())));
    }
    return times.computeIfAbsent(task, _ -> new FamilyTime()).next(cpuTimes)
        * ProcStat.NANOS_OF_TICK;
  }

  /** Sums anonymous memory. File mappings count once, because a task's processes share them. */
  private static OptionalLong memory(List<ProcStat> family) {
    long unshared = 0;
    long shared = 0;
    for (ProcStat process : family) {
      String status = Proc.HOST.read(process.pid(), "status").orElse("");
      long resident = KernelText.number(status, "VmRSS:").orElse(0);
      long anonymous = KernelText.number(status, "RssAnon:").orElse(resident);
      unshared += anonymous;
      shared = Math.max(shared, resident - anonymous);
    }
    return unshared + shared == 0 ? OptionalLong.empty() : OptionalLong.of(unshared + shared);
  }

  @Override
  public Optional<Counters> queryEngine(ContainerStatus container) {
    return Optional.empty();
  }

  @Override
  public Optional<Counters> machine() {
    return Optional.of(new HostGauges(Path.of("/")).machine());
  }

  @Override
  public Optional<DiskUse> disk() {
    return HostGauges.diskOf(directory);
  }
}

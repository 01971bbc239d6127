package dev.waggle.manager.core.rules.diagnosis;

import dev.waggle.manager.core.deciders.orchestrator.UpdatableSlots;
import dev.waggle.manager.core.deciders.restart.Failing;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.service.ServiceMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** All tasks of a service by their phase, whatever their spec, from one pass. */
public final class Replicas {
  private final Service service;
  private final List<Attempt> attempts = new ArrayList<>();
  private final Map<Attempt.Phase, List<Attempt>> byPhase = new EnumMap<>(Attempt.Phase.class);
  private final Set<TaskSlot> runningIn = new HashSet<>();
  private final Optional<Failing> failing;
  private final long wanted;

  Replicas(ClusterState state, Service service, Optional<DependencyWait> dependency) {
    boolean isBlocked = dependency.filter(DependencyWait::isBlocked).isPresent();
    this.service = service;
    Memo<Set<TaskSlot>> liveSlots =
        new Memo<>(() -> UpdatableSlots.of(state, service, state.clusterMillis()).keySet());
    long taskSlots = 0;
    for (var slot : TaskSlot.group(service, state.tasksOf(service.id())).entrySet()) {
      boolean counted = false;
      for (Attempt attempt :
          Attempt.ofSlot(
              state,
              service,
              slot.getValue(),
              () -> isNeeded(state, slot.getKey(), liveSlots),
              isBlocked)) {
        attempts.add(attempt);
        byPhase.computeIfAbsent(attempt.phase(), _ -> new ArrayList<>()).add(attempt);
        counted |= attempt.isCurrent() && attempt.phase() != Attempt.Phase.STOPS;
        if (attempt.isRunning()) {
          runningIn.add(slot.getKey());
        }
      }
      taskSlots += counted ? 1 : 0;
    }
    this.wanted = wanted(service, taskSlots);
    this.failing =
        Failing.of(
            attempts.stream()
                .map(Attempt::crashLoop)
                .filter(Optional::isPresent)
                .map(Optional::get)
                .toList());
  }

  /** Whether a slot without a wanted task still counts, by the orchestrators' own rule. */
  private boolean isNeeded(ClusterState state, TaskSlot taskSlot, Memo<Set<TaskSlot>> liveSlots) {
    return service.spec().isJob()
        ? taskSlot.node().filter(node -> NodeConditions.losesTasks(state, node)).isEmpty()
        : liveSlots.get().contains(taskSlot);
  }

  private static long wanted(Service service, long taskSlots) {
    if (service.spec().modeOrDefault() instanceof ServiceMode.ReplicatedJob job) {
      return job.totalCompletionsOrDefault();
    }
    return service.spec().isReplicated() ? service.spec().replicas() : taskSlots;
  }

  /** Returns all tasks of the service by slot, newest first within each. */
  public List<Attempt> attempts() {
    return attempts;
  }

  public List<Attempt> inPhase(Attempt.Phase phase) {
    return byPhase.getOrDefault(phase, List.of());
  }

  /** Returns the number of slots with a running task. */
  public long running() {
    return runningIn.size();
  }

  public boolean runsInSlotOf(Task task) {
    return runningIn.contains(TaskSlot.of(service, task));
  }

  /** Returns the desired number of running tasks or, for a job, of completions. */
  public long wanted() {
    return wanted;
  }

  public long completed() {
    return inPhase(Attempt.Phase.DONE).size();
  }

  public Optional<Failing> failing() {
    return failing;
  }

  /** Returns when the job's oldest running task was last reported, which is usually its start. */
  public Optional<Instant> runningSince() {
    return attempts.stream()
        .filter(Attempt::isRunning)
        .map(Attempt::since)
        .min(Comparator.naturalOrder());
  }

  boolean hasProblem() {
    return byPhase.values().stream().anyMatch(some -> some.getFirst().health().isProblem());
  }
}

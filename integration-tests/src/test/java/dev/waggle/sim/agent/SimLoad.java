package dev.waggle.sim.agent;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.model.usage.Use;
import dev.waggle.sim.check.Invariants;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * The load of each service, which its running tasks share evenly, and what engines measure of it.
 */
public final class SimLoad {
  private final Simulation world;
  private final Map<ServiceId, Use> loads = new HashMap<>();
  private final Set<NodeId> old = new HashSet<>();

  public SimLoad(Simulation world) {
    this.world = world;
  }

  public void set(ServiceId service, Use load) {
    world.trace().line("visitors", service.value() + " has " + load);
    loads.put(service, load);
  }

  public Use of(ServiceId service) {
    return loads.getOrDefault(service, Use.of(0, 0));
  }

  /** Makes exactly these agents act as an old version that reports no usage. */
  public void oldAgents(List<SimHost> hosts) {
    world.trace().line("operator", "old agents: " + hosts);
    old.clear();
    hosts.forEach(host -> old.add(host.id()));
  }

  /**
   * Samples the host's usage; empty for an old agent or a run without load.
   *
   * @param before the tasks of the last sample: processor use needs two
   */
  Optional<UsageReport> sample(SimHost host, Set<TaskId> before) {
    boolean isOld = old.contains(host.id());
    if (loads.isEmpty() || (isOld && !world.has(Bug.MISSING_TAKEN_FOR_IDLE))) {
      return Optional.empty();
    }
    Map<TaskId, Use> tasks = new TreeMap<>();
    if (host.engine().answers()) {
      for (TaskId task : host.containers().running()) {
        Use use =
            isOld
                ? Use.of(0, 0)
                : share(task, host.containers().slotOf(task).orElseThrow().service());
        tasks.put(
            task, before.contains(task) ? use : new Use(OptionalLong.empty(), use.memoryBytes()));
      }
    }
    return Optional.of(new UsageReport(Use.UNKNOWN, Optional.empty(), tasks));
  }

  /** Returns a task's share of the load: zero unless the managers know that it runs. */
  private Use share(TaskId id, ServiceId service) {
    List<TaskId> serving =
        world.state().tasksOf(service).stream()
            .filter(task -> task.state() == TaskState.RUNNING && Invariants.wanted(task))
            .map(Task::id)
            .toList();
    if (!serving.contains(id)) {
      return Use.of(0, 0);
    }
    long times = world.has(Bug.USE_COUNTED_TWICE_AT_TIMES) ? 1 + world.now() / 150_000 % 2 : 1;
    return Use.of(
        times * of(service).nanoCpus().orElseThrow() / serving.size(),
        times * of(service).memoryBytes().orElseThrow() / serving.size());
  }
}

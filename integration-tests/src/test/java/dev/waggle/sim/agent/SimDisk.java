package dev.waggle.sim.agent;

import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.RoleHint;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.volume.VolumeOrder;
import dev.waggle.sim.world.Dice;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** An agent's simulated disk. Each write is durable when it returns, as the agent requires. */
public final class SimDisk {
  private final SortedMap<TaskId, LocalTask> tasks = new TreeMap<>();
  private Optional<Fence> fence = Optional.empty();
  private List<ManagerAddress> managers = List.of();
  private Optional<RoleHint> role = Optional.empty();
  private List<VolumeOrder.Subject> volumes = List.of();
  private int rolesTold;
  private boolean removed;

  public void store(LocalTask task) {
    tasks.put(task.id(), task);
  }

  public void forget(TaskId task) {
    tasks.remove(task);
  }

  /** Drops a random task's file as corrupt. Never the fence, which is stored twice. */
  public Optional<TaskId> damageOne(Dice dice) {
    Optional<TaskId> damaged =
        tasks.isEmpty() ? Optional.empty() : Optional.of(dice.oneOf(List.copyOf(tasks.keySet())));
    damaged.ifPresent(tasks::remove);
    return damaged;
  }

  public SimDisk copy() {
    SimDisk copy = new SimDisk();
    copy.tasks.putAll(tasks);
    copy.fence = fence;
    return copy;
  }

  public void store(Optional<Fence> highest) {
    fence = highest;
  }

  public Optional<Fence> fence() {
    return fence;
  }

  public Collection<LocalTask> tasks() {
    return List.copyOf(tasks.values());
  }

  public List<ManagerAddress> managers() {
    return managers;
  }

  void storeManagers(List<ManagerAddress> current) {
    managers = current;
    removed = false;
  }

  public Optional<RoleHint> role() {
    return role;
  }

  void storeRole(Role told) {
    role = Optional.of(new RoleHint(told, Optional.empty(), Integer.toString(++rolesTold)));
  }

  public boolean isRemoved() {
    return removed;
  }

  void storeRemoval() {
    managers = List.of();
    removed = true;
  }

  List<VolumeOrder.Subject> volumes() {
    return volumes;
  }

  void storeVolumes(List<VolumeOrder.Subject> notes) {
    volumes = notes;
  }
}

package dev.waggle.sim.agent;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.VolumeAccessMode;
import dev.waggle.model.spec.volume.VolumeSpec;
import dev.waggle.protocol.volume.VolumeOrder;
import dev.waggle.protocol.volume.VolumeOrder.Action;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The storage behind all hosts' plugins, and the invariants of cluster volumes. Like a shared
 * directory, it enforces no access mode itself.
 */
public final class SimStorage {
  public static final String PLUGIN = "disks:latest";
  private final Simulation world;
  private final Map<String, Set<String>> attached = new TreeMap<>();
  private final Map<String, Set<SimHost>> mounted = new TreeMap<>();
  private final Map<String, List<User>> users = new TreeMap<>();
  private final Map<String, VolumeSpec> specs = new TreeMap<>();
  private boolean installed;

  private record User(SimHost host, TaskId task, boolean writes) {
    boolean runs() {
      return host.containers().runs(task);
    }
  }

  public SimStorage(Simulation world) {
    this.world = world;
  }

  /** Enables cluster volumes. Call it before the first host starts. */
  public void install() {
    installed = true;
  }

  boolean isInstalled() {
    return installed;
  }

  public Set<String> volumes() {
    return specs.keySet();
  }

  void perform(SimHost host, VolumeOrder order) {
    String name = order.volume().name();
    world.trace().line(host.name(), order.toString());
    Set<String> nodes = attached.computeIfAbsent(name, _ -> new TreeSet<>());
    Set<SimHost> hosts = mounted.computeIfAbsent(name, _ -> new LinkedHashSet<>());
    switch (order.action()) {
      case CREATE -> specs.put(name, order.volume().spec().orElseThrow());
      case ATTACH -> {
        nodes.add(order.storageNode());
        require(
            nodes.size() == 1 || mode(name).scope().orElseThrow().equals("multi"),
            name + " is published on two nodes: " + nodes);
      }
      case MOUNT -> {
        require(nodes.contains(host.name()), name + " is not attached to " + host);
        hosts.add(host);
      }
      case UNMOUNT -> {
        require(!isUsed(host, order), name + " is unmounted under a container");
        hosts.remove(host);
      }
      case DETACH -> {
        require(
            hosts.stream().noneMatch(one -> one.name().equals(order.storageNode())),
            name + " is detached while it is mounted");
        nodes.remove(order.storageNode());
      }
      case DELETE -> {
        require(nodes.isEmpty(), name + " is deleted while it is attached");
        specs.remove(name);
      }
      case AWAIT, CONFIRM -> {}
    }
  }

  /** Returns whether a running container blocks the order, as the engine would report. */
  boolean isUsed(SimHost host, VolumeOrder order) {
    return users.getOrDefault(order.volume().name(), List.of()).stream()
        .filter(user -> user.host() == host && user.runs())
        .anyMatch(user ->
            order.action() == Action.UNMOUNT
                || order.action() == Action.CONFIRM
                    && order.holder().equals(Optional.of(user.task())));
  }

  /** Checks a container start. The sources of the task's mounts are volume names. */
  void started(SimHost host, Task task) {
    if (task.volumes().isEmpty()) {
      return;
    }
    for (Mount mount : task.spec().orElseThrow().containerOrEmpty().mountsOrEmpty()) {
      String name = mount.source().orElseThrow();
      require(
          mounted.getOrDefault(name, Set.of()).contains(host),
          "a container starts without " + name);
      List<User> all = users.computeIfAbsent(name, _ -> new ArrayList<>());
      all.removeIf(user -> !user.runs() || user.task().equals(task.id()));
      all.add(new User(host, task.id(), !mount.readOnly().orElse(false)));
      String sharing = mode(name).sharing().orElseThrow();
      require(
          sharing.equals("all")
              || all.stream().filter(user -> user.writes() || sharing.equals("none")).count() <= 1,
          name + " has two writers: " + all);
    }
  }

  void poweredOff(SimHost host) {
    mounted.values().forEach(hosts -> hosts.remove(host));
  }

  private VolumeAccessMode mode(String name) {
    return specs.get(name).accessMode().orElseThrow();
  }

  private void require(boolean holds, String otherwise) {
    world.invariants().require(holds, otherwise);
  }
}

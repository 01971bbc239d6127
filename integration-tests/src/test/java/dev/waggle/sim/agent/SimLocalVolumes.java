package dev.waggle.sim.agent;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.MountKind;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The named volumes on a host's own disk. A container creates its volumes, and fills them. */
public final class SimLocalVolumes {
  private final SortedMap<String, Boolean> filled = new TreeMap<>();
  private final Map<TaskId, Writer> writers = new HashMap<>();

  /** A container. Its service is known by name, so a service that is created again is the same. */
  public record Writer(String service, List<String> volumes) {}

  /** A volume that the node was told to expect, and lacks. */
  Optional<String> gone(AssignedTask task) {
    return task.data().stream()
        .flatMap(guard -> guard.expected().stream())
        .filter(name -> !filled.containsKey(name))
        .findFirst();
  }

  void prepared(AssignedTask assigned) {
    Task task = assigned.task();
    List<String> names =
        task.spec().orElseThrow().containerOrEmpty().mountsOrEmpty().stream()
            .filter(mount -> MountKind.of(mount).isLocalVolume())
            .flatMap(mount -> mount.source().stream())
            .map(name -> name.replace("{{.Task.Slot}}", Long.toString(task.slot())))
            .toList();
    if (!names.isEmpty()) {
      names.forEach(name -> filled.putIfAbsent(name, false));
      writers.put(task.id(), new Writer(assigned.serviceName(), names));
    }
  }

  void started(TaskId task) {
    writer(task).ifPresent(writer -> writer.volumes().forEach(this::fill));
  }

  public Optional<Writer> writer(TaskId task) {
    return Optional.ofNullable(writers.get(task));
  }

  public List<String> names() {
    return List.copyOf(filled.keySet());
  }

  public void fill(String volume) {
    filled.put(volume, true);
  }

  public void remove(String volume) {
    filled.remove(volume);
  }

  public boolean hasData(String volume) {
    return filled.getOrDefault(volume, false);
  }

  /** Moves all volumes to another node. */
  public void moveTo(SimLocalVolumes other) {
    other.filled.putAll(filled);
    other.writers.putAll(writers);
    filled.clear();
  }

  public DataReport report(String storage, DataQuery query) {
    List<DataReport.VolumeCopy> copies =
        filled.keySet().stream()
            .filter(name -> query.volumes().stream().anyMatch(name::startsWith))
            .map(name -> new DataReport.VolumeCopy(name, !hasData(name), false))
            .toList();
    return new DataReport(storage, copies, List.of(), List.of(), Map.of());
  }
}

package dev.waggle.sim.agent;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.spec.volume.BindOptions;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.StackName;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.data.DataGuard;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.HostPath;
import dev.waggle.protocol.data.DataReport.UsedMount;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The named volumes on a host's own disk, and its directories below {@code /srv}. Each is known by
 * its source, which is a name or a path. A container creates them, and fills them.
 */
public final class SimLocalVolumes {
  /** The newest row in each copy, or 0 if it is empty. */
  private final SortedMap<String, Long> rows = new TreeMap<>();

  private final Set<String> oldCopies = new HashSet<>();
  private final Map<TaskId, Mounts> containers = new HashMap<>();
  private String storage;

  /** A container. Its service is known by name, so a service that is created again is the same. */
  public record Writer(String service, List<String> volumes) {}

  private record Mounts(String stack, String service, List<UsedMount> mounts) {}

  /**
   * @param storage names the engine and its disk, whichever node uses them
   */
  public SimLocalVolumes(String storage) {
    this.storage = storage;
  }

  public String storage() {
    return storage;
  }

  /** Why the agent's guard lets the task wait: pinned data is gone, or is an old copy. */
  Optional<String> whyWaits(AssignedTask task) {
    DataGuard guard = task.data().orElse(null);
    if (guard == null) {
      return Optional.empty();
    }
    for (LocalData data : LocalData.of(task.serviceName(), task.spec(), task.task().slot())) {
      if (!has(data.source())) {
        if (guard.expected().contains(data.key())) {
          return Optional.of(data.shown() + FrozenText.DATA_GONE.text());
        }
        oldCopies.remove(data.source());
      } else if (guard.pinned().contains(data.key()) && isOldCopy(data.source())) {
        return Optional.of(FrozenText.PINNED.text(data.shown()) + FrozenText.OLD_COPY.text());
      }
    }
    return Optional.empty();
  }

  /** A bind's source that the engine neither has nor creates. */
  Optional<String> missingPath(AssignedTask task) {
    return task.spec().containerOrEmpty().mountsOrEmpty().stream()
        .filter(mount -> !mount.bindOptions().flatMap(BindOptions::createMountpoint).orElse(false))
        .flatMap(mount -> mount.source().stream())
        .filter(source -> isDirectory(source) && !has(source))
        .findFirst();
  }

  void prepared(AssignedTask task) {
    List<UsedMount> mounts =
        task.spec().containerOrEmpty().mountsOrEmpty().stream()
            .filter(SimLocalVolumes::isOnDisk)
            .map(
                mount ->
                    new UsedMount(
                        LocalData.sourceOf(task.serviceName(), mount, task.task().slot()),
                        mount.target().orElse(""),
                        mount.isWritable(),
                        false))
            .toList();
    if (!mounts.isEmpty()) {
      mounts.forEach(mount -> rows.putIfAbsent(mount.source(), 0L));
      String stack = task.serviceLabels().getOrDefault(Labels.STACK, "");
      containers.put(task.id(), new Mounts(stack, task.serviceName(), mounts));
    }
  }

  private static boolean isOnDisk(Mount mount) {
    return mount
        .source()
        .filter(source -> MountKind.of(mount).isLocalVolume() || isDirectory(source))
        .isPresent();
  }

  private static boolean isDirectory(String source) {
    return source.startsWith("/srv/");
  }

  void started(TaskId task) {
    writer(task).ifPresent(writer -> writer.volumes().forEach(this::fill));
  }

  public Optional<Writer> writer(TaskId task) {
    return Optional.ofNullable(containers.get(task))
        .map(
            one ->
                new Writer(one.service(), written(task).stream().map(UsedMount::source).toList()));
  }

  /** The writable mounts of the task's container. */
  public List<UsedMount> written(TaskId task) {
    return containers.containsKey(task)
        ? containers.get(task).mounts().stream().filter(UsedMount::writable).toList()
        : List.of();
  }

  /** These running containers, as far as they mount something, as the engine lists them. */
  public List<DataUser> users(List<TaskId> running) {
    return running.stream().filter(containers::containsKey).map(this::user).toList();
  }

  private DataUser user(TaskId task) {
    Mounts one = containers.get(task);
    return new DataUser(
        one.service() + ".1." + task.value(),
        true,
        task.value(),
        one.stack(),
        StackName.shortName(one.stack(), one.service()),
        one.mounts());
  }

  public List<String> names() {
    return List.copyOf(rows.keySet());
  }

  public void fill(String source) {
    rows.merge(source, 1L, Math::max);
  }

  public void write(String source, long row) {
    rows.put(source, row);
  }

  public long newestRow(String source) {
    return rows.getOrDefault(source, 0L);
  }

  public void remove(String source) {
    rows.remove(source);
  }

  public boolean has(String source) {
    return rows.containsKey(source);
  }

  public boolean hasData(String source) {
    return newestRow(source) > 0;
  }

  /** Puts the copy of a move in place. */
  public void install(String source, long row) {
    write(source, row);
    oldCopies.remove(source);
  }

  public void markOld(String source) {
    oldCopies.add(source);
  }

  public boolean isOldCopy(String source) {
    return oldCopies.contains(source);
  }

  /** Hands the disk to another node. */
  public void moveTo(SimLocalVolumes other) {
    other.storage = storage;
    other.rows.putAll(rows);
    other.oldCopies.addAll(oldCopies);
    other.containers.putAll(containers);
    rows.clear();
  }

  /**
   * @param images those that the engine has
   */
  public DataReport report(DataQuery query, List<TaskId> running, Set<String> images) {
    List<DataReport.VolumeCopy> copies =
        rows.keySet().stream()
            .filter(name -> !isDirectory(name))
            .filter(name -> query.volumes().stream().anyMatch(name::startsWith))
            .map(name -> new DataReport.VolumeCopy(name, !hasData(name), false))
            .toList();
    Map<String, List<String>> imageVolumes = new TreeMap<>();
    query.images().stream()
        .filter(images::contains)
        .forEach(image -> imageVolumes.put(image, List.of()));
    return new DataReport(
        storage,
        copies,
        query.paths().stream().map(this::inspect).toList(),
        users(running).stream().filter(user -> isQueried(user, query)).toList(),
        imageVolumes);
  }

  private static boolean isQueried(DataUser user, DataQuery query) {
    return query.projects().contains(user.project())
        || user.mounts().stream()
            .map(UsedMount::source)
            .anyMatch(
                source ->
                    query.volumes().stream().anyMatch(source::startsWith)
                        || query.paths().contains(source));
  }

  public HostPath inspect(String path) {
    return has(path)
        ? new HostPath(
            path, hasData(path) ? Content.FILLED : Content.EMPTY, path, storage + path, false)
        : new HostPath(path, Content.MISSING, "/srv", storage + "/srv", false);
  }
}

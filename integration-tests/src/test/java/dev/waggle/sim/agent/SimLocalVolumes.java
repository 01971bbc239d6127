package dev.waggle.sim.agent;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.MountKind;
import dev.waggle.model.policy.WriterIdentity;
import dev.waggle.model.spec.volume.BindOptions;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.data.DataGuard;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.HostPath;
import dev.waggle.protocol.data.DataReport.UsedMount;
import dev.waggle.protocol.data.FormerNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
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

  private final Map<String, Instant> created = new HashMap<>();
  private final Set<String> oldCopies = new HashSet<>();
  private final Map<TaskId, Mounts> containers = new HashMap<>();
  private final Map<NodeId, Note> nodes = new LinkedHashMap<>();
  private final NodeId self;
  private String storage;

  /** A container. Its service is known by name, so a service that is created again is the same. */
  public record Writer(String service, List<String> volumes) {}

  /** When the machine last ran as a node, and the data that has existed since then. */
  private record Note(Instant until, Set<String> data) {}

  private record Mounts(AssignedTask task, List<UsedMount> mounts) {}

  public SimLocalVolumes(NodeId self) {
    this.self = self;
    this.storage = "first disk of " + self;
  }

  /** Notes that the machine runs as this node now. */
  public void renewNote(Instant now) {
    nodes.put(self, new Note(now, new HashSet<>(rows.keySet())));
    rows.keySet().forEach(source -> created.putIfAbsent(source, now));
  }

  /** Why the agent's guard lets the task wait: pinned data is gone, or is an old copy. */
  Optional<String> whyWaits(AssignedTask task) {
    DataGuard guard = task.data().orElse(null);
    if (guard == null) {
      return Optional.empty();
    }
    for (LocalData data : LocalData.of(task.serviceName(), task.spec(), task.task().slot())) {
      if (!has(data.source()) && guard.expected().contains(data.key())) {
        return Optional.of(
            FrozenText.PINNED.text(data.kindAndName()) + FrozenText.DATA_GONE.text());
      }
      if (guard.pinned().contains(data.key()) && isOldCopy(data.source())) {
        return Optional.of(FrozenText.PINNED.text(data.kindAndName()) + FrozenText.OLD_COPY.text());
      }
    }
    return Optional.empty();
  }

  /** A bind's source that the engine neither has nor creates. */
  Optional<String> missingPath(AssignedTask task) {
    return task.spec().containerOrEmpty().mountsOrEmpty().stream()
        .filter(mount -> !mount.bindOptions().flatMap(BindOptions::createMountpoint).orElse(false))
        .flatMap(mount -> mount.source().stream())
        .filter(this::lacksDirectory)
        .findFirst();
  }

  boolean lacksDirectory(String source) {
    return isDirectory(source) && !has(source);
  }

  void prepared(AssignedTask task) {
    List<UsedMount> mounts =
        task.spec().containerOrEmpty().mountsOrEmpty().stream()
            .filter(SimLocalVolumes::isOnDisk)
            .map(mount ->
                new UsedMount(
                    LocalData.sourceOf(task.serviceName(), mount, task.task().slot()),
                    mount.target().orElse(""),
                    mount.isWritable(),
                    false))
            .toList();
    if (!mounts.isEmpty()) {
      mounts.forEach(mount -> rows.putIfAbsent(mount.source(), 0L));
      containers.put(task.id(), new Mounts(task, mounts));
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
        .map(one ->
            new Writer(
                one.task().serviceName(), written(task).stream().map(UsedMount::source).toList()));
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
    WriterIdentity who = identity(task, "");
    return new DataUser(
        one.task().serviceName() + ".1." + task.value(),
        true,
        task.value(),
        who.stack(),
        who.service(),
        one.mounts());
  }

  /** What the engine shows of a container, as the writer at this target. */
  public WriterIdentity identity(TaskId id, String target) {
    AssignedTask task = containers.get(id).task();
    return WriterIdentity.of(
        task.serviceName(),
        task.serviceLabels(),
        task.spec(),
        new LocalData("", "", Optional.empty(), target, true));
  }

  /** Whether the agent's guard lets the task wait for one of these containers of other nodes. */
  boolean hasDuplicate(AssignedTask task, List<TaskId> foreign) {
    List<String> pinned =
        task.data().filter(guard -> !guard.mayShare()).map(DataGuard::pinned).orElse(List.of());
    for (UsedMount mount : written(task.id())) {
      WriterIdentity own = identity(task.id(), mount.target());
      if (pinned.contains(LocalData.named(mount.source()).key())
          && foreign.stream()
              .flatMap(other ->
                  written(other).stream()
                      .filter(its -> its.source().equals(mount.source()))
                      .map(its -> identity(other, its.target())))
              .anyMatch(other -> own.isDuplicateOf(other) || own.mayBeRenamed(other))) {
        return true;
      }
    }
    return false;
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
    oldCopies.remove(source);
    created.remove(source);
    nodes.values().forEach(note -> note.data().remove(source));
  }

  public boolean has(String source) {
    return rows.containsKey(source);
  }

  public boolean hasData(String source) {
    return newestRow(source) > 0;
  }

  /** Puts the copy of a move in place. */
  public void install(String source, long row) {
    remove(source);
    write(source, row);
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
    other.nodes.putAll(nodes);
    other.rows.putAll(rows);
    other.created.putAll(created);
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
            .filter(name -> !isDirectory(name) && isQueried(name, query))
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
        imageVolumes,
        List.of(),
        Map.of(),
        formerNodes(query),
        Map.of(),
        Optional.of(oldCopies.stream().map(old -> LocalData.named(old).key()).sorted().toList()),
        Map.of(),
        Map.copyOf(created),
        Optional.empty(),
        Optional.empty());
  }

  /** No node lies here, so none needs a proof. */
  private List<FormerNode> formerNodes(DataQuery query) {
    List<FormerNode> former = new ArrayList<>();
    nodes.forEach((id, note) -> {
      List<String> data =
          note.data().stream().filter(one -> isQueried(one, query)).sorted().toList();
      if (!id.equals(self)) {
        former.add(
            0,
            new FormerNode(
                id, List.of(), note.until(), data, data.stream().filter(this::isOldCopy).toList()));
      }
    });
    return former.stream().limit(FormerNode.MAX).toList();
  }

  private static boolean isQueried(String source, DataQuery query) {
    return isDirectory(source)
        ? query.paths().contains(source)
        : query.volumes().stream().anyMatch(source::startsWith);
  }

  private static boolean isQueried(DataUser user, DataQuery query) {
    return query.projects().contains(user.project())
        || user.mounts().stream().anyMatch(mount -> isQueried(mount.source(), query));
  }

  public HostPath inspect(String path) {
    return has(path)
        ? new HostPath(
            path, hasData(path) ? Content.FILLED : Content.EMPTY, path, storage + path, false)
        : new HostPath(path, Content.MISSING, "/srv", storage + "/srv", false);
  }
}

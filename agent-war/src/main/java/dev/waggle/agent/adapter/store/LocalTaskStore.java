package dev.waggle.agent.adapter.store;

import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.json.SummedJson;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.AgentDirectory.KeptFence;
import dev.waggle.node.AgentDirectory.KeptManagers;
import dev.waggle.node.RestoreFiles;
import dev.waggle.node.ToldRole;
import dev.waggle.node.WholeFile;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.RestoredManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * {@code <data>/agent/}: the tasks of this node, the highest fence, the managers, the runtime. What
 * is kept is on disk when its method returns. A file that cannot be read, or whose checksum is not
 * that of its content, is set aside with one line in the log: the managers know all that is in it.
 * Reading never fails. Confined to one thread.
 */
public final class LocalTaskStore {
  /** Number of the files' form; the first one had no checksums. */
  static final int FORMAT = 2;

  /** More than a fence ever needs: its files are written over where they are. */
  private static final int FENCE_BYTES = 256;

  private static final Logger LOG = System.getLogger(LocalTaskStore.class.getName());
  private static final String SUFFIX = ".json";
  private static final String DAMAGED = ".damaged";
  private static final String MANAGERS = AgentDirectory.MANAGERS;
  private static final String RUNTIME = "runtime.json";

  private final Path data;
  private final Path directory;
  private final Path tasks;
  private final AgentDirectory fences;

  /** A task as its file has it. */
  record KeptTask(int format, LocalTask task) {}

  /** The runtime as its file has it. */
  record KeptRuntime(int format, String runtime) {}

  /**
   * Makes the directory if it is not there. Where that is not possible, nothing can be kept.
   *
   * @param data the node's data directory
   */
  public LocalTaskStore(Path data) {
    this.data = data;
    this.directory = data.resolve(AgentDirectory.NAME);
    this.tasks = directory.resolve(AgentDirectory.TASKS);
    this.fences = new AgentDirectory(data);
    try {
      Files.createDirectories(tasks);
      for (Path mine : List.of(directory, tasks)) {
        Files.setPosixFilePermissions(mine, PosixFilePermissions.fromString("rwx------"));
      }
    } catch (IOException e) {
      LOG.log(Level.ERROR, "cannot create {0}: {1}", tasks, e);
    }
  }

  /** All kept tasks, in the order of their ids. */
  public List<LocalTask> tasks() {
    List<LocalTask> kept = new ArrayList<>();
    try (Stream<Path> files = Files.list(tasks)) {
      for (Path file : files.sorted().toList()) {
        if (WholeFile.isLeftover(file)) {
          DurableFiles.delete(file);
        } else if (file.toString().endsWith(SUFFIX)) {
          read(file, KeptTask.class)
              .map(KeptTask::task)
              .filter(task -> isNamed(file, task))
              .ifPresent(kept::add);
        }
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.log(Level.ERROR, "cannot read {0}; the managers will resend the tasks: {1}", tasks, e);
    }
    return kept;
  }

  private static boolean isNamed(Path file, LocalTask task) {
    boolean named = file.endsWith(task.id() + SUFFIX);
    if (!named) {
      setAside(file, new IOException("it holds task " + task.id()));
    }
    return named;
  }

  /** Without credentials: a process that begins anew is told them again before it needs them. */
  public void put(Collection<LocalTask> changed) {
    Map<String, byte[]> files = new TreeMap<>();
    for (LocalTask task : changed) {
      LocalTask kept = task.withAssigned(task.assigned().withoutCredentials());
      files.put(task.id() + SUFFIX, SummedJson.toBytes(new KeptTask(FORMAT, kept)));
    }
    write(tasks, files);
  }

  public void forget(TaskId task) {
    delete(tasks.resolve(task + SUFFIX + DAMAGED));
    delete(tasks.resolve(task + SUFFIX));
  }

  /** The highest fence; after a check of both files they say the same again. */
  public Optional<Fence> fence() {
    Optional<Fence> highest = fences.fence();
    boolean whole =
        Stream.of(AgentDirectory.FENCE, AgentDirectory.FENCE_COPY)
            .allMatch(name -> fences.fence(name).equals(highest));
    if (!whole) {
      try {
        putFence(highest);
      } catch (UncheckedIOException e) {
        LOG.log(
            Level.WARNING,
            "cannot save both copies of the last known leader term: {0}",
            e.getCause());
      }
    }
    return highest;
  }

  /** Keeps the highest fence, or forgets it. It is kept on a full disk, too. */
  public void putFence(Optional<Fence> fence) {
    for (String name : List.of(AgentDirectory.FENCE, AgentDirectory.FENCE_COPY)) {
      Path file = directory.resolve(name);
      if (fence.isEmpty()) {
        delete(file);
      } else {
        putFence(file, fence.get());
      }
    }
  }

  /** One after the other: whenever the machine dies, one of both is whole. */
  private void putFence(Path file, Fence fence) {
    byte[] json = SummedJson.toBytes(new KeptFence(FORMAT, fence));
    byte[] padded = Arrays.copyOf(json, FENCE_BYTES);
    Arrays.fill(padded, json.length, FENCE_BYTES, (byte) ' ');
    try {
      if (Files.exists(file) && Files.size(file) == FENCE_BYTES) {
        DurableFiles.overwrite(file, padded);
      } else {
        WholeFile.replaceDurably(directory, Map.of(String.valueOf(file.getFileName()), padded));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("writing " + file + ": " + reason(e), e);
    }
  }

  /** The managers last heard of; none after leaving. */
  public List<ManagerAddress> managers() {
    return read(directory.resolve(MANAGERS), KeptManagers.class)
        .map(KeptManagers::managers)
        .orElse(List.of());
  }

  /** Whether this node has refused the restore that began this epoch; any thread. */
  public boolean hasRefused(NodeId self, long epoch) {
    return RestoreFiles.refused(data, self).of(epoch).isPresent();
  }

  /** The restored manager that has called this node, until the node follows it; any thread. */
  public Optional<ManagerAddress> restoredManager(NodeId self, Optional<Fence> held) {
    return RestoreFiles.called(data, self, held).map(RestoredManager::manager);
  }

  public void putManagers(List<ManagerAddress> managers) {
    write(MANAGERS, new KeptManagers(FORMAT, List.copyOf(managers)));
  }

  /** Notes for the node's manager part that the swarm has removed this node. */
  public void putRemoval(NodeId self) {
    write(AgentDirectory.REMOVAL, new AgentDirectory.KeptRemoval(FORMAT, self));
  }

  /** Notes for the node's manager part that a manager has refused this node's key. */
  public void putUnlisted(NodeId self) {
    if (!fences.isUnlisted(self)) {
      byte[] id = self.value().getBytes(StandardCharsets.UTF_8);
      write(directory, Map.of(AgentDirectory.UNLISTED, id));
    }
  }

  public void forgetUnlisted(NodeId self) {
    if (fences.isUnlisted(self)) {
      delete(directory.resolve(AgentDirectory.UNLISTED));
    }
  }

  /** Keeps the role that the managers gave this node, for its manager part; or forgets it. */
  public void putRole(Optional<ToldRole> role) {
    if (role.isEmpty()) {
      delete(directory.resolve(ToldRole.NAME));
    } else {
      byte[] json = EngineJson.log().toJsonBytes(role.get());
      write(directory, Map.of(ToldRole.NAME, json));
    }
  }

  /** Notes for the next start where the managers probe this node. */
  public void putProbe(NodeId self, String address) {
    byte[] line = (self + " " + address + "\n").getBytes(StandardCharsets.UTF_8);
    write(directory, Map.of(AgentDirectory.PROBE, line));
  }

  public void forgetProbe() {
    delete(directory.resolve(AgentDirectory.PROBE));
  }

  /** The runtime that the tasks of this node were begun with; empty on a new node. */
  public Optional<String> runtime() {
    return read(directory.resolve(RUNTIME), KeptRuntime.class).map(KeptRuntime::runtime);
  }

  public void putRuntime(String runtime) {
    write(RUNTIME, new KeptRuntime(FORMAT, runtime));
  }

  private void write(String name, Object content) {
    write(directory, Map.of(name, SummedJson.toBytes(content)));
  }

  private static void write(Path directory, Map<String, byte[]> files) {
    if (files.isEmpty()) {
      return;
    }
    try {
      WholeFile.replaceDurably(directory, files);
    } catch (IOException e) {
      throw new UncheckedIOException("writing to " + directory + ": " + reason(e), e);
    }
  }

  private static void delete(Path file) {
    try {
      DurableFiles.delete(file);
    } catch (IOException e) {
      throw new UncheckedIOException("deleting " + file + ": " + reason(e), e);
    }
  }

  /** Without the name of a file: the same fault gives the same text for each task. */
  private static String reason(IOException e) {
    String said = e instanceof FileSystemException named ? named.getReason() : e.getMessage();
    return said == null ? e.getClass().getSimpleName() : said;
  }

  static <T> Optional<T> read(Path file, Class<T> type) {
    try {
      return Optional.of(SummedJson.fromBytes(Files.readAllBytes(file), type));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException | MalformedJsonException | IllegalArgumentException e) {
      setAside(file, e);
      return Optional.empty();
    }
  }

  private static void setAside(Path file, Exception why) {
    Path aside = file.resolveSibling(file.getFileName() + DAMAGED);
    String kept = "renamed to " + aside.getFileName();
    try {
      Files.move(file, aside, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      kept = "left in place";
    }
    LOG.log(
        Level.WARNING,
        "{0} cannot be used ({1}): {2}; the managers will resend its content",
        file,
        why instanceof IOException ? why.toString() : why.getMessage(),
        kept);
  }
}

package dev.waggle.agent.adapter.store;

import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.json.ChecksummedJson;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.AgentDirectory.KeptFence;
import dev.waggle.node.AgentDirectory.KeptManagers;
import dev.waggle.node.AssignedRole;
import dev.waggle.node.RestoreFiles;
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
 * Stores this node's tasks, managers and runtime in {@code <data>/agent/}, and its fence: the
 * highest Raft log position seen, below which assignments are ignored. Writes are durable when the
 * method returns. A file that is unreadable or fails its checksum is renamed and logged, because
 * the managers can resend its content. Reading never fails. Confined to one thread.
 */
public final class LocalTaskStore {
  /** The file format version. Version 1 had no checksums. */
  static final int FORMAT = 2;

  /** Fence files are padded to this size, so that they can be overwritten in place. */
  private static final int FENCE_BYTES = 256;

  private static final Logger LOG = System.getLogger(LocalTaskStore.class.getName());
  private static final String SUFFIX = ".json";
  private static final String DAMAGED = ".damaged";
  private static final String MANAGERS = AgentDirectory.MANAGERS;
  private static final String RUNTIME = "runtime.json";

  private final Path data;
  private final Path directory;
  private final Path tasks;
  private final AgentDirectory agentDirectory;

  record KeptTask(int format, LocalTask task) {}

  record KeptRuntime(int format, String runtime) {}

  /**
   * Creates the directory if needed. A failure is logged, and later writes then fail.
   *
   * @param data the node's data directory
   */
  public LocalTaskStore(Path data) {
    this.data = data;
    this.directory = data.resolve(AgentDirectory.NAME);
    this.tasks = directory.resolve(AgentDirectory.TASKS);
    this.agentDirectory = new AgentDirectory(data);
    try {
      Files.createDirectories(tasks);
      for (Path dir : List.of(directory, tasks)) {
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwx------"));
      }
    } catch (IOException e) {
      LOG.log(Level.ERROR, "cannot create {0}: {1}", tasks, e);
    }
  }

  /** Returns all stored tasks, sorted by id. */
  public List<LocalTask> tasks() {
    List<LocalTask> kept = new ArrayList<>();
    try (Stream<Path> files = Files.list(tasks)) {
      for (Path file : files.sorted().toList()) {
        if (WholeFile.isLeftover(file)) {
          DurableFiles.delete(file);
        } else if (file.toString().endsWith(SUFFIX)) {
          read(file, KeptTask.class)
              .map(KeptTask::task)
              .filter(task -> checkFileName(file, task))
              .ifPresent(kept::add);
        }
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.log(Level.ERROR, "cannot read {0}; the managers will resend the tasks: {1}", tasks, e);
    }
    return kept;
  }

  private static boolean checkFileName(Path file, LocalTask task) {
    boolean named = file.endsWith(task.id() + SUFFIX);
    if (!named) {
      quarantine(file, new IOException("it holds task " + task.id()));
    }
    return named;
  }

  /** Saves tasks without registry credentials, which the managers resend after a restart. */
  public void put(Collection<LocalTask> changed) {
    Map<String, byte[]> files = new TreeMap<>();
    for (LocalTask task : changed) {
      LocalTask kept = task.withAssigned(task.assigned().withoutCredentials());
      files.put(task.id() + SUFFIX, ChecksummedJson.toBytes(new KeptTask(FORMAT, kept)));
    }
    write(tasks, files);
  }

  public void forget(TaskId task) {
    delete(tasks.resolve(task + SUFFIX + DAMAGED));
    delete(tasks.resolve(task + SUFFIX));
  }

  /** Returns the highest fence, and repairs its two copies if they differ. */
  public Optional<Fence> fence() {
    Optional<Fence> highest = agentDirectory.fence();
    boolean copiesAgree =
        Stream.of(AgentDirectory.FENCE, AgentDirectory.FENCE_COPY)
            .allMatch(name -> agentDirectory.fence(name).equals(highest));
    if (!copiesAgree) {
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

  /** Saves the highest fence, or deletes it if empty. Updates work on a full disk, too. */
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

  /** The two copies are written one after the other, so a crash leaves at least one intact. */
  private void putFence(Path file, Fence fence) {
    byte[] json = ChecksummedJson.toBytes(new KeptFence(FORMAT, fence));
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

  /** Returns the last known managers; none after the node has left the swarm. */
  public List<ManagerAddress> managers() {
    return read(directory.resolve(MANAGERS), KeptManagers.class)
        .map(KeptManagers::managers)
        .orElse(List.of());
  }

  /** Whether this node refused to join the restored swarm with this epoch. Thread-safe. */
  public boolean hasRefused(NodeId self, long epoch) {
    return RestoreFiles.refused(data, self).of(epoch).isPresent();
  }

  /** The manager of a restored swarm that has asked this node to rejoin. Thread-safe. */
  public Optional<ManagerAddress> restoredManager(NodeId self, Optional<Fence> fence) {
    return RestoreFiles.pending(data, self, fence).map(RestoredManager::manager);
  }

  public void putManagers(List<ManagerAddress> managers) {
    write(MANAGERS, new KeptManagers(FORMAT, List.copyOf(managers)));
  }

  /** Records that the swarm has removed this node. The node's manager WAR reads it. */
  public void putRemoval(NodeId self) {
    write(AgentDirectory.REMOVAL, new AgentDirectory.KeptRemoval(FORMAT, self));
  }

  /** Records that a manager has refused this node's key. The node's manager WAR reads it. */
  public void putUnlisted(NodeId self) {
    if (!agentDirectory.isUnlisted(self)) {
      byte[] id = self.value().getBytes(StandardCharsets.UTF_8);
      write(directory, Map.of(AgentDirectory.UNLISTED, id));
    }
  }

  public void forgetUnlisted(NodeId self) {
    if (agentDirectory.isUnlisted(self)) {
      delete(directory.resolve(AgentDirectory.UNLISTED));
    }
  }

  /** Saves this node's assigned role for its manager WAR, or deletes it if empty. */
  public void putRole(Optional<AssignedRole> role) {
    if (role.isEmpty()) {
      delete(directory.resolve(AssignedRole.NAME));
    } else {
      byte[] json = EngineJson.log().toJsonBytes(role.get());
      write(directory, Map.of(AssignedRole.NAME, json));
    }
  }

  /** Saves, for the next start, the address at which managers check that this node is alive. */
  public void putProbe(NodeId self, String address) {
    byte[] line = (self + " " + address + "\n").getBytes(StandardCharsets.UTF_8);
    write(directory, Map.of(AgentDirectory.PROBE, line));
  }

  public void forgetProbe() {
    delete(directory.resolve(AgentDirectory.PROBE));
  }

  /** Returns the runtime with which this node's tasks were started; empty on a new node. */
  public Optional<String> runtime() {
    return read(directory.resolve(RUNTIME), KeptRuntime.class).map(KeptRuntime::runtime);
  }

  public void putRuntime(String runtime) {
    write(RUNTIME, new KeptRuntime(FORMAT, runtime));
  }

  private void write(String name, Object content) {
    write(directory, Map.of(name, ChecksummedJson.toBytes(content)));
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

  /** Omits the file name, so that the same fault gives the same text for every task. */
  private static String reason(IOException e) {
    String reason = e instanceof FileSystemException named ? named.getReason() : e.getMessage();
    return reason == null ? e.getClass().getSimpleName() : reason;
  }

  static <T> Optional<T> read(Path file, Class<T> type) {
    try {
      return Optional.of(ChecksummedJson.fromBytes(Files.readAllBytes(file), type));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException | MalformedJsonException | IllegalArgumentException e) {
      quarantine(file, e);
      return Optional.empty();
    }
  }

  private static void quarantine(Path file, Exception why) {
    Path renamed = file.resolveSibling(file.getFileName() + DAMAGED);
    String kept = "renamed to " + renamed.getFileName();
    try {
      Files.move(file, renamed, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException _) {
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

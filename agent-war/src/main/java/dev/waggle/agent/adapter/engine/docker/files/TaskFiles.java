package dev.waggle.agent.adapter.engine.docker.files;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.host.FileTrees;
import dev.waggle.agent.core.content.ContainerFile;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Manages the lifecycle of a task's {@link MemoryFiles}. The engine mounts a container's sources
 * again for {@code --volumes-from} and {@code docker cp}. So they exist as long as the container,
 * but hold the payloads only for its start. After that each file is renamed (the running container
 * keeps it mounted), and an empty file takes its place. Thread-safe; every call may be repeated.
 */
public final class TaskFiles {
  private static final Logger LOG = System.getLogger(TaskFiles.class.getName());

  /** The suffix of a renamed payload, which only the running container has mounted. */
  private static final String PAYLOAD_SUFFIX = ".held";

  /** A symlink that names the container run that got the payloads. Its creation is atomic. */
  private static final String RUN_LINK = "run";

  private static final String UNSTARTED = " unstarted";

  private final MemoryFiles memory;

  public TaskFiles(MemoryFiles memory) {
    this.memory = memory;
  }

  public synchronized List<Path> reserve(TaskRef task, int number) {
    return memory.reserve(task, number);
  }

  /** Writes the payloads. Call it just before the container starts. */
  public synchronized void write(
      TaskRef task, String container, List<ContainerFile> files, ContainerSecurity security) {
    if (files.isEmpty()) {
      return;
    }
    Optional<String> run = memory.directoryOf(task).flatMap(TaskFiles::runOf);
    if (run.filter(it -> it.startsWith(container + " ") && !it.endsWith(UNSTARTED)).isPresent()) {
      throw EngineFailure.unclear("container " + container + " was started meanwhile");
    }
    if (run.isPresent()) {
      memory.remove(task); // left over from a lost container or a refused start
    }
    try {
      memory.write(task, files, security);
    } catch (EngineFailure e) {
      discard(task, container, files.size());
      throw e;
    }
  }

  /**
   * Updates the files to match the state in the container's inspect response.
   *
   * @return an error if the container runs with empty files
   */
  public Optional<String> sync(TaskRef task, JsonNode inspection) {
    JsonNode state = inspection.path("State");
    if (!Set.of("running", "paused").contains(state.path("Status").asText(""))) {
      syncStopped(task, inspection, state.path("Status").asText(""));
      return Optional.empty();
    }
    String run = EngineAnswers.id(inspection) + " " + state.path("StartedAt").asText("");
    return hidePayloads(task, inspection, run, false).orElse(run).equals(run)
        ? Optional.empty()
        : Optional.of(
            "the container was restarted outside of the swarm, without its secrets and configs");
  }

  /** Like {@link #sync}, for a list entry. Also recreates the files that a reboot has erased. */
  public void syncListed(TaskRef task, JsonNode summary) {
    syncStopped(task, summary, summary.path("State").asText(""));
  }

  private void syncStopped(TaskRef task, JsonNode container, String state) {
    if (state.equals("exited") || state.equals("dead")) {
      hidePayloads(task, container, EngineAnswers.id(container) + " ended", true);
    } else if (state.equals("created")) {
      try {
        reserve(task, count(task, container));
      } catch (EngineFailure e) {
        logFailure(task, e);
      }
    }
  }

  /** Erases the payloads of a container that has not run and never will. */
  public void discard(TaskRef task, JsonNode container) {
    discard(task, EngineAnswers.id(container), count(task, container));
  }

  private void discard(TaskRef task, String container, int number) {
    hidePayloads(task, number, container + UNSTARTED, true);
  }

  public synchronized void remove(TaskRef task) {
    memory.remove(task);
  }

  public Set<TaskId> tasksOf(NodeId node) {
    return memory.tasksOf(node);
  }

  private Optional<String> hidePayloads(
      TaskRef task, JsonNode container, String run, boolean ended) {
    return hidePayloads(task, count(task, container), run, ended);
  }

  /** Empties the sources and returns the run that got the payloads earlier. Only logs failures. */
  private synchronized Optional<String> hidePayloads(
      TaskRef task, int number, String run, boolean ended) {
    if (number == 0) {
      return Optional.empty();
    }
    try {
      List<Path> sources = memory.reserve(task, number);
      Path directory = memory.directoryOf(task).orElseThrow();
      Optional<String> firstRun = runOf(directory);
      for (Path source : sources) {
        Path payload = Path.of(source + PAYLOAD_SUFFIX);
        // A directory stays while the container runs: docker cp needs the mount points in it.
        if (firstRun.isEmpty() && !Files.isDirectory(source)) {
          replaceWithEmpty(source, payload);
        }
        if (ended) {
          Files.deleteIfExists(payload);
          FileTrees.clear(source);
        }
      }
      if (firstRun.isEmpty()) {
        Files.createSymbolicLink(directory.resolve(RUN_LINK), Path.of(run));
      }
      return firstRun;
    } catch (IOException | EngineFailure e) {
      logFailure(task, e);
      return Optional.empty();
    }
  }

  /** Renames instead of deleting: a deleted file cannot be mounted over or passed to a sandbox. */
  private static void replaceWithEmpty(Path source, Path payload) throws IOException {
    if (!Files.exists(payload)) {
      Files.move(source, payload);
      Files.createFile(source);
    }
    Files.setPosixFilePermissions(source, PosixFilePermissions.fromString("r--r--r--"));
  }

  private static Optional<String> runOf(Path directory) {
    try {
      return Optional.of(Files.readSymbolicLink(directory.resolve(RUN_LINK)).toString());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private int count(TaskRef task, JsonNode container) {
    Optional<String> directory = memory.directoryOf(task).map(path -> path + "/");
    return (int)
        container
            .path("Mounts")
            .valueStream()
            .map(mount -> mount.path("Source").asText(""))
            .filter(source -> directory.filter(source::startsWith).isPresent())
            .count();
  }

  private static void logFailure(TaskRef task, Exception e) {
    LOG.log(
        Level.WARNING,
        "cannot update the files of the secrets and configs of task {0}: {1}",
        task.task(),
        e.toString());
  }
}

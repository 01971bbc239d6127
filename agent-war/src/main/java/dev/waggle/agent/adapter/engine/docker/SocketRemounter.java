package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.host.ContainerMounts;
import dev.waggle.agent.adapter.engine.host.Proc;
import dev.waggle.agent.os.Programs;
import dev.waggle.node.FileStamp;
import dev.waggle.node.SharedSocket;
import dev.waggle.node.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the node's API socket working in containers that mount the socket file directly. Each start
 * of the node creates a new file, while they keep the old one. This class mounts the new file in
 * its place, and reports the containers in which that fails.
 */
final class SocketRemounter implements AutoCloseable {
  private static final Logger LOG = System.getLogger(SocketRemounter.class.getName());
  private static final long POLL_MILLIS = 500;

  /** While no socket changes, containers are checked only once in this many polls. */
  private static final int POLLS_PER_CHECK = 60;

  /** More than one, because a remount also fails in a container that is just exiting. */
  private static final int TRIES = 3;

  private static final String CURRENT = "/api/sock";
  private static final String STALE = CURRENT + "//deleted";

  private final SharedSocket socket;
  private final EngineQueries queries;
  private final Proc proc;
  private final Thread thread = Threads.daemon("waggle-socket-keeper", this::run);

  /** Consecutive failed remounts, by container id. */
  private final Map<String, Integer> failures = new ConcurrentHashMap<>();

  private volatile boolean closed;

  SocketRemounter(SharedSocket socket, EngineQueries queries, Proc proc) {
    this.socket = socket;
    this.queries = queries;
    this.proc = proc;
  }

  void start() {
    thread.start();
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }

  /** Whether the container runs with a socket that will never answer again. */
  boolean lostSocket(String container) {
    return failures.getOrDefault(container, 0) >= TRIES;
  }

  private void run() {
    List<Optional<Instant>> checkedTimes = List.of();
    try {
      for (long polls = 0; !closed; polls++) {
        // A restarted engine replaces its socket, and that unmounts what was on top of it.
        List<Optional<Instant>> socketTimes =
            List.of(FileStamp.modified(socket.file()), FileStamp.modified(socket.engine()));
        if (!socketTimes.equals(checkedTimes) || polls % POLLS_PER_CHECK == 0) {
          checkedTimes = checkAll() ? socketTimes : List.of();
        }
        Thread.sleep(POLL_MILLIS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Checks all containers. Returns true if nothing needs a retry. */
  boolean checkAll() {
    if (FileStamp.modified(socket.file()).isEmpty()) {
      return true;
    }
    try {
      // Containers of release 0.2 mount only the file.
      List<String> mounts = List.of(SharedSocket.REMOUNT_DIR, socket.file().toString());
      List<String> running =
          queries.runningWithMounts(mounts).stream().map(EngineAnswers::id).toList();
      failures.keySet().retainAll(running);
      boolean allChecked = true;
      for (String id : running) {
        allChecked &= check(id);
      }
      return allChecked && failures.keySet().stream().allMatch(this::lostSocket);
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "cannot list the containers with the API socket: {0}", e.toString());
      return false;
    }
  }

  /** Returns false if the check itself failed. That does not count against the container. */
  private boolean check(String id) {
    try {
      Optional<JsonNode> inspection =
          queries.container(id).filter(it -> it.path("State").path("Pid").asLong() > 0);
      Optional<String> failure = inspection.filter(this::lacksSocket).flatMap(this::remount);
      if (failure.isEmpty()) {
        failures.remove(id);
      } else if (failures.merge(id, 1, Integer::sum) == TRIES) {
        LOG.log(
            Level.WARNING,
            "container {0} has lost the API socket, and the node cannot mount the new one: {1}. A"
                + " task is replaced; restart any other container",
            inspection.orElseThrow().path("Name").asText(id),
            failure.get());
      }
      return true;
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "cannot check the API socket of {0}: {1}", id, e.toString());
      return false;
    }
  }

  /** If the container's mounts are not visible, compares its start time with the socket's. */
  private boolean lacksSocket(JsonNode inspection) {
    ContainerMounts mounts = mountsOf(inspection);
    Instant started = Instant.parse(inspection.path("State").path("StartedAt").asText(""));
    boolean hidesEngineSocket =
        inspection
            .path("Mounts")
            .valueStream()
            .anyMatch(mount -> socket.nameIn(mount.path("Source").asText("")).isPresent());
    boolean predatesSocket =
        FileStamp.modified(socket.file()).filter(started::isBefore).isPresent()
            || hidesEngineSocket
                && FileStamp.modified(socket.engine()).filter(started::isBefore).isPresent();
    return !mounts.pointsOf(STALE).isEmpty()
        || predatesSocket
            && mounts.pointsOf(CURRENT).size() < targetsOf(socket.file(), inspection).size();
  }

  /** Mounts the current socket into the container. Returns the reason if that fails. */
  private Optional<String> remount(JsonNode inspection) {
    ContainerMounts mounts = mountsOf(inspection);
    if (!targetsOf(socket.directory(), inspection).contains(SharedSocket.REMOUNT_DIR)) {
      return Optional.of("an older version created the container");
    }
    if (!mounts.canBeChanged()) {
      return Optional.of("that needs root, the host's pid namespace, nsenter and mount");
    }
    // Unmount the old socket first, because the kernel mounts nothing on a deleted file.
    List<Programs.ExitResult> steps =
        new ArrayList<>(mounts.pointsOf(STALE).stream().map(mounts::unmount).toList());
    for (String target : targetsOf(socket.file(), inspection)) {
      steps.add(mounts.bind(SharedSocket.fileIn(SharedSocket.REMOUNT_DIR), target));
    }
    if (!lacksSocket(inspection)) {
      return Optional.empty();
    }
    return steps.stream()
        .filter(step -> !step.succeeded())
        .map(Programs.ExitResult::errorLine)
        .findFirst()
        .or(() -> Optional.of("the mount had no effect"));
  }

  private ContainerMounts mountsOf(JsonNode inspection) {
    return ContainerMounts.of(
        proc, inspection.path("State").path("Pid").asLong(), EngineAnswers.id(inspection));
  }

  private static List<String> targetsOf(Path source, JsonNode inspection) {
    return inspection
        .path("Mounts")
        .valueStream()
        .filter(mount -> SharedSocket.isSame(mount.path("Source").asText(""), source))
        .map(mount -> mount.path("Destination").asText(""))
        .toList();
  }
}

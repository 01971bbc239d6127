package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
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
final class SocketKeeper implements AutoCloseable {
  private static final Logger LOG = System.getLogger(SocketKeeper.class.getName());
  private static final long PAUSE_MILLIS = 500;

  /** While no socket changes, containers are checked only once in this many polls. */
  private static final int QUIET_PAUSES = 60;

  /** More than one, because a remount also fails in a container that is just exiting. */
  private static final int TRIES = 3;

  private static final String CURRENT = "/api/sock";
  private static final String STALE = CURRENT + "//deleted";

  private final SharedSocket socket;
  private final EngineQuestions questions;
  private final Proc proc;
  private final Thread thread = Threads.daemon("waggle-socket-keeper", this::keep);

  /** Consecutive failed remounts, by container id. */
  private final Map<String, Integer> failures = new ConcurrentHashMap<>();

  private volatile boolean closed;

  SocketKeeper(SharedSocket socket, EngineQuestions questions, Proc proc) {
    this.socket = socket;
    this.questions = questions;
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
  boolean hasLost(String container) {
    return failures.getOrDefault(container, 0) >= TRIES;
  }

  private void keep() {
    List<Optional<Instant>> settled = List.of();
    try {
      for (long pauses = 0; !closed; pauses++) {
        // A restarted engine replaces its socket, and that unmounts what was on top of it.
        List<Optional<Instant>> sockets =
            List.of(FileStamp.modified(socket.file()), FileStamp.modified(socket.engine()));
        if (!sockets.equals(settled) || pauses % QUIET_PAUSES == 0) {
          settled = round() ? sockets : List.of();
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Checks all containers. Returns true if nothing needs a retry. */
  boolean round() {
    if (FileStamp.modified(socket.file()).isEmpty()) {
      return true;
    }
    try {
      // SPARE is an extra mount of the socket's directory. Containers of release 0.2 lack it.
      List<String> mounts = List.of(SharedSocket.SPARE, socket.file().toString());
      List<String> running = questions.runningWith(mounts).stream().map(EngineAnswers::id).toList();
      failures.keySet().retainAll(running);
      boolean answered = true;
      for (String id : running) {
        answered &= check(id);
      }
      return answered && failures.keySet().stream().allMatch(this::hasLost);
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "cannot list the containers with the API socket: {0}", e.toString());
      return false;
    }
  }

  /** Returns false if the check itself failed. That does not count against the container. */
  private boolean check(String id) {
    try {
      Optional<JsonNode> shown =
          questions.container(id).filter(it -> it.path("State").path("Pid").asLong() > 0);
      Optional<String> failure = shown.filter(this::lacksSocket).flatMap(this::remount);
      if (failure.isEmpty()) {
        failures.remove(id);
      } else if (failures.merge(id, 1, Integer::sum) == TRIES) {
        LOG.log(
            Level.WARNING,
            "container {0} has lost the API socket, and the node cannot mount the new one: {1}. A"
                + " task is replaced; restart any other container",
            shown.orElseThrow().path("Name").asText(id),
            failure.get());
      }
      return true;
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "cannot check the API socket of {0}: {1}", id, e.toString());
      return false;
    }
  }

  /** If the container's mounts are not visible, compares its start time with the socket's. */
  private boolean lacksSocket(JsonNode shown) {
    ContainerMounts mounts = mountsOf(shown);
    Instant started = Instant.parse(shown.path("State").path("StartedAt").asText(""));
    boolean coversEngines =
        shown
            .path("Mounts")
            .valueStream()
            .anyMatch(mount -> socket.nameIn(mount.path("Source").asText("")).isPresent());
    boolean older =
        FileStamp.modified(socket.file()).filter(started::isBefore).isPresent()
            || coversEngines
                && FileStamp.modified(socket.engine()).filter(started::isBefore).isPresent();
    return !mounts.pointsOf(STALE).isEmpty()
        || older && mounts.pointsOf(CURRENT).size() < placesOf(socket.file(), shown).size();
  }

  /** Mounts the current socket into the container. Returns the reason if that fails. */
  private Optional<String> remount(JsonNode shown) {
    ContainerMounts mounts = mountsOf(shown);
    if (!placesOf(socket.directory(), shown).contains(SharedSocket.SPARE)) {
      return Optional.of("an older version created the container");
    }
    if (!mounts.canBeChanged()) {
      return Optional.of("that needs root, the host's pid namespace, nsenter and mount");
    }
    // Unmount the old socket first, because the kernel mounts nothing on a deleted file.
    List<Programs.Ended> steps =
        new ArrayList<>(mounts.pointsOf(STALE).stream().map(mounts::unmount).toList());
    for (String place : placesOf(socket.file(), shown)) {
      steps.add(mounts.bind(SharedSocket.fileIn(SharedSocket.SPARE), place));
    }
    if (!lacksSocket(shown)) {
      return Optional.empty();
    }
    return steps.stream()
        .filter(step -> !step.succeeded())
        .map(Programs.Ended::errorLine)
        .findFirst()
        .or(() -> Optional.of("the mount had no effect"));
  }

  private ContainerMounts mountsOf(JsonNode shown) {
    return ContainerMounts.of(
        proc, shown.path("State").path("Pid").asLong(), EngineAnswers.id(shown));
  }

  private static List<String> placesOf(Path source, JsonNode shown) {
    return shown
        .path("Mounts")
        .valueStream()
        .filter(mount -> SharedSocket.isSame(mount.path("Source").asText(""), source))
        .map(mount -> mount.path("Destination").asText(""))
        .toList();
  }
}

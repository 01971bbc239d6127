package dev.waggle.agent.adapter.engine.process;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.host.FileTrees;
import dev.waggle.agent.adapter.engine.host.ProcStat;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.node.WholeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The directory of one task that runs as a process: its settings, pids and exit code. Its
 * supervisor, a shell script, writes {@code started/} and {@code exit}, this class the rest.
 */
final class TaskDirectory {
  private static final String NODE = "node";
  private static final String BOOT = "boot";
  private static final String SIGNAL = "stop-signal";
  private static final String ENVIRONMENT = "env";
  private static final String PORTS = "ports";
  private static final Pattern PORT = Pattern.compile("([0-9]{1,5})/(tcp|udp|sctp)");
  private static final String EXIT = "exit";

  /** The time that a supervisor has between creating {@code started/} and recording its pid. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

  private final Path path;

  private TaskDirectory(Path path) {
    this.path = path;
  }

  static TaskDirectory of(Path tasks, TaskId task) {
    return new TaskDirectory(tasks.resolve(task.value()));
  }

  /** The task of a directory; empty if its name is not the one of a task. */
  static Optional<TaskId> taskOf(Path directory) {
    String name = directory.getFileName().toString();
    return Ids.isWellFormed(name) ? Optional.of(new TaskId(name)) : Optional.empty();
  }

  Path path() {
    return path;
  }

  Path outputFile(boolean stderr) {
    return path.resolve(stderr ? "stderr.log" : "stdout.log");
  }

  Path exitFile() {
    return path.resolve(EXIT);
  }

  /** Returns the node that owns the task; empty if the directory is incomplete. */
  Optional<NodeId> node() {
    return readChecked(NODE).filter(Ids::isWellFormed).map(NodeId::new);
  }

  /** Creates the directory. The node id is written last and marks it as complete. */
  void create(NodeId node, String stopSignal, String environment) {
    try {
      Files.createDirectories(path);
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
      writeTwice(SIGNAL, stopSignal);
      write(ENVIRONMENT, environment);
      writeTwice(NODE, node.value());
    } catch (IOException e) {
      throw EngineFailure.temporary("creating " + path + ": " + e.getMessage(), e);
    }
  }

  String stopSignal() {
    return readChecked(SIGNAL).orElse("TERM");
  }

  /** Records the boot id, because the stored pids are meaningless after a reboot. */
  void saveBootId(String bootId) {
    try {
      writeTwice(BOOT, bootId);
    } catch (IOException e) {
      throw EngineFailure.temporary("writing to " + path + ": " + e.getMessage(), e);
    }
  }

  /** Saves the host ports on which the task listens. */
  void savePorts(List<PortConfig> ports) {
    if (ports.isEmpty()) {
      return;
    }
    try {
      write(
          PORTS,
          ports.stream()
              .map(port -> port.targetPortOrZero() + "/" + port.protocolOrDefault().apiName())
              .collect(Collectors.joining(" ")));
    } catch (IOException e) {
      throw EngineFailure.temporary("writing to " + path + ": " + e.getMessage(), e);
    }
  }

  List<PortConfig> ports() {
    return PORT.matcher(read(path.resolve(PORTS)).orElse(""))
        .results()
        .map(port -> {
          Optional<Long> number = Optional.of(Long.valueOf(port.group(1)));
          return new PortConfig(
              Optional.empty(),
              Optional.of(port.group(2)),
              number,
              number,
              Optional.of(PublishMode.HOST.apiName()),
              Extra.NONE);
        })
        .toList();
  }

  boolean hasJoinedNetworks() {
    return Files.exists(path.resolve("started").resolve("resolv.conf"));
  }

  /** Returns the error of {@code attach.sh}, if the task could not join its networks. */
  Optional<String> networkError() {
    return read(path.resolve("started").resolve("error"))
        .map(error -> "joining its networks: " + error.lines().findFirst().orElse("interrupted"));
  }

  boolean isOfBoot(String bootId) {
    return readChecked(BOOT).filter(bootId::equals).isPresent();
  }

  boolean isStarted() {
    return Files.isDirectory(path.resolve("started"));
  }

  /** Whether the supervisor started so recently that it may not have recorded its pid yet. */
  boolean isJustStarted() {
    try {
      Instant started = Files.getLastModifiedTime(path.resolve("started")).toInstant();
      return Instant.now().isBefore(started.plus(START_TIMEOUT));
    } catch (IOException _) {
      return false;
    }
  }

  /** Returns the supervisor process, once it has recorded its pid. */
  Optional<ProcStat> supervisor() {
    return read(path.resolve("started").resolve("supervisor")).flatMap(ProcStat::parse);
  }

  /** Returns the error of a task whose supervisor is gone and left no exit code. */
  String whyLost() {
    return Files.exists(path.resolve("started").resolve("supervisor"))
        ? "its supervisor was killed"
        : "its supervisor could not start: check the free space of " + path.getParent();
  }

  /** The process of the task itself, once it has begun. */
  Optional<ProcStat> process() {
    return read(path.resolve("started").resolve("task")).flatMap(ProcStat::parse);
  }

  Optional<Integer> exitCode() {
    return read(exitFile()).flatMap(TaskDirectory::number);
  }

  void delete() {
    if (!Files.exists(path)) {
      return;
    }
    try {
      Files.deleteIfExists(path.resolve(NODE)); // first, so a half-deleted directory is no task
      FileTrees.delete(path);
    } catch (IOException e) {
      throw EngineFailure.temporary("deleting " + path + ": " + e.getMessage(), e);
    }
  }

  /**
   * Writes the value twice, each time with a checksum. One corrupt byte would otherwise make a
   * running task seem to belong to another node or an earlier boot.
   */
  private void writeTwice(String name, String value) throws IOException {
    write(name, withChecksum(value).repeat(2));
  }

  /** Returns a copy of the value whose checksum matches. Older versions wrote no checksum. */
  private Optional<String> readChecked(String name) {
    String text = read(path.resolve(name)).orElse("");
    return Stream.of(text.split("\\s"))
        .filter(value -> text.contains(withChecksum(value).strip()))
        .findFirst()
        .or(() -> Optional.of(text).filter(value -> value.matches("\\S+")));
  }

  private static String withChecksum(String value) {
    CRC32C sum = new CRC32C();
    sum.update(value.getBytes(StandardCharsets.ISO_8859_1));
    return "%s %08x\n".formatted(value, sum.getValue());
  }

  private void write(String name, String text) throws IOException {
    WholeFile.replace(path.resolve(name), text.getBytes(StandardCharsets.UTF_8), WholeFile.PRIVATE);
  }

  private static Optional<Integer> number(String text) {
    return text.matches("[0-9]{1,3}") ? Optional.of(Integer.valueOf(text)) : Optional.empty();
  }

  private static Optional<String> read(Path file) {
    try {
      return Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1).strip());
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw EngineFailure.temporary("reading " + file + ": " + e.getMessage(), e);
    }
  }
}

package dev.waggle.agent.adapter.engine.docker.network;

import dev.waggle.agent.core.network.HostsEntry;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.TaskId;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Maintains the lines in a task's {@code /etc/hosts} that override names the engine would get
 * wrong. A running task reads that file and may append to it. So a line is added at the end, and is
 * removed by overwriting its first byte with {@code #}. A task can also block each open for 45 s
 * with a file lease, so no file is opened under the monitor. Thread-safe.
 */
final class HostsOverrides {
  private static final Logger LOG = System.getLogger(HostsOverrides.class.getName());
  private static final String MARK = "\t# for the first lookups";

  /** The read limit, because a task can make its file as large as it likes. */
  private static final int MAX_BYTES = 1 << 20;

  private final Path directory;
  private final Executor threads;
  private volatile Map<TaskId, List<HostsEntry>> overrides = Map.of();

  /** The tasks whose files may differ from their overrides. */
  private final Set<TaskId> stale = new HashSet<>();

  /** The tasks whose files a thread is writing. */
  private final Set<TaskId> busy = new HashSet<>();

  private boolean scannedDirectory;

  /**
   * @param directory has a directory for each task with such a file
   * @param threads must not let one update wait for another
   */
  HostsOverrides(Path directory, Executor threads) {
    this.directory = directory;
    this.threads = threads;
  }

  boolean has(TaskId task) {
    return overrides.containsKey(task);
  }

  /** Writes the whole file of a task that is about to start. */
  void write(TaskId task, String text) throws IOException {
    acquire(task);
    try {
      Files.writeString(file(task), text);
      update(task);
    } finally {
      release(task, false);
    }
  }

  /** Updates the files in the background. A failed update is retried at the next call. */
  synchronized void setOverrides(Map<TaskId, List<HostsEntry>> desired) {
    if (!scannedDirectory) {
      // The previous agent process may have left overrides.
      Stream.ofNullable(directory.toFile().list())
          .flatMap(Stream::of)
          .filter(Ids::isWellFormed)
          .map(TaskId::new)
          .forEach(stale::add);
      scannedDirectory = true;
    }
    Stream.concat(overrides.keySet().stream(), desired.keySet().stream())
        .filter(task -> !Objects.equals(overrides.get(task), desired.get(task)))
        .forEach(stale::add);
    overrides = desired;
    List.copyOf(stale).forEach(this::startUpdate);
  }

  private synchronized void startUpdate(TaskId task) {
    if (!busy.contains(task) && stale.remove(task) && Files.isRegularFile(file(task))) {
      busy.add(task);
      threads.execute(() -> updateAndRelease(task));
    }
  }

  private synchronized void acquire(TaskId task) throws IOException {
    try {
      while (!busy.add(task)) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private synchronized void release(TaskId task, boolean failed) {
    busy.remove(task);
    notifyAll();
    if (failed) {
      stale.add(task);
    } else {
      startUpdate(task);
    }
  }

  private void updateAndRelease(TaskId task) {
    boolean failed = true;
    try {
      update(task);
      failed = false;
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "cannot update {0}; will retry: {1}", file(task), e.toString());
    } finally {
      release(task, failed);
    }
  }

  /** Comments out old lines before it appends new ones, because that works on a full disk. */
  private void update(TaskId task) throws IOException {
    try (FileChannel file =
        FileChannel.open(file(task), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      String text =
          new String(
              Channels.newInputStream(file).readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1);
      List<String> lines = List.of(text.split("\n"));
      List<String> desired = pinLines(task, lines);
      long offset = 0;
      for (String line : lines) {
        if (line.endsWith(MARK) && !line.startsWith("#") && !desired.contains(line)) {
          file.write(ByteBuffer.wrap(new byte[] {'#'}), offset);
        }
        offset += line.length() + 1;
      }
      for (String line : desired) {
        if (!lines.contains(line) && text.endsWith("\n") && text.length() < MAX_BYTES) {
          append(task, file, line);
        }
      }
    }
  }

  private void append(TaskId task, FileChannel file, String line) throws IOException {
    long size = file.size();
    try {
      Files.writeString(file(task), line + "\n", StandardOpenOption.APPEND);
    } catch (IOException e) {
      file.truncate(size); // a partial line lacks the MARK and would never be removed
      throw e;
    }
  }

  /**
   * The task's own host name and the hosts of its spec come before DNS, so they get no override.
   */
  private List<String> pinLines(TaskId task, List<String> lines) {
    Set<String> usedNames =
        lines.stream()
            .filter(line -> !line.endsWith(MARK))
            .flatMap(line -> Stream.of(line.toLowerCase(Locale.ROOT).split("\\s+")))
            .collect(Collectors.toSet());
    return overrides.getOrDefault(task, List.of()).stream()
        .filter(override -> !usedNames.contains(override.name()))
        .map(override -> override.ip() + "\t" + override.name() + MARK)
        .toList();
  }

  private Path file(TaskId task) {
    return directory.resolve(task.value()).resolve(TaskDns.HOSTS);
  }
}

package dev.waggle.agent.adapter.engine.docker;

import dev.waggle.agent.core.network.PinnedName;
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
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@link PinnedName}s in the tasks' {@code /etc/hosts}. A running task reads that file and may
 * append to it. So a line is added at the end, and is taken back by one byte that makes it a
 * comment. Thread-safe.
 */
final class HostsPins {
  private static final Logger LOG = System.getLogger(HostsPins.class.getName());
  private static final String MARK = "\t# for the first lookups";

  /** A task can make its file as large as it likes. */
  private static final int MAX_BYTES = 1 << 20;

  private final Path directory;
  private Map<TaskId, List<PinnedName>> pins = Map.of();

  /** False while any file may differ: the JVM before may have left pins. */
  private boolean written;

  /**
   * @param directory has a directory for each task with such a file
   */
  HostsPins(Path directory) {
    this.directory = directory;
  }

  synchronized boolean has(TaskId task) {
    return pins.containsKey(task);
  }

  /** Writes the whole file of a task that is about to start. */
  synchronized void write(TaskId task, String text) throws IOException {
    Files.writeString(file(task), text);
    update(task);
  }

  synchronized void keep(Map<TaskId, List<PinnedName>> wanted) {
    if (written && wanted.equals(pins)) {
      return;
    }
    Set<TaskId> tasks = new HashSet<>(pins.keySet());
    tasks.addAll(wanted.keySet());
    if (!written) {
      Stream.ofNullable(directory.toFile().list())
          .flatMap(Stream::of)
          .filter(name -> name.matches("[a-z0-9]{25}"))
          .map(TaskId::new)
          .forEach(tasks::add);
    }
    pins = wanted;
    written = true;
    for (TaskId task : tasks) {
      try {
        if (Files.isRegularFile(file(task))) {
          update(task);
        }
      } catch (IOException e) {
        written = false;
        LOG.log(Level.DEBUG, "cannot update {0}; will retry: {1}", file(task), e.toString());
      }
    }
  }

  private void update(TaskId task) throws IOException {
    try (FileChannel file =
        FileChannel.open(file(task), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      String text =
          new String(
              Channels.newInputStream(file).readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1);
      List<String> lines = List.of(text.split("\n"));
      List<String> wanted = wanted(task, lines);
      for (String line : wanted) {
        if (!lines.contains(line) && text.endsWith("\n") && text.length() < MAX_BYTES) {
          Files.writeString(file(task), line + "\n", StandardOpenOption.APPEND);
        }
      }
      long offset = 0;
      for (String line : lines) {
        if (line.endsWith(MARK) && !line.startsWith("#") && !wanted.contains(line)) {
          file.write(ByteBuffer.wrap(new byte[] {'#'}), offset);
        }
        offset += line.length() + 1;
      }
    }
  }

  /** The task's own host name and the hosts of its spec come before DNS, so they get no pin. */
  private List<String> wanted(TaskId task, List<String> lines) {
    Set<String> taken =
        lines.stream()
            .filter(line -> !line.endsWith(MARK))
            .flatMap(line -> Stream.of(line.toLowerCase(Locale.ROOT).split("\\s+")))
            .collect(Collectors.toSet());
    return pins.getOrDefault(task, List.of()).stream()
        .filter(pin -> !taken.contains(pin.name()))
        .map(pin -> pin.ip() + "\t" + pin.name() + MARK)
        .toList();
  }

  private Path file(TaskId task) {
    return directory.resolve(task.value()).resolve(TaskDns.HOSTS);
  }
}

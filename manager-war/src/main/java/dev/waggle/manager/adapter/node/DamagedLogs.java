package dev.waggle.manager.adapter.node;

import dev.waggle.manager.adapter.node.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Keeps the newest few damaged Raft logs, each with its key in a timestamped directory. */
final class DamagedLogs {
  private static final String PREFIX = DataDirectory.RAFT + ".damaged-";
  private static final String LOCK = "lock";
  private static final String NEXT_KEY = "." + DataDirectory.RAFT_KEY + ".next";
  private static final int MAX_KEPT = 3;
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Path dataDirectory;
  private final Disk disk;

  DamagedLogs(Path dataDirectory, Disk disk) {
    this.dataDirectory = dataDirectory;
    this.disk = disk;
  }

  /**
   * Moves the log aside and stores its key with it. The caller may then delete its own key.
   *
   * @return the new directory; empty if there was no log
   */
  Optional<Path> moveAside(Path log, Optional<byte[]> key, Instant now) throws IOException {
    if (hasNoLog(log)) {
      return Optional.empty();
    }
    Path logDir = dataDirectory.resolve(PREFIX + STAMP.format(now));
    disk.rename(log, logDir);
    disk.sync(dataDirectory);
    Disk.ensureDirectory(log);
    if (key.isPresent()) {
      putKey(nameOf(logDir), key.get());
    }
    List<Path> logDirs = logDirs();
    for (Path old : logDirs.subList(0, Math.max(0, logDirs.size() - MAX_KEPT))) {
      delete(old);
    }
    return Optional.of(logDir);
  }

  /** Whether the directory is empty, except for a lock file. */
  static boolean hasNoLog(Path log) throws IOException {
    try (Stream<Path> entries = Files.list(log)) {
      return entries.allMatch(entry -> String.valueOf(entry.getFileName()).equals(LOCK));
    }
  }

  static String nameOf(Path log) {
    return String.valueOf(log.getFileName());
  }

  static boolean isDamagedLogName(String name) {
    return name.startsWith(PREFIX);
  }

  List<String> names() throws IOException {
    return logDirs().stream().map(DamagedLogs::nameOf).toList();
  }

  /** The key beside the log of that name; empty if none can be read there. */
  Optional<byte[]> key(String name) {
    try {
      return Optional.of(
          Files.readAllBytes(dataDirectory.resolve(name).resolve(DataDirectory.RAFT_KEY)));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  void putKey(String name, byte[] key) throws IOException {
    Path logDir = dataDirectory.resolve(name);
    disk.create(logDir.resolve(NEXT_KEY), key);
    disk.rename(logDir.resolve(NEXT_KEY), logDir.resolve(DataDirectory.RAFT_KEY));
    disk.sync(logDir);
  }

  void deleteKeys() throws IOException {
    for (Path logDir : logDirs()) {
      for (String name : List.of(DataDirectory.RAFT_KEY, NEXT_KEY)) {
        if (Files.exists(logDir.resolve(name))) {
          disk.delete(logDir.resolve(name));
          disk.sync(logDir);
        }
      }
    }
  }

  void deleteAll() throws IOException {
    for (Path old : logDirs()) {
      delete(old);
    }
  }

  private void delete(Path old) throws IOException {
    disk.deleteContents(old);
    disk.delete(old);
  }

  /** Returns the kept logs, oldest first. */
  private List<Path> logDirs() throws IOException {
    try (Stream<Path> entries = Files.list(dataDirectory)) {
      return entries.filter(entry -> isDamagedLogName(nameOf(entry))).sorted().toList();
    }
  }
}

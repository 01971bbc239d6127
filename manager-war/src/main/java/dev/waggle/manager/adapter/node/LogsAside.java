package dev.waggle.manager.adapter.node;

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
final class LogsAside {
  private static final String PREFIX = NodeHome.RAFT + ".damaged-";
  private static final String LOCK = "lock";
  private static final String NEXT_KEY = "." + NodeHome.RAFT_KEY + ".next";
  private static final int MAX_KEPT = 3;
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Path home;
  private final Disk disk;

  LogsAside(Path home, Disk disk) {
    this.home = home;
    this.disk = disk;
  }

  /**
   * Moves the log aside and stores its key with it. The caller may then delete its own key.
   *
   * @return the new directory; empty if there was no log
   */
  Optional<Path> keep(Path log, Optional<byte[]> key, Instant now) throws IOException {
    if (holdsNothing(log)) {
      return Optional.empty();
    }
    Path kept = home.resolve(PREFIX + STAMP.format(now));
    disk.rename(log, kept);
    disk.sync(home);
    Disk.ensureDirectory(log);
    if (key.isPresent()) {
      putKey(nameOf(kept), key.get());
    }
    List<Path> all = all();
    for (Path old : all.subList(0, Math.max(0, all.size() - MAX_KEPT))) {
      delete(old);
    }
    return Optional.of(kept);
  }

  /** Whether the directory is empty, except for a lock file. */
  static boolean holdsNothing(Path log) throws IOException {
    try (Stream<Path> entries = Files.list(log)) {
      return entries.allMatch(entry -> String.valueOf(entry.getFileName()).equals(LOCK));
    }
  }

  static String nameOf(Path log) {
    return String.valueOf(log.getFileName());
  }

  static boolean isName(String name) {
    return name.startsWith(PREFIX);
  }

  List<String> names() throws IOException {
    return all().stream().map(LogsAside::nameOf).toList();
  }

  /** The key beside the log of that name; empty if none can be read there. */
  Optional<byte[]> key(String name) {
    try {
      return Optional.of(Files.readAllBytes(home.resolve(name).resolve(NodeHome.RAFT_KEY)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  void putKey(String name, byte[] key) throws IOException {
    Path kept = home.resolve(name);
    disk.create(kept.resolve(NEXT_KEY), key);
    disk.rename(kept.resolve(NEXT_KEY), kept.resolve(NodeHome.RAFT_KEY));
    disk.sync(kept);
  }

  void deleteKeys() throws IOException {
    for (Path kept : all()) {
      for (String name : List.of(NodeHome.RAFT_KEY, NEXT_KEY)) {
        if (Files.exists(kept.resolve(name))) {
          disk.delete(kept.resolve(name));
          disk.sync(kept);
        }
      }
    }
  }

  void deleteAll() throws IOException {
    for (Path old : all()) {
      delete(old);
    }
  }

  private void delete(Path old) throws IOException {
    disk.empty(old);
    disk.delete(old);
  }

  /** Returns the kept logs, oldest first. */
  private List<Path> all() throws IOException {
    try (Stream<Path> entries = Files.list(home)) {
      return entries.filter(entry -> isName(nameOf(entry))).sorted().toList();
    }
  }
}

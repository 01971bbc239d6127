package dev.waggle.manager.adapter.history;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The file of the history database. An unusable one is moved aside and a new one started. Confined
 * to the writer thread, except for {@link #exists}.
 */
final class HistoryFile {
  private static final Logger LOG = System.getLogger(HistoryFile.class.getName());
  private static final String NAME = "history";
  private static final String SUFFIX = ".mv.db";
  private static final String DAMAGED = ".damaged-";
  private static final String CLEANED_MARKER = "cleaned-2";
  private static final int MAX_DAMAGED = 3;
  private static final Duration SET_ASIDE_EVERY = Duration.ofHours(1);
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);

  /** A small cache and no tracing. H2 closes only when told to, not in a JVM shutdown hook. */
  private static final String OPTIONS =
      ";DB_CLOSE_ON_EXIT=FALSE;DB_CLOSE_DELAY=-1;CACHE_SIZE=2048;TRACE_LEVEL_FILE=0"
          + ";TRACE_LEVEL_SYSTEM_OUT=0";

  /**
   * H2's error codes for a damaged, incompatible or foreign file, for unexpected tables, and for
   * internal errors. A full disk and a closed database are not among them.
   */
  private static final Set<Integer> UNUSABLE =
      Set.of(90030, 90048, 90049, 28000, 42102, 42122, 50000);

  private final Path directory;
  private final String scheme;
  private final InstantSource clock;
  private Instant lastMovedAt = Instant.EPOCH;

  /**
   * @param scheme the prefix of an H2 file system, normally {@code file:}
   */
  HistoryFile(Path directory, String scheme, InstantSource clock) {
    this.directory = directory;
    this.scheme = scheme;
    this.clock = clock;
  }

  boolean exists() {
    return Files.exists(path());
  }

  /**
   * Opens the database; an unusable one is set aside first.
   *
   * @throws RuntimeException if no database can be opened now
   */
  HistoryDatabase open() {
    makeDirectory();
    try {
      return openClean();
    } catch (RuntimeException e) {
      if (!isUnusable(e) || !setAside(e)) {
        throw e;
      }
      return openClean();
    }
  }

  private HistoryStore.Embedded store() {
    return new HistoryStore.Embedded("jdbc:h2:" + scheme + directory.resolve(NAME) + OPTIONS);
  }

  /** Opens the database. Runs {@link RowCleaning} once on the rows of an earlier version. */
  private HistoryDatabase openClean() {
    Path mark = directory.resolve(CLEANED_MARKER);
    if (!Files.exists(mark)) {
      if (exists()) {
        clean();
      }
      try {
        Files.write(mark, new byte[0]);
      } catch (IOException e) {
        throw new UncheckedIOException("cannot create " + mark, e);
      }
    }
    return HistoryDatabase.open(store());
  }

  private void clean() {
    HistoryStore.Embedded store = store();
    try (HistoryDatabase database = HistoryDatabase.open(store)) {
      RowCleaning cleaning = new RowCleaning();
      while (cleaning.step(database)) {
        LOG.log(Level.DEBUG, "cleaning the error texts in the history");
      }
      store.compact();
    }
  }

  private void makeDirectory() {
    try {
      Files.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create " + directory, e);
    }
  }

  /**
   * Whether the file is at fault rather than its disk. This includes a truncated file, which
   * results from a disk that was full at its creation.
   */
  static boolean isUnusable(Throwable failure) {
    boolean unusable = false;
    for (Throwable t = failure; t != null; t = t.getCause()) {
      if (t instanceof EOFException) {
        return true;
      }
      if (t instanceof IOException) {
        return false;
      }
      unusable |= t instanceof SQLException sql && UNUSABLE.contains(sql.getErrorCode());
    }
    return unusable;
  }

  /**
   * Moves the closed file aside. Returns false if there is none, or if one was moved within the
   * last hour, which suggests that the file is not the cause.
   */
  boolean setAside(Throwable cause) {
    Instant now = clock.instant();
    if (!exists() || now.isBefore(lastMovedAt.plus(SET_ASIDE_EVERY))) {
      return false;
    }
    lastMovedAt = now;
    Path aside = directory.resolve(NAME + DAMAGED + STAMP.format(now) + SUFFIX);
    try {
      Files.move(path(), aside);
      deleteOldDamaged();
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "cannot move the damaged history file " + path() + ": " + HistoryTrouble.summary(e));
      return false;
    }
    LOG.log(
        Level.WARNING,
        "the history of this node is damaged ("
            + HistoryTrouble.summary(cause)
            + "); moved it to "
            + aside
            + " and started a new one");
    return true;
  }

  private void deleteOldDamaged() throws IOException {
    List<Path> aside;
    try (Stream<Path> files = Files.list(directory)) {
      aside =
          files.filter(file -> file.getFileName().toString().contains(DAMAGED)).sorted().toList();
    }
    for (Path old : aside.subList(0, Math.max(0, aside.size() - MAX_DAMAGED))) {
      Files.delete(old);
    }
  }

  private Path path() {
    return directory.resolve(NAME + SUFFIX);
  }
}

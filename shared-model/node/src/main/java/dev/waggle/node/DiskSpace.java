package dev.waggle.node;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a full disk (ENOSPC, also for inodes, and EDQUOT) from a failing one. Java has no
 * error numbers, only the C library's message in the language of the process.
 */
public final class DiskSpace {
  /** What stored images leave free for the Raft log: 2 GB, and what writers add between checks. */
  public static final long IMAGE_RESERVE_BYTES = 2_010_000_000;

  /** What a pull leaves free for the Raft log. Much less, because a task depends on the pull. */
  public static final long PULL_RESERVE_BYTES = 200_000_000;

  /** What frees a disk: of old releases, of BuildKit's cache, and of the legacy builder's. */
  public static final List<String> REMEDIES =
      List.of("waggle settings cleanup=on", "docker builder prune", "docker image prune");

  public static final String ADVICE =
      "free some space, for example with \"" + String.join("\", \"", REMEDIES) + "\"";

  private static final long LOW_BYTES = 1_000_000_000;
  private static final String NO_SPACE = "no space left on device";

  /** Fragments of EDQUOT's translations. Unlike ENOSPC, it cannot be provoked to get its text. */
  private static final List<String> QUOTA =
      List.of(
          "quot",
          "όριο χρήσης δίσκου",
          "cuota",
          "cota d",
          "kvot",
          "kvót",
          "kvóc",
          "kotası",
          "kiintiö",
          "квот",
          "配额",
          "配額",
          "使用量制限",
          "할당량",
          "limit dyskowy",
          "hạn ngạch");

  private static final Optional<String> LOCALIZED_NO_SPACE = localizedNoSpace();

  private DiskSpace() {}

  /** Whether this failure, or an I/O error among its causes, is for lack of space. */
  public static boolean isFull(Throwable failure) {
    Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Throwable e = failure; e != null && seen.add(e); e = e.getCause()) {
      if (e instanceof IOException io && meansFull(reason(io))) {
        return true;
      }
    }
    return false;
  }

  /** Whether an engine's error, which is always in English, is for lack of space. */
  public static boolean isFull(String engineError) {
    return engineError.contains(NO_SPACE);
  }

  /** The bytes that this user may still write there; empty if unknown. */
  public static OptionalLong free(Path path) {
    // Unlike a FileStore, this reads no table of mounts. It gives 0 for an error.
    return path.toFile().getTotalSpace() == 0
        ? OptionalLong.empty()
        : OptionalLong.of(path.toFile().getUsableSpace());
  }

  /** The usage as {@code df} shows it, without reserved blocks; 0 if unknown. */
  public static int percentUsed(Path path) {
    long used = path.toFile().getTotalSpace() - path.toFile().getFreeSpace();
    return used <= 0 ? 0 : (int) Math.ceil(100.0 * used / (used + path.toFile().getUsableSpace()));
  }

  /** The free space below which to warn: 1 GB, or a tenth of a small disk. */
  public static long lowMark(long diskBytes) {
    return Math.min(LOW_BYTES, diskBytes / 10);
  }

  /** Compares sizes, because subvolumes of one disk have different devices. */
  public static boolean mayShareDisk(Path engine, Path data) {
    long size = engine.toFile().getTotalSpace();
    return size == 0 || size == data.toFile().getTotalSpace();
  }

  public static boolean isLow(Path path) {
    long min = lowMark(path.toFile().getTotalSpace());
    return free(path).orElse(min) < min;
  }

  /** Returns the error's text without the file name, which could cause a false match. */
  private static @Nullable String reason(IOException e) {
    if (e instanceof FileSystemException fileError) {
      return fileError.getReason();
    }
    String message = e.getMessage();
    return message != null && message.startsWith("/") && message.endsWith(")")
        ? message.substring(Math.max(0, message.indexOf(" (")))
        : message;
  }

  private static boolean meansFull(@Nullable String reason) {
    if (reason == null) {
      return false;
    }
    String text = reason.toLowerCase(Locale.ROOT);
    return text.contains(NO_SPACE)
        || QUOTA.stream().anyMatch(text::contains)
        || LOCALIZED_NO_SPACE.filter(text::contains).isPresent();
  }

  /** Each write to /dev/full fails with ENOSPC, which shows that message in this language. */
  private static Optional<String> localizedNoSpace() {
    try (OutputStream full =
        Files.newOutputStream(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
      return failureOf(full);
    } catch (IOException _) {
      return Optional.empty(); // no such device
    }
  }

  private static Optional<String> failureOf(OutputStream full) {
    try {
      full.write(0);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.ofNullable(e.getMessage()).map(text -> text.toLowerCase(Locale.ROOT));
    }
  }
}

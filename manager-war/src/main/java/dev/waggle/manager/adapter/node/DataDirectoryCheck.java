package dev.waggle.manager.adapter.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.manager.adapter.node.disk.Disk;
import dev.waggle.node.MembershipFile;
import dev.waggle.node.NodeDirectory;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** The checks that a directory must pass to be a node's data directory. */
final class DataDirectoryCheck {
  /** The kernel's limit is 107 bytes. The gate, which binds the socket, enforces this lower one. */
  static final int MAX_SOCKET_PATH = 100;

  static final String FORMAT = "format";

  private static final String FORMAT_PREFIX = "waggle ";
  private static final int HIGHEST_FORMAT = MembershipFile.FORMAT;
  private static final int OLDEST_FORMAT = 1;

  /** Entries allowed in a new directory: left by the launcher, mkfs, or a killed first start. */
  private static final Set<String> ALLOWED_ENTRIES =
      Set.of("log", "tmp", "lost+found", DataDirectoryLock.NAME, "." + FORMAT + ".next");

  private DataDirectoryCheck() {}

  static void requireShortPath(Path socket) {
    int length = socket.toString().getBytes(UTF_8).length;
    if (length > MAX_SOCKET_PATH) {
      throw new DataDirectoryRefused(
          "the socket path "
              + socket
              + " is "
              + length
              + " bytes long, but the limit is "
              + MAX_SOCKET_PATH
              + ": choose a shorter data directory");
    }
  }

  /** Checks the directory, creates it if needed, and returns its real path. */
  static Path prepare(Path directory) throws IOException {
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new NotDirectoryException(directory.toString());
    }
    if (Files.isDirectory(directory)) {
      requireNoForeignFiles(directory);
    }
    Disk.ensureDirectory(directory);
    return directory.toRealPath();
  }

  private static void requireNoForeignFiles(Path directory) throws IOException {
    if (Files.exists(directory.resolve(FORMAT)) || hasMembershipFile(directory)) {
      return;
    }
    try (Stream<Path> entries = Files.list(directory)) {
      List<String> foreign =
          entries
              .map(entry -> Objects.toString(entry.getFileName()))
              .filter(name -> !ALLOWED_ENTRIES.contains(name))
              .sorted()
              .toList();
      if (!foreign.isEmpty()) {
        throw new DataDirectoryRefused(
            "data directory "
                + directory
                + " is not empty and does not belong to a Waggle node (it contains "
                + foreign.getFirst()
                + "): choose another one");
      }
    }
  }

  /**
   * Returns the directory's format from its format file or, if that is damaged, from its {@link
   * MembershipFile}. A new directory starts with format 1. In format 1 the membership file is
   * ignored: an older version may have run since it was written.
   */
  static int requireKnownFormat(Path path, Disk disk) throws IOException {
    Path file = path.resolve(FORMAT);
    if (hasMembershipFile(path) && !text(file).equals(FORMAT_PREFIX + OLDEST_FORMAT + "\n")) {
      return HIGHEST_FORMAT;
    }
    if (!Files.exists(file)) {
      write(path, disk, OLDEST_FORMAT);
      return OLDEST_FORMAT;
    }
    String text = Files.readString(file, ISO_8859_1).strip();
    if (!text.matches(FORMAT_PREFIX + "[0-9]{1,6}")) {
      throw new DataDirectoryRefused(
          "data directory "
              + path
              + " does not belong to a Waggle node (its file \"format\" has unexpected content):"
              + " choose another one");
    }
    int format = Integer.parseInt(text.substring(FORMAT_PREFIX.length()));
    if (format > HIGHEST_FORMAT) {
      throw new DataDirectoryRefused(
          "data directory "
              + path
              + " was written by a newer version (format "
              + format
              + "; this version reads up to "
              + HIGHEST_FORMAT
              + "): start that version");
    }
    return format;
  }

  /** Writes the newest format number, after which older versions refuse the directory. */
  static void ensureNewestFormat(Path path, Disk disk) throws IOException {
    Path file = path.resolve(FORMAT);
    if (!text(file).equals(FORMAT_PREFIX + HIGHEST_FORMAT + "\n")) {
      write(path, disk, HIGHEST_FORMAT);
    }
  }

  private static String text(Path file) throws IOException {
    return Files.exists(file) ? Files.readString(file, ISO_8859_1) : "";
  }

  private static void write(Path path, Disk disk, int format) throws IOException {
    Path next = path.resolve("." + FORMAT + ".next");
    disk.create(next, (FORMAT_PREFIX + format + "\n").getBytes(UTF_8));
    disk.rename(next, path.resolve(FORMAT));
    disk.sync(path);
  }

  private static boolean hasMembershipFile(Path path) {
    try {
      return MembershipFile.read(path.resolve(NodeDirectory.NAME))
          .filter(stored -> stored.format() == MembershipFile.FORMAT)
          .isPresent();
    } catch (IOException _) {
      return false;
    }
  }

  /** Returns a readable reason, also for exceptions whose message is only a path. */
  static String reason(IOException e) {
    if (e instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (e instanceof NotDirectoryException || e instanceof FileAlreadyExistsException) {
      return "not a directory";
    }
    if (e instanceof FileSystemException f && f.getReason() != null) {
      return f.getReason();
    }
    return Objects.toString(e.getMessage());
  }
}

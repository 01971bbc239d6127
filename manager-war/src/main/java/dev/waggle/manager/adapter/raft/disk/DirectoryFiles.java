package dev.waggle.manager.adapter.raft.disk;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.node.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * {@link LogFiles} in one directory, which it locks for this process while open. A write that finds
 * the disk full goes into the {@link DiskReserve}.
 */
public final class DirectoryFiles implements LogFiles {
  /** The suffix of files that only reserve disk space. */
  public static final String RESERVE = ".reserve";

  static final String PREVIOUS = ".prev";

  private static final String TEMPORARY = ".tmp";
  private static final System.Logger LOG = System.getLogger(DirectoryFiles.class.getName());
  private static final String STAGED = ".staged";

  private final Path dir;
  private final FileChannel lockFile;
  private final FileLock lock;
  private final Map<String, FileChannel> channels = new HashMap<>();
  private final DiskReserve reserve;

  /** The content length of each file that is padded with zeros. */
  private final Map<String, Long> contentLengths = new ConcurrentHashMap<>();

  private volatile boolean shortOfSpace;

  /** A unique suffix, because the log's previous owner may still be writing a snapshot. */
  private final String stagedSuffix = "." + UUID.randomUUID() + STAGED;

  private DirectoryFiles(Path dir, FileChannel lockFile, FileLock lock) {
    this.dir = dir;
    this.lockFile = lockFile;
    this.lock = lock;
    this.reserve = new DiskReserve(dir);
  }

  /** Creates the directory (0700) if needed and takes its lock. */
  public static DirectoryFiles open(Path dir) {
    try {
      createPrivate(dir);
      FileChannel file = FileWrites.openPrivate(dir.resolve("lock"), CREATE, WRITE);
      DirectoryFiles files = new DirectoryFiles(dir, file, lock(dir, file));
      deleteLeftovers(dir);
      try {
        files.reserve.deleteIfLinked();
      } catch (IOException e) {
        files.close();
        throw e;
      }
      return files;
    } catch (IOException e) {
      throw new RaftStartException(
          "cannot write the Raft log in " + dir + " (" + e + "): make it writable and start again",
          e);
    }
  }

  private static void createPrivate(Path dir) throws IOException {
    if (Files.isDirectory(dir)) {
      return;
    }
    Files.createDirectories(
        dir, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  private static FileLock lock(Path dir, FileChannel file) throws IOException {
    FileLock lock = null;
    try {
      lock = file.tryLock();
    } catch (OverlappingFileLockException _) {
      // Held by this process. Report it like a lock of another process.
    }
    if (lock == null) {
      file.close();
      throw new RaftStartException(
          "another process uses the Raft log in "
              + dir
              + ": stop it or use another data directory");
    }
    return lock;
  }

  /** Deletes incomplete files, best effort: they only waste space. */
  private static void deleteLeftovers(Path dir) {
    String names = "*{%s,%s,%s}".formatted(STAGED, TEMPORARY, DiskReserve.RETIRED);
    try (DirectoryStream<Path> left = Files.newDirectoryStream(dir, names)) {
      for (Path file : left) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot delete incomplete files in {0}: {1}", dir, e);
    }
  }

  @Override
  public Optional<byte[]> read(String name) throws IOException {
    try {
      return Optional.of(Files.readAllBytes(dir.resolve(name)));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
  }

  @Override
  public void force(String... names) throws IOException {
    for (String name : names) {
      if (Files.exists(dir.resolve(name))) {
        FileWrites.force(dir.resolve(name));
      }
    }
    FileWrites.force(dir);
    FileWrites.force(dir.resolve("..")); // the directory itself may be new
  }

  @Override
  public boolean resumeAt(String name, long end) {
    contentLengths.put(name, end);
    return true;
  }

  private long end(String name) {
    Long contentLength = contentLengths.get(name);
    return contentLength != null ? contentLength : DiskReserve.size(dir.resolve(name));
  }

  @Override
  public void append(String name, ByteBuffer bytes) throws IOException {
    FileChannel file = channel(name);
    Long contentLength = contentLengths.get(name);
    long end = contentLength != null ? contentLength : file.size();
    try {
      if (contentLength != null) {
        // Extend first, so that an entry that does not fit leaves the padding for smaller ones.
        FileWrites.extend(file, end + bytes.remaining());
      }
      appendAt(name, bytes, end);
    } catch (IOException e) {
      useReserve(name, end, bytes, e);
    }
  }

  private void appendAt(String name, ByteBuffer bytes, long end) throws IOException {
    FileChannel file = channel(name);
    try {
      int first =
          contentLengths.containsKey(name) ? Zeros.bytesToSyncFirst(end, bytes.remaining()) : 0;
      if (first > 0) {
        FileWrites.write(file, bytes.slice(bytes.position(), first), end);
        FileWrites.force(file, false);
      }
      FileWrites.write(file, bytes.duplicate().position(bytes.position() + first), end + first);
      FileWrites.force(file, false);
      contentLengths.replace(name, end + bytes.remaining());
    } catch (IOException e) {
      undo(file, end, e);
      throw e;
    }
  }

  /** Best effort: the next start drops a half-written record that is left behind (R20). */
  private static void undo(FileChannel file, long end, IOException cause) {
    try {
      file.truncate(end);
      FileWrites.force(file, true);
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  private void useReserve(String name, long keepBytes, ByteBuffer added, IOException failure)
      throws IOException {
    if (!FileWrites.lacksSpace(failure)) {
      throw failure;
    }
    shortOfSpace = true;
    closeChannel(name);
    if (!reserve.replace(name, keepBytes, added)) {
      throw failure;
    }
    contentLengths.put(name, keepBytes + added.remaining());
  }

  @Override
  public void replace(String name, ByteBuffer content) throws IOException {
    Path temp = dir.resolve(name + TEMPORARY);
    try {
      writeForced(temp, content);
    } catch (IOException e) {
      useReserve(name, 0, content, e);
      return;
    }
    rename(temp, name);
  }

  @Override
  public void stage(String name, ByteBuffer content) throws IOException {
    writeForced(dir.resolve(name + stagedSuffix), content);
  }

  @Override
  public void commitStaged(String name) throws IOException {
    rename(dir.resolve(name + stagedSuffix), name);
  }

  /** Leaves no file if it fails. */
  private static void writeForced(Path path, ByteBuffer content) throws IOException {
    try (FileChannel file = FileWrites.openPrivate(path, CREATE, WRITE, TRUNCATE_EXISTING)) {
      FileWrites.write(file, content, 0);
      FileWrites.force(file, true);
    } catch (IOException e) {
      try {
        Files.deleteIfExists(path);
      } catch (IOException left) {
        e.addSuppressed(left);
      }
      throw e;
    }
  }

  private void rename(Path temp, String name) throws IOException {
    closeChannel(name);
    if (contentLengths.containsKey(name)) {
      reserve.exchange(temp, name); // the old file is padded, so it is reused as reserve
      contentLengths.remove(name);
    } else {
      FileWrites.rename(temp, dir.resolve(name));
      FileWrites.force(dir);
    }
  }

  @Override
  public void keepPrevious(String name) throws IOException {
    if (Files.exists(dir.resolve(name))) {
      // A hard link, not a rename, so that the current file is never absent.
      FileWrites.link(dir.resolve(name + PREVIOUS), dir.resolve(name));
    }
  }

  @Override
  public void overwriteUnsynced(String name, ByteBuffer content) throws IOException {
    FileWrites.write(channel(name), content, 0);
  }

  @Override
  public void refillReserve() {
    try {
      shortOfSpace = !reserve.refill(end(LogLoader.ENTRIES));
    } catch (IOException e) {
      shortOfSpace = DiskSpace.isFull(e);
      LOG.log(System.Logger.Level.DEBUG, "cannot refill the reserve of the Raft log", e);
    }
  }

  @Override
  public boolean isShortOfSpace() {
    return shortOfSpace;
  }

  private FileChannel channel(String name) throws IOException {
    FileChannel file = channels.get(name);
    if (file == null) {
      file = FileWrites.openPrivate(dir.resolve(name), CREATE, WRITE);
      channels.put(name, file);
    }
    return file;
  }

  private void closeChannel(String name) throws IOException {
    FileChannel file = channels.remove(name);
    if (file != null) {
      file.close();
    }
  }

  @Override
  public void close() throws IOException {
    reserve.close();
    for (FileChannel file : channels.values()) {
      file.close();
    }
    channels.clear();
    lock.release();
    lockFile.close();
  }
}

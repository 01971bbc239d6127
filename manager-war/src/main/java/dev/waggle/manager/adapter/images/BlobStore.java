package dev.waggle.manager.adapter.images;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import dev.waggle.model.image.Blob;
import dev.waggle.model.image.ImageContent;
import dev.waggle.model.meta.Sha256;
import dev.waggle.node.DiskSpace;
import dev.waggle.node.WholeFile;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** A directory of layers, configs and manifests, each named by its SHA-256. Thread-safe. */
public final class BlobStore {
  private static final Logger LOG = System.getLogger(BlobStore.class.getName());
  static final int BUFFER_BYTES = 64 << 10;

  /** An fsync of the Raft log may have to wait for all dirty pages of its disk. */
  private static final long MAX_DIRTY_BYTES = 8 << 20;

  private static final String SPOOL = "spool-";
  private static final String PARTIAL = ".part";
  private static final Pattern DIGEST = Pattern.compile("sha256:[0-9a-f]{64}");

  private final Path directory;
  private final LongSupplier freeBytes;
  private final ReadWriteLock sweeping = new ReentrantReadWriteLock();

  /** The modification time of each file when this process last hashed and fsynced it. */
  private final Map<Path, FileTime> verified = new ConcurrentHashMap<>();

  /** The spool files in use. An upload writes them without the lock. */
  private final Set<Path> spooling = ConcurrentHashMap.newKeySet();

  private final Set<Blob> suspects = ConcurrentHashMap.newKeySet();
  private final AtomicLong hashedBytes = new AtomicLong();

  /** The first write creates the directory. */
  public BlobStore(Path directory) {
    this(directory, () -> DiskSpace.free(directory).orElse(Long.MAX_VALUE));
  }

  public BlobStore(Path directory, LongSupplier freeBytes) {
    this.directory = directory;
    this.freeBytes = freeBytes;
  }

  static boolean isDigest(String text) {
    return DIGEST.matcher(text).matches();
  }

  static String digest(MessageDigest hash) {
    return Blob.DIGEST_PREFIX + HexFormat.of().formatHex(hash.digest());
  }

  Path file(Blob blob) {
    if (!isDigest(blob.digest())) {
      throw new IllegalArgumentException("not a digest: " + blob.digest());
    }
    return directory.resolve(blob.digest().substring(Blob.DIGEST_PREFIX.length()));
  }

  /** Whether a file of the right size exists. Does not read it. */
  public boolean has(Blob blob) {
    File file = file(blob).toFile();
    return file.isFile() && file.length() == blob.size();
  }

  /**
   * Whether the file is intact and fsynced. Reads it only if it is new to this process or was
   * modified. Deletes a damaged file, but not a short one: an operator may be copying it in.
   */
  boolean verify(Blob blob) {
    if (!has(blob)) {
      return false;
    }
    Path file = file(blob);
    try {
      FileTime modified = Files.getLastModifiedTime(file);
      if (!modified.equals(verified.get(file))) {
        drain(open(blob, 0));
        fsync(file);
        verified.put(file, modified);
      }
      suspects.remove(blob);
      return true;
    } catch (IOException _) {
      return false; // a fetch replaces it
    }
  }

  private void drain(InputStream in) throws IOException {
    try (in) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count; (count = in.read(buffer)) > 0; ) {
        hashedBytes.addAndGet(count);
      }
    }
  }

  /** Grows while files are verified or written. */
  public long hashedBytes() {
    return hashedBytes.get();
  }

  /** The image's blobs that fail {@link #verify}. */
  public List<Blob> missing(ImageContent content) {
    return content.blobs().stream().filter(blob -> !verify(blob)).toList();
  }

  /** Like {@link #has}, but reads the file again after a read error. */
  public boolean isReadable(Blob blob) {
    return suspects.contains(blob) ? verify(blob) : has(blob);
  }

  void suspect(Blob blob) {
    verified.remove(file(blob));
    suspects.add(blob);
  }

  /**
   * A read from offset 0 checks the digest: it deletes a damaged file, and fails before its last
   * bytes.
   */
  public InputStream open(Blob blob, long offset) throws IOException {
    return new BlobInput(this, blob, offset);
  }

  void discard(Blob blob) throws IOException {
    LOG.log(Level.WARNING, "deleting the damaged image file " + file(blob));
    delete(file(blob));
  }

  /** Reads a blob from an offset to its end. */
  public interface Source {
    InputStream open(long offset) throws IOException;
  }

  /** Stores a blob, and resumes where an earlier call failed. One call at a time for each blob. */
  public void fetch(Blob blob, Source source) throws IOException {
    create();
    verified.remove(file(blob));
    Path partial = Path.of(file(blob) + PARTIAL);
    MessageDigest hash = Sha256.newDigest();
    long offset = partial.toFile().length();
    requireSpace(blob.size() - offset);
    try (InputStream rest =
        offset < blob.size() ? source.open(offset) : InputStream.nullInputStream()) {
      if (offset > 0) {
        drain(new DigestInputStream(Files.newInputStream(partial), hash));
      }
      append(partial, rest, hash);
    }
    if (!digest(hash).equals(blob.digest())) {
      delete(partial);
      throw new IOException(blob.digest() + " arrived damaged");
    }
    keep(partial, blob);
  }

  Path newSpoolFile() throws IOException {
    create();
    Path file = directory.resolve(SPOOL + UUID.randomUUID());
    spooling.add(file);
    return Files.createFile(
        file,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(WholeFile.PRIVATE)));
  }

  void deleteSpoolFile(Path file) throws IOException {
    spooling.remove(file);
    Files.deleteIfExists(file);
  }

  void append(Path file, InputStream in, MessageDigest hash) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long dirty = 0;
    try (FileOutputStream out = new FileOutputStream(file.toFile(), true)) {
      for (int count; (count = in.readNBytes(buffer, 0, buffer.length)) > 0; ) {
        requireSpace(count);
        out.write(buffer, 0, count);
        hash.update(buffer, 0, count);
        hashedBytes.addAndGet(count);
        dirty += count;
        if (dirty >= MAX_DIRTY_BYTES) {
          out.getChannel().force(false);
          dirty = 0;
        }
      }
    }
  }

  /** A write would have used up the space that is reserved for the Raft log. */
  public static final class NoRoomException extends IOException {
    private static final long serialVersionUID = 1;

    NoRoomException(String message) {
      super(message);
    }
  }

  public void requireSpace(long bytes) throws IOException {
    if (freeBytes.getAsLong() - bytes < DiskSpace.IMAGE_RESERVE_BYTES) {
      throw new NoRoomException(
          "less than 2 GB would stay free in "
              + directory
              + ": "
              + DiskSpace.ADVICE
              + " or \"waggle image rm\"");
    }
  }

  /** Gives a complete file its final name, which is durable after {@link #sync}. */
  void keep(Path temporary, Blob blob) throws IOException {
    Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString(WholeFile.PRIVATE));
    fsync(temporary);
    verified.put(file(blob), Files.getLastModifiedTime(temporary));
    Files.move(temporary, file(blob), ATOMIC_MOVE);
  }

  /** Makes the names of all files durable. Call it before claiming a copy. */
  public void sync() throws IOException {
    WholeFile.syncDirectory(directory);
    WholeFile.syncDirectory(directory.resolve(".."));
  }

  private static void fsync(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      channel.force(true);
    }
  }

  private void create() throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(
          directory,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
  }

  /** The shared lock that an add holds until the state lists its files. */
  public Lock addLock() {
    return sweeping.readLock();
  }

  /**
   * Deletes unlisted blobs, and the spool that a crash left. Files with other names stay. Does
   * nothing during an add, and then returns false.
   *
   * @param listed the digests to keep, or empty for all. It is read while no add runs
   */
  public boolean sweep(Supplier<Optional<Set<String>>> listed) throws IOException {
    if (!sweeping.writeLock().tryLock()) {
      return false;
    }
    try {
      Optional<Set<String>> keep = listed.get();
      for (String name : Objects.requireNonNullElse(directory.toFile().list(), new String[0])) {
        String hex = name.replace(PARTIAL, "");
        boolean isUnlisted =
            isDigest(Blob.DIGEST_PREFIX + hex)
                && keep.isPresent()
                && !keep.get().contains(Blob.DIGEST_PREFIX + hex);
        boolean isSuperseded =
            name.endsWith(PARTIAL) && verified.containsKey(directory.resolve(hex));
        boolean isLeftOver = name.startsWith(SPOOL) && !spooling.contains(directory.resolve(name));
        if (isUnlisted || isSuperseded || isLeftOver) {
          delete(directory.resolve(name));
        }
      }
      return true;
    } finally {
      sweeping.writeLock().unlock();
    }
  }

  private void delete(Path file) throws IOException {
    verified.remove(file);
    Files.deleteIfExists(file);
  }
}

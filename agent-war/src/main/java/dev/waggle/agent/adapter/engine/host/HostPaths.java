package dev.waggle.agent.adapter.engine.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.model.stack.FileDigests;
import dev.waggle.node.host.BootId;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.DataReport.HostPath;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The file system as one process sees it. Reads may hang, so use {@link DiskReads}. */
public final class HostPaths {
  private static final int MAX_LINKS = 40;
  private static final Path TOP = Path.of("/");
  private static final Pattern MOUNT = Pattern.compile("(?m)^(?:\\S+ ){4}(\\S+) .*? - (\\S+) ");

  /** Network file systems. Not all FUSE types count: mergerfs, for example, is local. */
  private static final Pattern NETWORK =
      Pattern.compile(
          "nfs4?|cifs|smb3|ceph|lustre|gfs2|ocfs2|gpfs|beegfs|afs"
              + "|fuse\\.(glusterfs|ceph(-fuse)?|sshfs|juicefs|seaweedfs|mfs|s3fs|gcsfuse|rclone)");

  private final Path root;
  private final Supplier<String> mountinfo;
  private final String bootId = BootId.read().orElseGet(HostFacts::hostname);

  /** The type of each mount point. */
  private final Map<String, String> mounts = new HashMap<>();

  HostPaths(Path root, Supplier<String> mountinfo) {
    this.root = root;
    this.mountinfo = mountinfo;
  }

  /** Returns this process's view. Use it for one query only: it caches the mount table. */
  public static HostPaths ofThisProcess() {
    return of(TOP, ProcessHandle.current().pid());
  }

  private static HostPaths of(Path root, long pid) {
    return new HostPaths(root, () -> Proc.HOST.read(pid, "mountinfo").orElse(""));
  }

  /**
   * Returns the file system view that contains the engine's data root, or empty if the node cannot
   * see it. A node in a container reaches it through {@code /proc/1/root}.
   */
  public static Optional<HostPaths> containing(Path dataRoot) {
    HostPaths ofInit = of(Proc.ROOT.resolve("1/root"), 1);
    HostPaths own = ofThisProcess();
    return (ofInit.isSameRoot(own) ? Stream.of(own) : Stream.of(ofInit, own))
        .filter(files -> Files.exists(files.underRoot(dataRoot), LinkOption.NOFOLLOW_LINKS))
        .findFirst();
  }

  private boolean isSameRoot(HostPaths other) {
    try {
      return Files.isSameFile(root, other.root);
    } catch (IOException _) {
      return false;
    }
  }

  /** Returns an id for a storage location here. The boot id distinguishes cloned machines. */
  public static String storageId(String location) {
    return UUID.nameUUIDFromBytes((BootId.read().orElse("") + " " + location).getBytes(UTF_8))
        .toString();
  }

  /** Examines a path. If it is missing or unreadable, the anchor is its nearest visible parent. */
  public HostPath inspect(String path) {
    Path anchor = TOP;
    Path real = TOP;
    Content content;
    try {
      for (Path name : Path.of(path)) {
        real = resolve(real, name, new AtomicInteger());
        anchor = anchor.resolve(name);
      }
      content = content(real);
    } catch (NoSuchFileException _) {
      content = Content.MISSING;
    } catch (IOException | InvalidPathException _) {
      content = Content.UNKNOWN;
    }
    try {
      return new HostPath(
          path, content, anchor.toString(), bootId + stat(real).fileKey(), isNetwork(real));
    } catch (IOException _) {
      return new HostPath(path, Content.UNKNOWN, "/", UUID.randomUUID().toString(), false);
    }
  }

  /** Digests files by their directories, until the deadline of {@link System#nanoTime}. */
  Map<String, Map<String, String>> digests(Map<String, List<String>> files, long end) {
    Map<String, Map<String, String>> all = new HashMap<>();
    files.forEach((directory, names) -> {
      Map<String, String> digests = all.computeIfAbsent(directory, _ -> new HashMap<>());
      try {
        // If this fails, a sandbox may be hiding what the engine sees: no file is "missing".
        Path real = resolveAll(TOP, directory, new AtomicInteger());
        for (int i = 0; i < names.size() && System.nanoTime() - end < 0; i++) {
          String name = names.get(i);
          digest(real, name).ifPresent(digest -> digests.put(name, digest));
        }
      } catch (IOException | InvalidPathException _) {
        all.remove(directory);
      }
    });
    return all;
  }

  /** Empty if the file is unreadable, or a link leads out of the directory. */
  private Optional<String> digest(Path directory, String name) {
    try {
      Path real = resolveAll(directory, name, new AtomicInteger());
      if (!real.startsWith(directory)) {
        return Optional.empty();
      }
      BasicFileAttributes file = stat(real);
      if (!file.isRegularFile() || file.size() > FileDigests.MAX_BYTES) {
        return Optional.of(FileDigests.NO_FILE);
      }
      try (InputStream in = Files.newInputStream(underRoot(real), LinkOption.NOFOLLOW_LINKS)) {
        return Optional.of(FileDigests.of(in));
      }
    } catch (NoSuchFileException _) {
      return Optional.of(FileDigests.NO_FILE);
    } catch (IOException | InvalidPathException _) {
      return Optional.empty();
    }
  }

  /** Resolves symlinks itself: the kernel would start absolute ones at this process's root. */
  private Path resolve(Path directory, Path name, AtomicInteger links) throws IOException {
    Path next = directory.resolve(name).normalize();
    if (!stat(next).isSymbolicLink()) {
      return next;
    }
    if (links.incrementAndGet() > MAX_LINKS) {
      throw new FileSystemLoopException(next.toString());
    }
    Path target = Files.readSymbolicLink(underRoot(next));
    return resolveAll(target.isAbsolute() ? TOP : directory, target.toString(), links);
  }

  private Path resolveAll(Path directory, String path, AtomicInteger links) throws IOException {
    Path real = directory;
    for (Path part : Path.of(path)) {
      real = resolve(real, part, links);
    }
    return real;
  }

  private Content content(Path real) throws IOException {
    BasicFileAttributes file = stat(real);
    if (file.isOther()) {
      return Content.SPECIAL;
    }
    if (file.isRegularFile()) {
      return file.size() == 0 ? Content.EMPTY : Content.FILLED;
    }
    try (Stream<Path> entries = Files.list(underRoot(real))) {
      return entries.allMatch(entry -> entry.endsWith("lost+found"))
          ? Content.EMPTY
          : Content.FILLED;
    } catch (IOException | UncheckedIOException _) {
      return Content.FILLED;
    }
  }

  /** Whether a path means the same file in this view and for this process. */
  public boolean isOfThisProcess() {
    return root.equals(TOP);
  }

  public synchronized Set<String> mountPoints() {
    if (mounts.isEmpty()) {
      readMounts();
    }
    return Set.copyOf(mounts.keySet());
  }

  private void readMounts() {
    MOUNT
        .matcher(mountinfo.get())
        .results()
        .forEach(line -> mounts.put(ContainerMounts.unescaped(line.group(1)), line.group(2)));
  }

  private synchronized boolean isNetwork(Path real) {
    for (Path point = real; point != null; point = point.getParent()) {
      // Accessing an automount point has just mounted it, so reread the table.
      if (mounts.isEmpty() || "autofs".equals(mounts.get(point.toString()))) {
        readMounts();
      }
      String type = mounts.get(point.toString());
      if (type != null) {
        return NETWORK.matcher(type).matches();
      }
    }
    return false;
  }

  private BasicFileAttributes stat(Path real) throws IOException {
    return Files.readAttributes(
        underRoot(real), BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
  }

  private Path underRoot(Path real) {
    return root.resolve("." + real);
  }
}

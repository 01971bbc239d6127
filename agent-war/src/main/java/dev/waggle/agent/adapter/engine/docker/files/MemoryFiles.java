package dev.waggle.agent.adapter.engine.docker.files;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.host.FileTrees;
import dev.waggle.agent.adapter.engine.host.OwnUser;
import dev.waggle.agent.core.content.ContainerFile;
import dev.waggle.agent.os.Programs;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Files with the bytes of secrets and configs, on a file system that is in memory only: {@code
 * <base>/<node>/<task>/<index>}. {@link TaskFiles} decides when they are filled. Nobody else can
 * read the directory.
 */
public final class MemoryFiles {
  private static final int OTHERS_READ = 0b100;
  private static final int ANY_EXECUTES = 0111;
  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
  private static final FileAttribute<Set<PosixFilePermission>> PRIVATE_DIR =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
  private static final FileAttribute<Set<PosixFilePermission>> PRIVATE_FILE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private final List<Path> parents;
  private final boolean mayChown;
  private final AtomicBoolean remounted = new AtomicBoolean();
  private volatile Optional<Path> cachedBase = Optional.empty();

  /**
   * Uses the first of these directories that is in memory and writable.
   *
   * @param mayChown whether this process may chown files, as root can
   */
  public MemoryFiles(List<Path> parents, boolean mayChown) {
    this.parents = List.copyOf(parents);
    this.mayChown = mayChown;
  }

  public static MemoryFiles ofHost() {
    boolean root = isUserNamedRoot();
    List<Path> parents = new ArrayList<>();
    if (root) {
      parents.add(Path.of("/run"));
    }
    Optional.ofNullable(System.getenv("XDG_RUNTIME_DIR"))
        .filter(dir -> !dir.isBlank() && !root)
        .map(Path::of)
        .ifPresent(parents::add);
    parents.add(Path.of("/dev/shm"));
    return new MemoryFiles(parents, OwnUser.isRoot());
  }

  /** Selects the base directory. It must go by name, as existing containers mount that path. */
  private static boolean isUserNamedRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  /** Where the files of a task are, or would be. */
  public Optional<Path> directoryOf(TaskRef task) {
    return findBase().map(base -> base.resolve(task.node().value()).resolve(task.task().value()));
  }

  /** Creates empty files as mount sources for the task's container, and returns their paths. */
  public List<Path> reserve(TaskRef task, int count) {
    if (count == 0) {
      return List.of();
    }
    Path node = createBase().resolve(task.node().value());
    Path directory = node.resolve(task.task().value());
    try {
      createDirectory(node);
      createDirectory(directory);
      List<Path> files = new ArrayList<>();
      for (int index = 0; index < count; index++) {
        files.add(touch(directory.resolve(Integer.toString(index))));
      }
      return files;
    } catch (IOException e) {
      throw failure(directory, e);
    }
  }

  void write(TaskRef task, List<ContainerFile> files, ContainerSecurity security) {
    List<Path> paths = reserve(task, files.size());
    for (ContainerFile file : files) {
      Path path = paths.get(file.index());
      try {
        FileTrees.delete(path);
        boolean isNoexec = false;
        if (file.directory().isPresent()) {
          for (Path written : FileTrees.write(path, file.directory().get())) {
            setOwner(written, file, security);
            isNoexec |= isNoexec(written);
          }
        } else {
          Files.write(Files.createFile(path, PRIVATE_FILE), file.bytes().bytes());
          setOwner(path, file, security);
          Files.setAttribute(path, "unix:mode", file.mode());
          isNoexec = isNoexec(path);
        }
        if (isNoexec && mayChown && !security.equals(ContainerSecurity.NONE)) {
          allowExecution();
        }
      } catch (IOException e) {
        throw failure(path, e);
      }
    }
  }

  /**
   * Remounts the base directory with {@code exec}, until the next boot. With SELinux or {@code
   * userns-remap}, containers would inherit {@code noexec} from the host's {@code /run}.
   */
  private void allowExecution() {
    if (remounted.compareAndSet(false, true) && Programs.find("mount").isPresent()) {
      String base = createBase().toString();
      Programs.run(List.of("mount", "--bind", base, base), "");
      Programs.run(List.of("mount", "-o", "remount,bind,exec", base), "");
      // Bind again: an engine in its own mount namespace sees new mounts, but not remounts.
      Programs.run(List.of("mount", "--bind", base, base), "");
    }
  }

  private static boolean isNoexec(Path path) throws IOException {
    return ((int) Files.getAttribute(path, "unix:mode") & ANY_EXECUTES) != 0
        && !Files.isExecutable(path);
  }

  private void setOwner(Path path, ContainerFile file, ContainerSecurity security)
      throws IOException {
    if (mayChown) {
      Files.setAttribute(path, "unix:uid", security.rootUid() + file.uid());
      Files.setAttribute(path, "unix:gid", security.rootGid() + file.gid());
    } else if (file.uid() != 0 || file.gid() != 0) {
      throw EngineFailure.fatal(
          "cannot set the uid or gid of a secret or config: the agent does not run as root. Leave"
              + " them out, or start the node as root");
    } else if (security.remapsUsers() && (file.mode() & OTHERS_READ) == 0) {
      throw EngineFailure.fatal(
          "the engine remaps users, so the task could not read a secret or config of mode %04o: use mode 0444, or run the node as root"
              .formatted(file.mode()));
    }
  }

  /** Deletes the files of a task; fine if there are none. */
  public void remove(TaskRef task) {
    nodeDirectory(task.node())
        .map(directory -> directory.resolve(task.task().value()))
        .filter(MemoryFiles::isOwnDirectory)
        .ifPresent(MemoryFiles::delete);
  }

  public Set<TaskId> tasksOf(NodeId node) {
    Set<TaskId> tasks = new TreeSet<>();
    Optional<Path> directory = nodeDirectory(node);
    if (directory.isEmpty()) {
      return tasks;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory.get())) {
      for (Path entry : entries) {
        String name = entry.getFileName().toString();
        if (Ids.isWellFormed(name)) {
          tasks.add(new TaskId(name));
        }
      }
    } catch (IOException e) {
      throw failure(directory.get(), e);
    }
    return tasks;
  }

  /** Returns the node's directory, if this user owns both it and its parent. */
  private Optional<Path> nodeDirectory(NodeId node) {
    return findBase()
        .filter(MemoryFiles::isOwnDirectory)
        .map(base -> base.resolve(node.value()))
        .filter(MemoryFiles::isOwnDirectory);
  }

  private Path createBase() {
    Path base =
        findBase()
            .orElseThrow(() ->
                EngineFailure.fatal(
                    "this node has no in-memory file system for secrets and configs: none of "
                        + parents
                        + " is a writable tmpfs"));
    try {
      createDirectory(base);
    } catch (IOException e) {
      throw failure(base, e);
    }
    return base;
  }

  private Optional<Path> findBase() {
    if (cachedBase.isEmpty()) {
      String name = isUserNamedRoot() ? "waggle" : "waggle-" + System.getProperty("user.name");
      cachedBase =
          parents.stream()
              .filter(MemoryFiles::isInMemory)
              .findFirst()
              .map(parent -> parent.resolve(name));
    }
    return cachedBase;
  }

  private static boolean isInMemory(Path directory) {
    try {
      return Files.isWritable(directory)
          && IN_MEMORY.contains(Files.getFileStore(directory).type());
    } catch (IOException _) {
      return false;
    }
  }

  /** Creates a private directory. In a world-writable parent another user may have been first. */
  private static void createDirectory(Path directory) throws IOException {
    try {
      Files.createDirectory(directory, PRIVATE_DIR);
    } catch (FileAlreadyExistsException e) {
      if (!isOwnDirectory(directory)) {
        throw EngineFailure.fatal(directory + " already exists and belongs to another user", e);
      }
      Files.setPosixFilePermissions(directory, PRIVATE_DIR.value());
    }
  }

  private static boolean isOwnDirectory(Path directory) {
    try {
      return Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
          && Files.getAttribute(directory, "unix:uid", LinkOption.NOFOLLOW_LINKS)
              .equals(OwnUser.uid());
    } catch (IOException _) {
      return false; // deleted meanwhile
    }
  }

  private static Path touch(Path file) throws IOException {
    return Files.exists(file) ? file : Files.createFile(file, PRIVATE_FILE);
  }

  private static void delete(Path directory) {
    try {
      FileTrees.delete(directory);
    } catch (NoSuchFileException _) {
      return; // already deleted
    } catch (IOException e) {
      throw EngineFailure.temporary("deleting " + directory + ": " + e.getMessage(), e);
    }
  }

  private static EngineFailure failure(Path path, IOException e) {
    return EngineFailure.temporary("creating " + path + ": " + e.getMessage(), e);
  }
}

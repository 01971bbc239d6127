package dev.waggle.cli.stack.checkout;

import dev.waggle.cli.command.Target;
import dev.waggle.cli.local.DockerIgnore;
import dev.waggle.compose.LoadedStack;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.DirectoryUse;
import dev.waggle.model.stack.DirectoryUse.Code;
import dev.waggle.model.stack.FileDigests;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.stack.WrittenBind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Digests the code, settings and pages at the sources of binds. It opens no file of data. */
public final class DigestReader {
  /** These shape the image or belong to one machine, and no task runs them. */
  private static final Pattern NO_CODE =
      Pattern.compile("\\.env(\\..*)?|\\.dockerignore|(.*\\.)?Dockerfile(\\..*)?");

  private static final int MAX_NAME = 255;

  private final Project project;
  private final LoadedStack loaded;

  /** Data, and the files that the deploy itself brings to the swarm. */
  private final Set<Path> skipped = new HashSet<>();

  private int entriesLeft = FileDigests.MAX_FILES;
  private long bytesLeft = FileDigests.MAX_BYTES;

  public DigestReader(Project project, LoadedStack loaded) {
    this.project = project;
    this.loaded = loaded;
  }

  /** Returns what the client has at the binds, with digests wherever a node's files must match. */
  public Map<String, ClientDirectory> readAll() {
    Map<String, ClientDirectory> found = DirectoryReader.readAll(project, loaded.binds());
    Map<String, List<WrittenBind>> compared = new TreeMap<>();
    found.forEach((path, directory) ->
        compared.put(
            path,
            loaded.binds().stream()
                .filter(bind -> bind.relative().equals(Optional.of(path)))
                .filter(bind -> bind.use().filter(use -> use.mustMatch(directory)).isPresent())
                .toList()));
    compared.values().removeIf(List::isEmpty);
    Stream.concat(
            project.usedSources().files().keySet().stream(),
            found.keySet().stream().filter(path -> !compared.containsKey(path)))
        .forEach(path -> skipped.add(Target.realPath(project.onDisk(path))));
    compared.forEach((path, binds) ->
        found.computeIfPresent(
            path, (_, directory) -> directory.withDigests(Optional.of(read(path, binds)))));
    return found;
  }

  /** Breadth first, so that a deep tree of dependencies is what the limits cut off. */
  private FileDigests read(String path, List<WrittenBind> binds) {
    Path root = Target.realPath(project.onDisk(path));
    DockerIgnore ignore = ignoreFile(binds);
    Set<String> hidden = new HashSet<>(mountPointsIn(binds.getFirst()));
    binds.forEach(bind -> hidden.retainAll(mountPointsIn(bind)));
    if (binds.getFirst().use().orElseThrow().role() == DirectoryUse.Role.DATA) {
      // Settings beside .:/app reach their tasks through their own mounts.
      loaded.binds().stream()
          .filter(bind -> bind.use().map(DirectoryUse::code).equals(Optional.of(Code.NONE)))
          .map(bind -> "/" + bind.relative().orElseThrow())
          .forEach(other -> hidden.add(ProjectPaths.relative("/" + path, other)));
    }
    Map<String, String> digests = new TreeMap<>();
    boolean complete = true;
    for (Deque<Path> todo = new ArrayDeque<>(List.of(root)); !todo.isEmpty(); ) {
      Path file = todo.remove();
      String name = root.relativize(file).toString();
      boolean isDirectory = Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS);
      if (!name.isEmpty()
          && (skipped.contains(file)
              || hidden.contains(name)
              || DirectoryReader.isNoContent(file)
              || NO_CODE.matcher(name).matches()
              || ignore.excludes(file, isDirectory))) {
        continue;
      }
      try {
        if (isDirectory) {
          complete &= addEntries(file, todo);
        } else if (name.length() > MAX_NAME || !root.resolve(name).equals(file)) {
          complete = false; // the request must stay small, and holds only UTF-8
        } else if (Files.isRegularFile(file) && file.toRealPath().startsWith(root)) {
          digest(file).ifPresent(digest -> digests.put(name, digest));
          complete &= digests.containsKey(name);
        }
      } catch (IOException | UncheckedIOException | InvalidPathException _) {
        complete = false;
      }
    }
    return new FileDigests(digests, complete);
  }

  /** Returns whether the limit has room for all. */
  private boolean addEntries(Path directory, Deque<Path> todo) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      List<Path> entries = files.limit(entriesLeft + 1L).sorted().toList();
      int count = Math.min(entries.size(), entriesLeft);
      todo.addAll(entries.subList(0, count));
      entriesLeft -= count;
      return count == entries.size();
    }
  }

  private Optional<String> digest(Path file) throws IOException {
    long size = Files.size(file);
    if (size > bytesLeft) {
      return Optional.empty();
    }
    bytesLeft -= size;
    try (InputStream in = Files.newInputStream(file)) {
      return Optional.of(FileDigests.of(in));
    }
  }

  /** Applies only if all mounts stand in for the image's code. Pages need not be in an image. */
  private DockerIgnore ignoreFile(List<WrittenBind> binds) {
    List<DirectoryUse> uses = binds.stream().flatMap(bind -> bind.use().stream()).toList();
    return uses.stream().allMatch(use -> use.code() != Code.NONE)
            && uses.getFirst().role() == DirectoryUse.Role.DATA
        ? DockerIgnore.read(Target.realPath(project.onDisk(uses.getFirst().context())))
        : DockerIgnore.NONE;
  }

  /** The paths in the bind that its service's other mounts hide, such as {@code node_modules}. */
  private List<String> mountPointsIn(WrittenBind bind) {
    return loaded.specs().services().stream()
        .filter(spec -> spec.nameOrEmpty().equals(bind.service()))
        .flatMap(spec -> spec.taskTemplateOrEmpty().containerOrEmpty().mountsOrEmpty().stream())
        .map(mount -> ProjectPaths.resolve("/", mount.target().orElse("")))
        .map(target -> ProjectPaths.relative(bind.target(), target))
        .toList();
  }
}

package dev.waggle.cli.stack.checkout;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Target;
import dev.waggle.model.meta.Words;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.DirectoryArchive;
import dev.waggle.model.stack.DirectoryArchive.Entry;
import dev.waggle.model.stack.DirectoryArchive.Kind;
import dev.waggle.model.stack.DirectoryUse;
import dev.waggle.model.stack.DirectoryUse.Code;
import dev.waggle.model.stack.DirectoryUse.Role;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.stack.WrittenBind;
import dev.waggle.node.host.BootId;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a directory that the project mounts. It follows no link, and opens no file of data. */
public final class DirectoryReader {
  private static final Pattern IGNORED =
      Pattern.compile("\\.git|\\.DS_Store|__pycache__|\\..*\\.swp");
  private static final Pattern PLACEHOLDER =
      Pattern.compile("\\.(gitkeep|keep|gitignore|placeholder|DS_Store)");
  private static final Pattern CODE =
      Pattern.compile(".*\\.(py|[jt]sx?|vue|go|rb|php|java|rs|cs|ex)");
  private static final int CODE_DEPTH = 4;

  private final Path project;
  private final Path root;
  private final Environment environment;
  private final DirectoryUse use;
  private final DirectoryArchive archive;
  private final List<String> privateFiles = new ArrayList<>();
  private int bytesLeft = DirectoryArchive.MAX_BYTES;

  private DirectoryReader(Project project, String path, DirectoryUse use) {
    this.project = project.onDisk(".");
    root = Target.realPath(project.onDisk(path));
    this.use = use;
    environment = project.environment;
    archive = new DirectoryArchive(path, new TreeMap<>());
  }

  /** Returns the sources of the binds that are directories or files, by their relative paths. */
  static Map<String, ClientDirectory> readAll(Project project, List<WrittenBind> binds) {
    Map<String, DirectoryUse> uses = new TreeMap<>();
    binds.forEach(bind ->
        bind.use()
            .ifPresent(use ->
                uses.merge(
                    bind.relative().orElseThrow(),
                    use,
                    BinaryOperator.maxBy(Comparator.comparing(DirectoryUse::code)))));
    Map<String, ClientDirectory> found = new TreeMap<>();
    uses.forEach((path, use) -> {
      if (path.indexOf(0) < 0 && Files.isDirectory(project.onDisk(path))) {
        found.put(path, new DirectoryReader(project, path, use).read(project.isOutside(path)));
      } else if (path.indexOf(0) < 0 && Files.isRegularFile(project.onDisk(path))) {
        found.put(path, describeFile(project.onDisk(path), project.isOutside(path)));
      }
    });
    // The smallest first, so that pictures do not crowd out settings.
    ToIntFunction<String> size =
        path -> Objects.requireNonNull(found.get(path)).archive().map(Payload::size).orElse(0);
    long total = 0;
    for (String path : found.keySet().stream().sorted(Comparator.comparingInt(size)).toList()) {
      total += size.applyAsInt(path);
      if (total > DirectoryArchive.MAX_PACKED_BYTES) {
        String problem =
            "takes %s compressed, and all directories of a stack may take %s"
                .formatted(
                    Words.bytes(size.applyAsInt(path)),
                    Words.bytes(DirectoryArchive.MAX_PACKED_BYTES));
        found.computeIfPresent(
            path, (_, large) -> large.withArchive(Optional.empty()).withProblem(problem));
      }
    }
    return found;
  }

  /** Returns the private ones of the mounted files that become configs. */
  public static Map<String, ClientDirectory> privateFiles(
      Project project, Collection<String> mounted) {
    Map<String, ClientDirectory> found = new TreeMap<>();
    for (String path : mounted) {
      Path file = project.onDisk(path);
      try {
        if (Files.exists(file) && isPrivate(file, project.directory())) {
          found.put(path, describeFile(file, false).withPrivateFiles(List.of(".")));
        }
      } catch (IOException e) {
        throw Failure.of("cannot read " + file, e);
      }
    }
    return found;
  }

  private static ClientDirectory describeFile(Path file, boolean isOutside) {
    ClientDirectory found = ClientDirectory.ofFile(file.toFile().length());
    return isOutside
        ? found.withProblem("is outside the project")
        : Files.isReadable(file) ? found : found.withProblem("cannot be read");
  }

  private ClientDirectory read(boolean isOutside) {
    ClientDirectory found = ClientDirectory.UNREAD;
    try {
      found =
          found
              .withIdentity(BootId.read().orElse("") + attributes(root).fileKey())
              .withCodeFile(codeFile(root, CODE_DEPTH));
      found = found.withEmpty(list(root).stream().allMatch(file -> matches(PLACEHOLDER, file)));
      require(!isOutside, "is outside the project");
      if (use.role() == Role.DATA) {
        return found;
      }
      if (isPrivate(root, project)) {
        privateFiles.add(".");
      }
      addAll(root);
      return found.withArchive(Optional.of(archive.pack())).withPrivateFiles(privateFiles);
    } catch (FileSystemException e) {
      return found.withProblem(use.role() == Role.DATA ? "" : "cannot be read at " + e.getFile());
    } catch (IOException | UncheckedIOException e) {
      return found.withProblem(String.valueOf(e.getMessage()));
    }
  }

  private void addAll(Path directory) throws IOException {
    List<Path> files = list(directory);
    for (Path file : files) {
      String name = root.relativize(file).toString();
      require(
          Math.max(files.size(), archive.entries().size() + 1) <= DirectoryArchive.MAX_ENTRIES,
          "has more than " + DirectoryArchive.MAX_ENTRIES + " files");
      boolean isVariables = archive.path().equals(".") && name.matches("\\.env(\\..*)?");
      if (matches(IGNORED, file) || isVariables) {
        continue;
      }
      if (use.covered().contains(name)) {
        // Only corrects the agent's guess, so that nothing restarts once the engine has created it.
        boolean isFile = !Files.isDirectory(file);
        if (isFile != DirectoryArchive.isNamedLikeFile("/" + name)) {
          archive.entries().put(name, Entry.empty(isFile ? Kind.FILE : Kind.DIRECTORY));
        }
        continue;
      }
      require(
          archive.canAdd(name) && root.resolve(name).equals(file),
          "has a name that is too long or not UTF-8: " + name);
      String path = ProjectPaths.resolve(archive.path(), name);
      Path source =
          environment.file(path).equals(path) || Files.isDirectory(file)
              ? file
              : project.resolve(environment.file(path));
      if (!source.equals(file) && !Files.exists(source)) {
        continue; // production's env file or secret, and the environment has none
      }
      Entry entry = entry(source, name);
      bytesLeft -= entry.bytes().size();
      require(bytesLeft >= 0, "has more than " + Words.bytes(DirectoryArchive.MAX_BYTES));
      archive.entries().put(name, entry);
      if (entry.kind() == Kind.DIRECTORY) {
        addAll(file);
      }
    }
  }

  private Entry entry(Path file, String name) throws IOException {
    PosixFileAttributes attributes = attributes(file);
    require(!attributes.isOther(), "has the socket, pipe or device " + name);
    if (!attributes.isSymbolicLink() && isPrivate(file, project)) {
      privateFiles.add(name);
    }
    if (attributes.isDirectory()) {
      return Entry.empty(Kind.DIRECTORY);
    }
    if (attributes.isSymbolicLink()) {
      return new Entry(
          Kind.LINK,
          Payload.owning(Files.readSymbolicLink(file).toString().getBytes(StandardCharsets.UTF_8)));
    }
    try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      Entry entry =
          new Entry(
              attributes.permissions().contains(PosixFilePermission.OWNER_EXECUTE)
                  ? Kind.EXECUTABLE
                  : Kind.FILE,
              Payload.owning(in.readNBytes(bytesLeft + 1)));
      // No problem of its own: the manager says that it may be data.
      require(
          use.role() != Role.SETTINGS || (entry.text().indexOf(0) < 0 && !name.endsWith(".log")),
          "");
      return entry;
    }
  }

  /** The project's directory shows what the umask alone takes away. */
  private static boolean isPrivate(Path file, Path project) throws IOException {
    return readers(Files.getPosixFilePermissions(file))
        < readers(Files.getPosixFilePermissions(project));
  }

  /** Ranks who may read: only the owner, the group too, or all. */
  private static int readers(Set<PosixFilePermission> mode) {
    return mode.contains(PosixFilePermission.OTHERS_READ)
        ? 2
        : mode.contains(PosixFilePermission.GROUP_READ) ? 1 : 0;
  }

  /** Finds a file of a build's code. Any file shows a whole context. */
  private Optional<String> codeFile(Path directory, int depth) throws IOException {
    if (use.code() == Code.NONE || depth == 0 || !Files.isReadable(directory)) {
      return Optional.empty();
    }
    List<Path> files =
        list(directory).stream()
            .filter(file -> !file.getFileName().toString().startsWith("."))
            .toList();
    Optional<String> found =
        files.stream()
            .filter(file ->
                (use.code() == Code.CONTEXT || matches(CODE, file))
                    && Files.isRegularFile(file)
                    && file.toFile().length() > 0)
            .findFirst()
            .map(file -> root.relativize(file).toString());
    for (Path file : files) {
      if (found.isEmpty() && Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
        found = codeFile(file, depth - 1);
      }
    }
    return found;
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.limit(DirectoryArchive.MAX_ENTRIES + 1L).sorted().toList();
    }
  }

  private static PosixFileAttributes attributes(Path file) throws IOException {
    return Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
  }

  static boolean isNoContent(Path file) {
    return matches(IGNORED, file) || matches(PLACEHOLDER, file);
  }

  private static boolean matches(Pattern name, Path file) {
    return name.matcher(file.getFileName().toString()).matches();
  }

  private static void require(boolean holds, String problem) throws IOException {
    if (!holds) {
      throw new IOException(problem);
    }
  }
}

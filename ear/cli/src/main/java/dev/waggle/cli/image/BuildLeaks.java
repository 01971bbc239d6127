package dev.waggle.cli.image;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.waggle.cli.command.Caller;
import dev.waggle.cli.command.DockerCli;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Target;
import dev.waggle.cli.image.Dockerfile.Copy;
import dev.waggle.cli.local.DockerIgnore;
import dev.waggle.cli.local.Git;
import dev.waggle.model.meta.ShellWord;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.validation.ImageReference;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses a build that would put a secret's file, or an env file that git does not track, into an
 * image. It leaves no file out by itself, because the build may read it.
 *
 * @param secrets the files that the project names as such, in any profile
 * @param envFiles likewise
 */
public record BuildLeaks(Caller caller, Set<Path> secrets, Set<Path> envFiles) {
  private static final Pattern ENV_FILE =
      Pattern.compile(
          "\\.env\\..+|.*\\.env(\\.[\\w-]+(?<!\\.(?:[cm]?[jt]sx?|py|rb|php|go|md|json)))?");
  private static final Pattern PUBLIC =
      Pattern.compile(".*\\.(example|sample|template|dist|pub)(\\.env)?");

  /** The env files of dependencies are not the user's. */
  private static final Pattern FOREIGN =
      Pattern.compile("\\.git|node_modules|site-packages|vendor");

  void check(String service, BuildArguments build) {
    List<Copy> copies = build.copies();
    Map<String, String> contexts = new TreeMap<>(build.contexts);
    contexts.put("", build.context);
    contexts.forEach((name, context) -> {
      List<Copy> own = copies.stream().filter(copy -> isOf(copy, name)).toList();
      if (BuildArguments.isLocal(context) && !own.isEmpty()) {
        Path root = Target.realPath(Path.of(context));
        Path ignoreFile =
            build
                .dockerfile
                .map(file -> Path.of(file + ".dockerignore"))
                .filter(file -> name.isEmpty() && Files.exists(file) && hasBuildKit())
                .orElse(root.resolve(".dockerignore"));
        check(service, own, DockerIgnore.read(root, ignoreFile), ignoreFile);
      }
    });
  }

  private static boolean isOf(Copy copy, String context) {
    return copy.from().isEmpty() || context.isEmpty()
        ? copy.from().equals(context)
        : ImageReference.key(copy.from()).equals(ImageReference.key(context))
            || DockerIgnore.matches(copy.from(), context);
  }

  private void check(String service, List<Copy> copies, DockerIgnore ignore, Path ignoreFile) {
    Path root = ignore.context();
    Set<Path> found = new TreeSet<>();
    Stream.concat(secrets.stream(), envFiles.stream()).forEach(found::add);
    findByName(root, ignore, found);
    Set<Path> always = secrets.stream().map(Target::realPath).collect(Collectors.toSet());
    List<String> leaks =
        found.stream()
            .map(Target::realPath)
            .distinct()
            .filter(file ->
                file.startsWith(root) && Files.isRegularFile(file) && file.toFile().length() > 0)
            .filter(file -> !ignore.excludes(file, false) && !ignore.includesByName(file))
            .filter(file -> copies.stream().anyMatch(copy -> takes(copy, root, file)))
            .filter(file -> always.contains(file) || !isTracked(file))
            .map(file -> DockerIgnore.line(root.relativize(file)))
            .toList();
    if (!leaks.isEmpty()) {
      String lines = leaks.stream().map(ShellWord::quoted).collect(Collectors.joining(" "));
      Path here = Target.realPath(caller.directory());
      String shown =
          (ignoreFile.startsWith(here) ? here.relativize(ignoreFile) : ignoreFile).toString();
      throw new Failure(
          "the build of %s would put private files into its image. If it needs one, add a line such as !%s to %s. To leave them out, run: printf '%%s\\n' '' %s >>%s"
              .formatted(service, leaks.getFirst(), shown, lines, ShellWord.quoted(shown)));
    }
  }

  /** Asks in the file's own directory, which may be that of a submodule. */
  private boolean isTracked(Path file) {
    return !new Git(caller, file.resolveSibling("."))
        .tracked(List.of(file.getFileName().toString()))
        .isEmpty();
  }

  /** Also finds the files of other environments, such as {@code backup.env.staging}. */
  private void findByName(Path directory, DockerIgnore ignore, Set<Path> found) {
    for (String name : Objects.requireNonNullElse(directory.toFile().list(), new String[0])) {
      Path file;
      try {
        file = directory.resolve(name);
      } catch (InvalidPathException _) {
        continue; // not in this locale's encoding
      }
      if (Files.isDirectory(file, NOFOLLOW_LINKS)) {
        if (!FOREIGN.matcher(name).matches() && !ignore.excludes(file, true)) {
          findByName(file, ignore, found);
        }
      } else if (!PUBLIC.matcher(name).matches()
          && (ENV_FILE.matcher(name).matches() || isVariant(file))) {
        found.add(file);
      }
    }
  }

  private boolean isVariant(Path file) {
    String name = file.getFileName().toString();
    Path plain = file.resolveSibling(name.substring(0, Math.max(0, name.lastIndexOf('.'))));
    return secrets.contains(plain) || envFiles.contains(plain);
  }

  private static boolean takes(Copy copy, Path root, Path file) {
    String source = ProjectPaths.resolve("/", copy.source()).substring(1);
    // A link is followed if it is the source itself.
    Path start = Target.realPath(root.resolve(source));
    return start.startsWith(root) && file.startsWith(start)
        ? copy.excludes().stream()
            .noneMatch(glob -> DockerIgnore.matches(glob, start.relativize(file).toString()))
        : DockerIgnore.matches(source, root.relativize(file).toString());
  }

  /** The legacy builder knows no {@code Dockerfile.dockerignore}. */
  private boolean hasBuildKit() {
    ProcessBuilder command = new ProcessBuilder(caller.docker());
    command.command().addAll(List.of("buildx", "version"));
    command.environment().clear();
    command.environment().putAll(caller.environment());
    command.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
    return !caller.setting("DOCKER_BUILDKIT").orElse("").matches("(?i)0|f|false")
        && DockerCli.start(command).onExit().join().exitValue() == 0;
  }
}

package dev.waggle.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Caller;
import dev.waggle.model.stack.ProjectPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks git about a directory. No program that the repository names is run. */
public record Git(Caller caller, Path directory, Duration limit) {
  private static final int MAX_OUTPUT = 1 << 20;

  public Git(Caller caller, Path directory) {
    this(caller, directory, Duration.ofSeconds(10));
  }

  /** Where git stores this work tree's own files; empty outside a repository. */
  public Optional<Path> ownDirectory() {
    return run(List.of("rev-parse", "--absolute-git-dir")).map(String::strip).map(Path::of);
  }

  /** Those of the paths that git tracks. They are relative to the directory. */
  public Set<String> tracked(Collection<String> paths) {
    return listed(List.of("ls-files", "-z"), paths).orElse(Set.of());
  }

  /** Those of the paths that git tracks, and that have no local change. */
  public Set<String> committed(Collection<String> paths) {
    Set<String> committed = new TreeSet<>(tracked(paths));
    if (!committed.isEmpty()) {
      committed.removeAll(
          withoutFilters("ls-files", "-z", "--modified")
              .flatMap(words -> listed(words, committed))
              .orElse(Set.copyOf(committed)));
    }
    return committed;
  }

  /**
   * Makes git ignore an untracked file of the directory, and changes no tracked one for that.
   *
   * @return the file that has got a rule, unless none was needed
   * @throws IOException if git could still commit the file
   */
  public Optional<Path> ignore(String name) throws IOException {
    Optional<String> prefix = run(List.of("rev-parse", "--show-prefix"));
    Optional<String> rules = run(List.of("rev-parse", "--git-path", "info/exclude"));
    if (prefix.isEmpty() || rules.isEmpty()) {
      if (Stream.iterate(directory, Objects::nonNull, Path::getParent)
          .anyMatch(one -> Files.exists(one.resolve(".git")))) {
        throw new IOException("git cannot tell if it tracks that file. Make \"git status\" work");
      }
      return Optional.empty();
    }
    if (run(List.of("check-ignore", "-q", "./" + name)).isPresent()) {
      return Optional.empty();
    }
    // With -v git also prints a rule that takes the file back in. It would win over ours.
    Optional<String> exception = run(List.of("check-ignore", "-v", "./" + name));
    if (exception.isPresent()) {
      throw new IOException("git would commit it. Remove " + exception.get().split("\t", 2)[0]);
    }
    String path = prefix.get().replaceFirst("\n\\z", "") + name;
    String rule = path.replaceAll("[\\\\*?\\[ ]", "\\\\$0").replaceAll("[\r\n]", "?");
    Path file = directory.toRealPath().resolve(rules.get().strip()).normalize();
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    Files.writeString(
        file, "\n/" + rule + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    return Optional.of(file);
  }

  private Optional<Set<String>> listed(List<String> words, Collection<String> paths) {
    // One path outside the repository would fail the command for all.
    List<String> inside = paths.stream().filter(ProjectPaths::isInside).toList();
    if (inside.isEmpty()) {
      return Optional.of(Set.of());
    }
    return run(Stream.of(List.of("--literal-pathspecs"), words, List.of("--"), inside)
            .flatMap(List::stream)
            .toList())
        .map(output ->
            Stream.of(output.split("\0")).filter(inside::contains).collect(Collectors.toSet()));
  }

  /**
   * For a command that would run filters on changed files. Empty for a name that -c cannot take.
   */
  Optional<List<String>> withoutFilters(String... command) {
    List<String> words = new ArrayList<>();
    Optional<String> keys = run(List.of("config", "--list", "--name-only"));
    for (String key : keys.orElse("").lines().filter(one -> one.startsWith("filter.")).toList()) {
      if (!key.matches("filter\\.[\\w.-]+")) {
        return Optional.empty();
      }
      words.addAll(List.of("-c", key + "="));
    }
    words.addAll(List.of(command));
    return keys.map(_ -> words);
  }

  /** Empty if git is missing, fails or is too slow. */
  public Optional<String> run(List<String> words) {
    // Without optional locks git writes no index, and so runs no hook.
    ProcessBuilder command =
        new ProcessBuilder("git", "--no-optional-locks", "-c", "core.fsmonitor=")
            .directory(directory.toFile());
    command.command().addAll(words);
    command.environment().clear();
    command.environment().putAll(caller.environment());
    command.environment().keySet().removeAll(List.of("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"));
    command.environment().put("GIT_ALLOW_PROTOCOL", ""); // a partial clone would fetch
    try {
      Process git = command.redirectError(ProcessBuilder.Redirect.DISCARD).start();
      Runtime.getRuntime().addShutdownHook(new Thread(git.toHandle()::destroy));
      CompletableFuture.delayedExecutor(limit.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
          .execute(git.toHandle()::destroy);
      String output = new String(git.getInputStream().readNBytes(MAX_OUTPUT), UTF_8);
      return git.onExit().join().exitValue() == 0 ? Optional.of(output) : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}

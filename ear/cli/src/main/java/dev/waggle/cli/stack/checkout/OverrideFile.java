package dev.waggle.cli.stack.checkout;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.local.Git;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.Environments;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An override file that git ignores is for one machine, unless somebody has said otherwise. */
record OverrideFile(Git git, KeptNames names, String environment) {
  /** The stack's files that this checkout lacks and has not deleted. */
  Stream<Input> toKeep() {
    return names.overrides().stream()
        .filter(name -> !exists(name))
        // What ignores it on a laptop may not be part of the repository.
        .filter(name -> isIgnored(name) || (names.compose().contains(name) && !hasHistory(name)))
        .map(name -> new Input(Input.Kind.FILE, name));
  }

  /** For a deploy that leaves the choice of files to the loader. */
  void refuseIfUnasked() {
    List<String> found =
        Stream.of(StackSource.OVERRIDE_FILES, Environments.composeFiles(environment))
            .flatMap(files -> firstExisting(files).stream())
            .toList();
    List<String> unasked =
        found.stream()
            .filter(name -> !names.overrides().contains(name) && isIgnored(name))
            .toList();
    if (!unasked.isEmpty()) {
      // The developer's override file comes first, and is left out alone.
      String ignored = unasked.getFirst();
      throw new Failure(
          "git ignores %s, so it may be meant only for this machine. Add \"%s\" to leave it out, or \"%s\" to deploy it. Later deploys keep that choice"
              .formatted(
                  ignored,
                  options(found.stream().filter(name -> !name.equals(ignored))),
                  options(found.stream())));
    }
  }

  private String options(Stream<String> overrides) {
    String main =
        firstExisting(StackSource.DEFAULT_FILES).orElse(StackSource.DEFAULT_FILES.getFirst());
    return Stream.concat(Stream.of(main), overrides).collect(Collectors.joining(" -c ", "-c ", ""));
  }

  private Optional<String> firstExisting(List<String> files) {
    return files.stream().filter(this::exists).findFirst();
  }

  private boolean exists(String name) {
    return Files.isRegularFile(git.directory().resolve(name));
  }

  /** The file need not exist, and a tracked one is never ignored. */
  private boolean isIgnored(String name) {
    return git.run(List.of("check-ignore", "-q", "--", name)).isPresent();
  }

  private boolean hasHistory(String name) {
    return !git.run(List.of("rev-list", "-1", "HEAD", "--", name)).orElse("").isBlank();
  }
}

package dev.waggle.cli.stack;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.local.Git;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.StackSource;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/** An override file that git ignores is for one machine, unless somebody has said otherwise. */
record OverrideFile(Git git, KeptNames names) {
  /** The stack's file, if this checkout lacks it and has not deleted it. */
  Optional<Input> toKeep() {
    return names
        .override()
        .filter(name -> !exists(name))
        // What ignores it on a laptop may not be part of the repository.
        .filter(name -> isIgnored(name) || (names.compose().contains(name) && !hasHistory(name)))
        .map(name -> new Input(Input.Kind.FILE, name));
  }

  /** For a deploy that leaves the choice of files to the loader. */
  void refuseIfUnasked() {
    String found = firstExisting(StackSource.OVERRIDE_FILES).orElse(null);
    if (found != null && !names.override().equals(Optional.of(found)) && isIgnored(found)) {
      throw new Failure(
          "git ignores %2$s, so it may be meant only for this machine. Add \"-c %1$s\" to leave it out, or \"-c %1$s -c %2$s\" to deploy it. Later deploys keep that choice"
              .formatted(
                  firstExisting(StackSource.DEFAULT_FILES)
                      .orElse(StackSource.DEFAULT_FILES.getFirst()),
                  found));
    }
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

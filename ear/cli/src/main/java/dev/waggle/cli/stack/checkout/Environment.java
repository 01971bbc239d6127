package dev.waggle.cli.stack.checkout;

import dev.waggle.cli.command.Caller;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.Sources;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptNames;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.WrittenBind;
import dev.waggle.model.values.EnvText;
import dev.waggle.model.values.Environments;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.StackValue;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What {@code --env} makes of a project: its env files and secrets' files are read from {@code
 * FILE.NAME}, and sent under the names that the Compose files use. Without a name it does nothing.
 */
public final class Environment {
  final String name;
  private final Project project;
  private final Caller caller;
  private final Set<String> valueFiles = new HashSet<>();
  private final Set<String> required = new HashSet<>();

  Environment(String name, Project project, Caller caller) {
    this.name = name;
    this.project = project;
    this.caller = caller;
  }

  /** Returns the file that is read in the path's place. */
  public String file(String path) {
    return valueFiles.contains(path) || path.matches("(.*/)?\\.env")
        ? Environments.file(path, name)
        : path;
  }

  /** Says whether this changes what is read for the path. */
  boolean addValueFile(String path) {
    return !name.isEmpty() && valueFiles.add(path);
  }

  /**
   * Learns the env files and secrets' files ahead of a load. That may meet one of them as a mount
   * first, or only as a mount, if no active service has it as a secret.
   */
  void findValueFiles(Dialect dialect) {
    if (name.isEmpty()) {
      return;
    }
    Sources probe =
        new Sources() {
          @Override
          public Entry read(String path, int maxBytes) {
            return project.peek(path, maxBytes);
          }

          @Override
          public Entry readValue(String path, int maxBytes, FileRole role) {
            addValueFile(path);
            return read(path, maxBytes);
          }

          @Override
          public Optional<String> variable(String variable) {
            return Optional.ofNullable(caller.environment().get(variable));
          }

          @Override
          public String environment() {
            return name;
          }
        };
    ComposeLoader.load(Optional.of(name), dialect, project.withAllProfiles(), probe);
  }

  boolean isRequired(String variable) {
    return required.contains(variable);
  }

  /**
   * Refuses a stack of another environment, and production's secrets in the shell. Learns the names
   * of production's variables.
   */
  public void prepare(String stack, KeptNames kept, StackApi api) {
    kept.mismatch(stack, name)
        .ifPresent(text -> {
          throw new Failure(text);
        });
    if (name.isEmpty()) {
      return;
    }
    Map<String, String> theirs = lines(".env");
    Map<String, String> own = lines(file(".env"));
    if (!theirs.isEmpty()
        && kept.revision() == 0
        && kept.id().isEmpty()
        && !Files.exists(project.onDisk(".env"))) {
      throw new Failure(
          "the file %s is missing: write it with the values of %s, like .env"
              .formatted(file(".env"), name));
    }
    theirs.forEach((variable, value) -> {
      // As after "source .env". The shell's variable would hide the environment's line.
      if (StackValue.looksSecret(variable, value)
          && value.equals(caller.environment().get(variable))
          && !value.equals(own.get(variable))) {
        throw new Failure(
            "%1$s of the shell has the value of .env, which is not for %2$s: run \"unset %1$s\""
                .formatted(Printable.line(variable), name));
      }
    });
    required.addAll(theirs.keySet());
    if (stack.endsWith("-" + name)) {
      // A key is not told, and needs no more than the stack has.
      api.tryKept(stack.substring(0, stack.length() - name.length() - 1)).stream()
          .flatMap(names -> names.inputs().stream())
          .filter(input -> input.kind() == Input.Kind.VARIABLE)
          .forEach(input -> required.add(input.name()));
    }
  }

  /** The lines that have a value. None of them is sent. */
  private Map<String, String> lines(String path) {
    Map<String, String> lines = new TreeMap<>();
    if (Project.readFile(project.directory().resolve(path), 1 << 20)
        instanceof Sources.Content file) {
      FileRole.VARIABLES.parse(file.bytes()).ifPresent(text -> lines.putAll(text.values()));
    }
    lines.replaceAll((_, template) -> EnvText.literal(template));
    lines.values().removeIf(String::isEmpty);
    return lines;
  }

  /** A bind names a path on the nodes, and there it is production's file. */
  public void refuseBinds(LoadedStack loaded) {
    for (WrittenBind bind : loaded.binds()) {
      String path = bind.relative().orElse("");
      if (!file(path).equals(path) && !Files.isDirectory(project.directory().resolve(path))) {
        String text =
            Files.exists(project.onDisk(path))
                ? "would mount %s, and not %s: make it a secret or a config"
                : "mounts %s, and the file %s is missing: add it";
        throw new Failure(
            bind.place().withMessage(Note.Level.ERROR, text.formatted(path, file(path))).format());
      }
    }
  }
}

package dev.waggle.cli.stack.values;

import dev.waggle.cli.command.Caller;
import dev.waggle.cli.command.Target;
import dev.waggle.cli.local.Git;
import dev.waggle.cli.stack.checkout.Project;
import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.Sources;
import dev.waggle.compose.convert.BuiltImages;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.PulledFile;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import dev.waggle.model.values.ValueUse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The project as it would be after a pull. Loading it tells which files it reads as values.
 *
 * <p>A stack's key can store a value under any path, and can set a variable that names a path, a
 * Compose file or the stack. So its variables are withheld until a load uses none in such a place.
 */
final class PullView implements Sources {
  private static final int MAX_BYTES = 2 << 20;

  /** The files that the project reads as values, with what a pull makes of them. */
  final Map<String, PulledFile> files = new LinkedHashMap<>();

  final Map<String, Optional<Payload>> old = new HashMap<>();

  /** Why a file that the project reads is left alone. */
  final Map<String, String> skipped = new TreeMap<>();

  private final Project project;
  private final Caller caller;
  private final ValueSheet sheet;
  private final PulledFile.Merge merge;
  private final Map<String, FileRole> roles = new HashMap<>();
  private final Map<Path, Boolean> tracked = new HashMap<>();

  /** The variables that a key must not set here. */
  private final Set<String> steering = new HashSet<>();

  /** The variables whose lines must stay, since a key may have removed them. */
  private final Set<String> needed = new HashSet<>();

  PullView(
      Project project, Caller caller, ValueSheet sheet, Map<String, Map<String, String>> base) {
    this.project = project;
    this.caller = caller;
    this.sheet = sheet;
    merge = new PulledFile.Merge(sheet, base, this::isWithheld);
  }

  private boolean isWithheld(String name, Optional<StackValue> value) {
    return value.map(StackValue::byKey).orElse(true)
        && (name.startsWith("COMPOSE_") || (value.isPresent() ? steering : needed).contains(name));
  }

  LoadedStack load(Dialect dialect) {
    String stack = sheet.base().stack();
    String before = project.load(Optional.empty(), dialect).name();
    StackSource request = project.withAllProfiles();
    if (request.envFiles().isEmpty()
        && sheet.variable(ValueKey.ENV_FILES).filter(StackValue::byKey).isEmpty()) {
      request = request.withEnvFiles(sheet.choice(ValueKey.ENV_FILES));
    }
    while (true) {
      LoadedStack unnamed = loadOnce(Optional.empty(), dialect, request);
      LoadedStack named = loadOnce(Optional.of(stack), dialect, request);
      boolean isRenamed = !unnamed.name().equals(before) && !unnamed.name().equals(stack);
      int withheld = steering.size() + needed.size();
      for (LoadedStack loaded : List.of(unnamed, named)) {
        loaded
            .uses()
            .forEach((input, uses) -> {
              boolean isChoice = uses.contains(ValueUse.CHOICE);
              if (input.kind() == Input.Kind.VARIABLE
                  && (isChoice || uses.contains(ValueUse.OTHER))) {
                steering.add(input.name());
                if (isChoice || isRenamed) {
                  needed.add(input.name());
                }
              }
            });
      }
      if (steering.size() + needed.size() == withheld) {
        return named;
      }
    }
  }

  private LoadedStack loadOnce(Optional<String> name, Dialect dialect, StackSource request) {
    List.of(files, skipped, roles).forEach(Map::clear);
    return ComposeLoader.load(name, dialect, request, this);
  }

  @Override
  public Entry read(String path, int maxBytes) {
    return project.peek(path, maxBytes);
  }

  @Override
  public Entry readValue(String path, int maxBytes, FileRole role) {
    boolean isMain = role == FileRole.VARIABLES && !roles.containsValue(role);
    roles.put(path, role);
    Entry entry = project.readValue(path, MAX_BYTES, role);
    if (path.startsWith("<") || !(isMain || sheet.files().contains(path))) {
      return read(path, maxBytes);
    }
    old.put(path, entry instanceof Content(Payload bytes) ? Optional.of(bytes) : Optional.empty());
    PulledFile pulled = merge.of(path, role, isMain, old.getOrDefault(path, Optional.empty()));
    Optional<String> obstacle = obstacle(path, role, entry);
    if (obstacle.isEmpty()) {
      files.put(path, pulled);
      return Entry.of(pulled.content(), maxBytes);
    }
    if (!pulled.content().equals(old.get(path))) {
      skipped.put(project.environment.file(path), obstacle.get());
    }
    return read(path, maxBytes);
  }

  private Optional<String> obstacle(String path, FileRole role, Entry entry) {
    FileRole stored = sheet.role(path).orElse(FileRole.SECRET);
    if (!(entry instanceof Content) && entry != Absent.MISSING) {
      return Optional.of("it cannot be read as a file");
    }
    // Read in another way, the inside of one value could become a line of its own.
    if (role != FileRole.SECRET
        && sheet.files().contains(path)
        && (stored == FileRole.SECRET
            || (stored == FileRole.RAW_LINES) != (role == FileRole.RAW_LINES))) {
      return Optional.of("the stack reads it in another way");
    }
    Path link = project.onDisk(path);
    return Stream.of(link, target(path)).anyMatch(this::isTracked)
        ? Optional.of("git tracks it")
        : Optional.empty();
  }

  boolean reads(String path) {
    return roles.containsKey(path);
  }

  boolean readsVariables() {
    return roles.containsValue(FileRole.VARIABLES);
  }

  /** The file that is written. A symlink stays one. */
  Path target(String path) {
    Path file = project.onDisk(path);
    return Files.exists(file) ? Target.realPath(file) : file;
  }

  private boolean isTracked(Path file) {
    return tracked.computeIfAbsent(
        file,
        _ -> {
          // Git is asked beside the file, which may lie in a submodule or outside the project.
          Path directory = Objects.requireNonNull(file.getParent());
          while (!Files.isDirectory(directory)) {
            directory = Objects.requireNonNull(directory.getParent());
          }
          String path = directory.relativize(file).toString();
          return !new Git(caller, directory).tracked(List.of(path)).isEmpty();
        });
  }

  @Override
  public Optional<String> variable(String name) {
    return Optional.ofNullable(caller.environment().get(name))
        .or(() ->
            sheet
                .get(ValueKey.shell(name))
                .filter(value -> !ValueKey.isAmbient(name) && !isWithheld(name, Optional.of(value)))
                .map(StackValue::literal));
  }

  @Override
  public String environment() {
    return project.environment();
  }

  @Override
  public BuiltImages images() {
    return BuiltImages.onClient(_ -> true);
  }
}

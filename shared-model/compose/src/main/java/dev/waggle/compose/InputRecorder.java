package dev.waggle.compose;

import dev.waggle.compose.project.Inputs;
import dev.waggle.compose.tree.Budget;
import dev.waggle.compose.tree.LoadException;
import dev.waggle.compose.tree.Node;
import dev.waggle.compose.tree.Notes;
import dev.waggle.model.policy.BackupJob;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.Recipe;
import dev.waggle.model.values.Environments;
import dev.waggle.model.values.FileRole;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads each input once, within a request's limits, and records them and the missing ones. */
final class InputRecorder implements Inputs {
  private static final int MAX_FILES = 200;

  /** In base64, this many bytes fit into a request of 8 MB. */
  private static final int MAX_BYTES = 5 << 20;

  final Map<String, Payload> files = new TreeMap<>();
  final Map<String, String> variables = new TreeMap<>();
  final Map<String, Recipe> recipes = new TreeMap<>();
  private final Set<String> values = new HashSet<>();
  final Set<Input> missing = new LinkedHashSet<>();

  private final Map<String, Node> escapingLinks = new TreeMap<>();
  private final Sources sources;
  private final Notes notes;
  private long size;

  InputRecorder(Sources sources, Notes notes) {
    this.sources = sources;
    this.notes = notes;
  }

  @Override
  public Optional<Payload> file(Node at, String path, int maxBytes, Need need, FileRole role) {
    if (path.chars().anyMatch(Character::isISOControl)) {
      if (need != Need.PROBE) {
        notes.error(at, "the path has a control character; correct it");
      }
      return Optional.empty();
    }
    Sources.Entry entry = read(at, path, maxBytes, role);
    return switch (entry) {
      case Sources.Content content -> Optional.of(content.bytes());
      case Sources.Absent reason -> {
        boolean absent = reason == Sources.Absent.MISSING || reason == Sources.Absent.NO_FILE;
        if (need == Need.REQUIRED || (need == Need.OPTIONAL && !absent)) {
          String problem =
              switch (reason) {
                case MISSING ->
                    ("/" + path).endsWith("/" + BackupJob.KEYS_FILE)
                        ? " is missing; write these lines into it: RESTIC_REPOSITORY=s3:https://HOST/BUCKET/NAME, RESTIC_PASSWORD=a new random text, AWS_ACCESS_KEY_ID=... and AWS_SECRET_ACCESS_KEY=..."
                        : " is missing; add it, or name another";
                case NO_FILE -> " is a directory or a device; name a regular file";
                case TOO_LARGE -> " has more than " + maxBytes + " bytes; make it smaller";
                case UNREADABLE -> " cannot be read; check its permissions";
              };
          String named = at.template().orElse(path);
          notes.error(
              at,
              "the file "
                  + (role == FileRole.PLAIN ? named : Environments.file(named, environment()))
                  + problem);
          if (absent || sources.needsAllInputs()) {
            addMissing(Input.Kind.FILE, path);
          }
        }
        yield Optional.empty();
      }
    };
  }

  @Override
  public Optional<String> variable(String name) {
    Optional<String> value = sources.variable(name);
    Budget.checkLength(Node.at("", 0), "a variable", value.orElse("").length());
    if (value.isPresent()) {
      variables.put(name, value.get());
    }
    return value;
  }

  @Override
  public String environment() {
    return sources.environment();
  }

  @Override
  public boolean isRequired(String variable) {
    return sources.isRequired(variable);
  }

  @Override
  public Optional<Payload> bindSource(Node at, String path, int maxBytes) {
    if (sources.isOutside(path)) {
      escapingLinks.put(path, at);
      return Optional.empty();
    }
    return file(at, path, maxBytes, Need.PROBE, FileRole.PLAIN);
  }

  /**
   * Rejects a bind source that links out of the project if the file is also sent to the manager.
   * The manager cannot see the symlink, so it would turn the file into a config.
   */
  void refuseSentLinks() {
    escapingLinks.keySet().retainAll(files.keySet());
    if (sources.needsAllInputs()) {
      escapingLinks.keySet().forEach(path -> addMissing(Input.Kind.FILE, path));
    }
    for (Node bind : escapingLinks.values()) {
      notes.error(
          bind,
          "links out of the project, to a file that the stack also reads: use secrets, configs or an absolute path");
    }
  }

  @Override
  public void missingVariable(Node at, String name, String advice) {
    notes.error(
        at, "the variable " + name + " needs a value: " + (advice.isBlank() ? "set it" : advice));
    addMissing(Input.Kind.VARIABLE, name);
  }

  private Sources.Entry read(Node at, String path, int maxBytes, FileRole role) {
    // People switch an env file off with /dev/null.
    if (path.equals("/dev/null")) {
      return new Sources.Content(Payload.of(new byte[0]));
    }
    if (Recipe.isPath(path)) {
      return Sources.Entry.of(Optional.of(recipeFile(at, path)), maxBytes);
    }
    Optional<Payload> cached = Optional.ofNullable(files.get(path));
    // As a value, a file may differ from the one that was sent.
    if (cached.isPresent() && (role == FileRole.PLAIN || values.contains(path))) {
      return Sources.Entry.of(cached, maxBytes);
    }
    Sources.Entry entry =
        role == FileRole.PLAIN
            ? sources.read(path, maxBytes)
            : sources.readValue(path, maxBytes, role);
    if (entry instanceof Sources.Content content) {
      files.put(path, content.bytes());
      if (role != FileRole.PLAIN) {
        values.add(path);
      }
      size += content.bytes().size() - cached.map(Payload::size).orElse(0);
      if (files.size() > MAX_FILES || size > MAX_BYTES) {
        throw new LoadException(
            at,
            "a stack can have 200 files with 5 MB in all; split it, or put files into an image");
      }
    }
    return entry;
  }

  private Payload recipeFile(Node at, String path) {
    String[] parts = path.substring(Recipe.PREFIX.length()).split("/", 2);
    if (!BundledRecipes.NAMES.contains(parts[0])) {
      throw new LoadException(
          at,
          "Waggle has no such recipe; name one of "
              + BundledRecipes.NAMES.stream()
                  .map(Recipe.PREFIX::concat)
                  .collect(Collectors.joining(", ")));
    }
    Map<String, Payload> all = recipes.computeIfAbsent(parts[0], sources::recipe).files();
    if (parts.length < 2 || !all.containsKey(parts[1])) {
      throw new LoadException(
          at, "the recipe has no such file; name one of " + String.join(", ", all.keySet()));
    }
    return Objects.requireNonNull(all.get(parts[1]));
  }

  private void addMissing(Input.Kind kind, String name) {
    if (missing.size() < Notes.MAX_PER_LEVEL) {
      missing.add(new Input(kind, name));
    }
  }
}

package dev.waggle.compose.project;

import dev.waggle.compose.project.Inputs.Need;
import dev.waggle.compose.tree.Budget;
import dev.waggle.compose.tree.LoadException;
import dev.waggle.compose.tree.Node;
import dev.waggle.compose.tree.Notes;
import dev.waggle.compose.tree.YamlReader;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.values.DecodedText;
import dev.waggle.model.values.Environments;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.ValueUse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The shared state of one load. It reads files and reports interpolation errors. */
final class LoadContext {
  static final int MAX_FILE_BYTES = 1 << 20;
  private static final int MAX_PATH_LENGTH = 4096;
  static final Node NO_POSITION = Node.at("", 0);

  /** The minimum cost of a file: repeated includes read even tiny files exponentially often. */
  private static final int COST_PER_FILE = 100;

  final Budget budget = new Budget();
  final Usage usage = new Usage();
  final Dialect dialect;
  final Inputs inputs;
  final Notes notes;

  private final Set<String> reported = new HashSet<>();
  private final Map<String, DecodedText> texts = new HashMap<>();

  LoadContext(Dialect dialect, Inputs inputs, Notes notes) {
    this.dialect = dialect;
    this.inputs = inputs;
    this.notes = notes;
  }

  boolean isDocker() {
    return dialect == Dialect.DOCKER;
  }

  void warnDialectsDiffer(Node at, String docker, String compose) {
    notes.warning(at, docker + ", as by docker stack deploy; --dialect compose " + compose);
  }

  /** The documents of a Compose file; empty after an error. */
  List<Node> yaml(Node at, String path) {
    usage.file(path, ValueUse.OTHER);
    Optional<Payload> bytes = inputs.file(at, path, MAX_FILE_BYTES, Need.REQUIRED, FileRole.PLAIN);
    if (bytes.isEmpty()) {
      usage.incomplete = true;
      return List.of();
    }
    usage.composeFiles.add(path);
    budget.spend(at, COST_PER_FILE, bytes.get().size());
    List<Node> documents =
        text(path, bytes.get(), Need.REQUIRED)
            .map(text -> YamlReader.read(path, text, budget, notes))
            .orElse(List.of());
    if (isDocker() && documents.size() > 1) {
      warnDialectsDiffer(documents.get(1), "only the first document is read", "merges them all");
      return documents.subList(0, 1);
    }
    return documents;
  }

  Optional<EnvFile> envFile(Node at, String path, Need need, FileRole role, boolean raw) {
    return inputs
        .file(at, path, MAX_FILE_BYTES, need, role)
        .flatMap(bytes -> text(path, bytes, need))
        .map(text ->
            usage
                .envFiles
                .computeIfAbsent(path, _ -> new HashMap<>())
                .computeIfAbsent(
                    raw,
                    _ ->
                        new EnvFile(
                            Environments.file(path, inputs.environment()), text, raw, budget)));
  }

  /** Returns an env file's entries, and charges them to the budget. */
  List<EnvFile.Entry> entries(EnvFile file, Need need) {
    if (need != Need.PROBE) {
      file.firstError()
          .ifPresent(at ->
              notes.error(at, "write NAME=VALUE, with no space in the name and all quotes closed"));
    }
    for (EnvFile.Entry entry : file.entries) {
      budget.spend(entry.value(), 1, entry.end() - entry.start());
    }
    return file.entries;
  }

  /** Resolves a path against {@code directory}, to a project-relative or absolute path. */
  String path(Node at, String directory, String path) {
    int length = directory.length() + path.length();
    if (length > MAX_PATH_LENGTH) {
      throw new LoadException(
          at, "a path has more than " + MAX_PATH_LENGTH + " characters; shorten it");
    }
    budget.spend(at, 1, length);
    return ProjectPaths.resolve(directory, path);
  }

  Template template(Node at, Function<String, Optional<String>> variables) {
    return new Template(at, Dialect.COMPOSE, variables, budget);
  }

  /** Notes what is wrong with a template, and returns its text. */
  String report(Node at, Template template) {
    if (template.isMalformed()) {
      notes.error(at, "write a variable as ${NAME} or ${NAME:-default}, and a plain $ as $$");
    }
    template.required.forEach((name, message) -> inputs.missingVariable(at, name, message));
    for (String name : template.unset) {
      if (inputs.isRequired(name)) {
        inputs.missingVariable(
            at,
            name,
            "it has one without --env. Add it to %s, where it may be empty"
                .formatted(Environments.file(".env", inputs.environment())));
        continue;
      }
      // Warn once per line, because YAML aliases can repeat a line under many keys.
      if (reported.size() <= Notes.MAX_PER_LEVEL
          && reported.add(name + ":" + at.line() + at.file())) {
        notes.warning(
            at,
            name.isEmpty()
                ? "the variable after $ is not set, so it is empty; set it, or write $$ for a $"
                : "the variable " + name + " is not set, so it is empty; set it or give a default");
      }
    }
    return template.text();
  }

  /** Empty if the file has another encoding: a guess could deploy a wrong password. */
  private Optional<String> text(String path, Payload bytes, Need need) {
    DecodedText decoded = texts.computeIfAbsent(path, _ -> DecodedText.of(bytes));
    if (decoded.invalidLine() == 0) {
      return Optional.of(decoded.text());
    }
    if (need != Need.PROBE) {
      usage.incomplete = true;
      notes.error(Node.at(path, decoded.invalidLine()), "is not UTF-8; save the file as UTF-8");
    }
    return Optional.empty();
  }
}

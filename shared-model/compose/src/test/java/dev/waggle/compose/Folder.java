package dev.waggle.compose;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.tree.Budget;
import dev.waggle.compose.tree.Node;
import dev.waggle.compose.tree.Notes;
import dev.waggle.compose.tree.YamlReader;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A project's files and variables in memory. Like the CLI, it records which are read. */
final class Folder implements Sources {
  /** Three lines, to which a test appends keys of the service. */
  static final String WEB = "services:\n  web:\n    image: web\n";

  final Map<String, Payload> files = new TreeMap<>();
  private final Map<String, String> variables = new TreeMap<>();
  private final Map<String, Payload> readFiles = new TreeMap<>();
  private final Map<String, String> readVariables = new TreeMap<>();
  StackSource request =
      new StackSource(List.of(), List.of(), List.of(), Optional.of("/My Shop"), Map.of(), Map.of());
  Dialect dialect = Dialect.COMPOSE;

  static Folder of(String compose) {
    return new Folder().file("compose.yaml", compose);
  }

  static Folder web(String keys) {
    return of(WEB + keys.indent(4));
  }

  Folder file(String path, String text) {
    return file(path, text.getBytes(UTF_8));
  }

  Folder file(String path, byte[] bytes) {
    files.put(path, Payload.of(bytes));
    return this;
  }

  Folder set(String name, String value) {
    variables.put(name, value);
    return this;
  }

  Folder in(Dialect other) {
    dialect = other;
    return this;
  }

  LoadedStack load() {
    return ComposeLoader.load(Optional.empty(), dialect, request, this);
  }

  /** Loads the project from the sent sources alone, as a manager does. */
  LoadedStack load(StackSource sent) {
    return ComposeLoader.load(Optional.empty(), dialect, sent, Sources.of(sent));
  }

  StackSource touched() {
    return request.withFiles(readFiles).withVariables(readVariables);
  }

  String notes() {
    return String.join("\n", load().notes().stream().map(Note::format).toList());
  }

  String yaml() {
    var rendered = ComposeLoader.config(Optional.empty(), dialect, request, this);
    assertThat(rendered.loaded().notes()).noneMatch(Note::isError);
    return rendered.yaml();
  }

  /** A value below {@code services} of the merged project, in one line and without quotes. */
  String at(String path) {
    Optional<Node> node =
        YamlReader.read("", yaml(), new Budget(), new Notes()).getFirst().get("services");
    for (String key : path.split("\\.", -1)) {
      node = node.flatMap(map -> map.get(key));
    }
    return node.map(Folder::line).orElse("absent");
  }

  private static String line(Node node) {
    if (node.isMap()) {
      return node.entries().stream()
          .map(entry -> entry.name() + ": " + line(entry))
          .collect(Collectors.joining(", ", "{", "}"));
    }
    return node.isList()
        ? node.items().stream().map(Folder::line).toList().toString()
        : node.text().replace("$$", "$");
  }

  @Override
  public Entry read(String path, int maxBytes) {
    Entry entry = Sources.of(request.withFiles(files)).read(path, maxBytes);
    if (entry instanceof Content content) {
      readFiles.put(path, content.bytes());
    }
    return files.keySet().stream().anyMatch(file -> file.startsWith(path + "/"))
        ? Absent.NO_FILE
        : entry;
  }

  @Override
  public Optional<String> variable(String name) {
    return Optional.ofNullable(readVariables.compute(name, (key, _) -> variables.get(key)));
  }
}

package dev.waggle.compose.convert;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.Sources;
import dev.waggle.json.EngineJson;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.StackSource;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Loads the stack {@code demo} from texts. */
final class Stacks {
  private Stacks() {}

  static LoadedStack load(Dialect dialect, StackSource source) {
    return ComposeLoader.load(Optional.of("demo"), dialect, source, Sources.of(source));
  }

  /** Builds a source. {@code files} alternates paths and contents. */
  static StackSource source(String yaml, String... files) {
    Map<String, Payload> all = new HashMap<>(Map.of("compose.yaml", bytes(yaml)));
    for (int i = 0; i < files.length; i += 2) {
      all.put(files[i], bytes(files[i + 1]));
    }
    return new StackSource(
        List.of("compose.yaml"),
        List.of(),
        List.of(),
        Optional.of("/project"),
        all,
        Map.of("TOKEN", "hunter2", "MODE", "440"));
  }

  /** Returns a file with the entry on line 5: under {@code web}, or top-level after a slash. */
  static String with(String entry) {
    return "services:\n  db: {image: db}\n  web:\n    image: web\n"
        + ("    " + entry).replace("    /", "").replace(" + /", "\n").replace(" + ", "\n    ");
  }

  static Payload bytes(String text) {
    return Payload.of(text.getBytes(UTF_8));
  }

  static String resource(String name) throws IOException {
    try (var in = Stacks.class.getResourceAsStream("/compose/" + name)) {
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  /** JSON without quotes. */
  static String json(LoadedStack loaded) {
    return EngineJson.api().toJson(loaded.specs()).replace("\"", "");
  }
}

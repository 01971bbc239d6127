package dev.waggle.it.golden;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Reads the JSON files of recorded and replayed calls, one file per call. */
final class Calls {
  static final ObjectMapper JSON = new ObjectMapper();
  static final Path RECORDINGS = Path.of("src/test/resources/recordings");

  private Calls() {}

  /** The names of all recorded calls in their order, as {@code 02-node-read/04-node-ls-q}. */
  static List<String> names() {
    try (Stream<Path> files = Files.walk(RECORDINGS)) {
      return files
          .map(file -> RECORDINGS.relativize(file).toString())
          .filter(name -> name.endsWith(".json"))
          .map(name -> name.replaceFirst("\\.json$", ""))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The numbers of section and call, as {@code 02/04}. */
  static String number(String name) {
    return name.replaceFirst("(\\d+).*/(\\d+).*", "$1/$2");
  }

  static JsonNode recorded(String name) {
    return read(RECORDINGS.resolve(name + ".json"));
  }

  static JsonNode read(Path file) {
    try {
      return JSON.readTree(file.toFile());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A copy in which every key and every string went through the change. */
  static JsonNode rewritten(JsonNode json, UnaryOperator<String> change) {
    if (json.isObject()) {
      ObjectNode copy = JSON.createObjectNode();
      json.properties()
          .forEach(
              field -> copy.set(change.apply(field.getKey()), rewritten(field.getValue(), change)));
      return copy;
    }
    if (json.isArray()) {
      ArrayNode copy = JSON.createArrayNode();
      json.forEach(element -> copy.add(rewritten(element, change)));
      return copy;
    }
    return json.isTextual() ? TextNode.valueOf(change.apply(json.asText())) : json;
  }
}

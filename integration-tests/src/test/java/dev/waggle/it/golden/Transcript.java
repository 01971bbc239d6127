package dev.waggle.it.golden;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The directory with the results of a replay. The comparison needs nothing else. */
record Transcript(Path directory) {
  /**
   * One call as Docker and as Waggle answered it, in the format of the recordings.
   *
   * @param docker the recording, with the names and counts of the seed
   */
  record Pair(String name, long seed, JsonNode docker, JsonNode waggle) {}

  void add(Pair pair) throws IOException {
    Files.createDirectories(file(pair.name()).getParent());
    Calls.JSON.writerWithDefaultPrettyPrinter().writeValue(file(pair.name()).toFile(), pair);
  }

  /** Empty if that call was not played. */
  Optional<Pair> call(String name) {
    return Optional.of(file(name))
        .filter(Files::exists)
        .map(Calls::read)
        .map(json -> Calls.JSON.convertValue(json, Pair.class));
  }

  private Path file(String name) {
    return directory.resolve(name + ".json");
  }

  void addFailure(String text) throws IOException {
    Files.writeString(directory.resolve("failures"), failures() + text + "\n");
  }

  /** The steps of the walk that failed; empty if none did. */
  String failures() throws IOException {
    Path file = directory.resolve("failures");
    return Files.exists(file) ? Files.readString(file) : "";
  }
}

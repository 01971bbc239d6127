package dev.waggle.node;

import dev.waggle.json.ChecksummedJson;
import dev.waggle.json.MalformedJsonException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A small file of {@link ChecksummedJson} that is replaced as a whole. Only its owner may read it.
 */
public record ChecksummedFile<T>(Path file, Class<T> type) {
  /** Returns the content, or empty if the file is missing or damaged. */
  public Optional<T> read() {
    try {
      return Optional.of(ChecksummedJson.fromBytes(Files.readAllBytes(file), type));
    } catch (IOException | MalformedJsonException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Writes without fsync, so a power cut may lose the content. */
  public void write(T content) throws IOException {
    WholeFile.replace(file, ChecksummedJson.toBytes(content), WholeFile.PRIVATE);
  }

  /** Writes with fsync, so the content is on disk when this returns. */
  public void writeDurably(T content) throws IOException {
    WholeFile.replaceDurably(
        file.resolveSibling("."),
        Map.of(String.valueOf(file.getFileName()), ChecksummedJson.toBytes(content)));
  }

  public void delete() throws IOException {
    Files.deleteIfExists(file);
  }
}

package dev.waggle.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.agent.adapter.store.NetworkFile;
import dev.waggle.agent.core.network.DesiredNetworks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What a release has left on its host. The README beside the files says how they were made. */
public record ReleasedHost(String version) {
  private static final Path RECORDED = Path.of("src/test/resources/released");

  public static DesiredNetworks networks() {
    return new NetworkFile(RECORDED).read().orElseThrow();
  }

  public String text(String name) throws IOException {
    return Files.readString(RECORDED.resolve(version).resolve(name));
  }

  public JsonNode json(String name) throws IOException {
    return new ObjectMapper().readTree(text(name));
  }
}

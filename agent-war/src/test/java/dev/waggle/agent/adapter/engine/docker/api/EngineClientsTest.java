package dev.waggle.agent.adapter.engine.docker.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.RemoteApiVersion;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The configuration of docker-java's clients. */
class EngineClientsTest {
  private static final URI NOWHERE = URI.create("unix:///nowhere");

  @TempDir Path dir;

  @Test
  void all_clients_use_one_mapper() {
    DockerClientConfig given =
        DefaultDockerClientConfig.createDefaultConfigBuilder()
            .withDockerHost(NOWHERE.toString())
            .withDockerConfig(dir.toString())
            .build();
    assertThat(given.getObjectMapper())
        .as("else the class is of no use")
        .isNotSameAs(given.getObjectMapper());
    DockerClientConfig config = new OneMapperConfig(given);
    assertThat(config.getObjectMapper()).isSameAs(config.getObjectMapper());
    assertThat(config.getDockerHost()).isEqualTo(given.getDockerHost());
    assertThat(config.getApiVersion()).isEqualTo(given.getApiVersion());
  }

  @Test
  void what_the_operators_own_tools_are_set_to_is_not_the_nodes() throws IOException {
    Files.writeString(
        dir.resolve(".docker-java.properties"),
        "api.version=1.44\nregistry.username=me\nregistry.password=hunter2\n");
    Map<String, String> before = new TreeMap<>();
    Map.of("user.home", dir.toString(), "api.version", "1.43", "registry.email", "me@here")
        .forEach((name, value) -> before.put(name, "" + System.setProperty(name, value)));
    try {
      DockerClientConfig config = EngineClients.config(NOWHERE, dir.resolve("empty"));
      assertThat(config.getApiVersion()).isEqualTo(RemoteApiVersion.unknown());
      assertThat(config.getRegistryUsername()).isNull();
      assertThat(config.getRegistryPassword()).isNull();
      assertThat(config.getRegistryEmail()).isNull();
      assertThat(config.effectiveAuthConfig("registry.example/web")).isNull();
      assertThat(config.effectiveAuthConfig("alpine")).isNull();
    } finally {
      System.clearProperty("api.version");
      System.clearProperty("registry.email");
      System.setProperty("user.home", before.get("user.home"));
    }
  }
}

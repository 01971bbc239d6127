package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.adapter.engine.docker.api.EngineClients;
import dev.waggle.agent.adapter.engine.docker.files.MemoryFiles;
import dev.waggle.agent.core.image.ImageStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which containers of finished tasks are removed with their image. */
class EngineImagesTest {
  private static final String ANONYMOUS = "0a".repeat(32);

  private final AnsweringEngine answering =
      new AnsweringEngine().answers("GET /images/old/json", 200, "{\"Id\":\"old\"}");
  private @TempDir Path nowhere;

  private ImageStore.Result removeImageOfContainerWith(String volume) throws IOException {
    answering.answers(
        "GET /containers/json",
        200,
        """
        [{"Id":"c1","ImageID":"old","Mounts":[{"Type":"volume","Name":"%s"}]},
         {"Id":"c2","ImageID":"old","Mounts":[{"Type":"bind","Source":"/a"}]},
         {"Id":"c3","ImageID":"new","Mounts":[{"Type":"volume","Name":"%s"}]}]\
        """
            .formatted(volume, ANONYMOUS));
    try (DockerEngine engine =
        new DockerEngine(
            EngineClients.of(URI.create("unix:///nowhere"), nowhere).withTransport(answering),
            new MemoryFiles(List.of(), true))) {
      return engine
          .imageStore()
          .remove(new ImageStore.Removal("old", List.of(), Set.of("c1", "c2")));
    }
  }

  @Test
  void an_anonymous_volume_keeps_the_container_with_which_it_will_go() throws IOException {
    ImageStore.Result result = removeImageOfContainerWith(ANONYMOUS);

    assertThat(answering.asked).noneMatch(request -> request.startsWith("DELETE"));
    assertThat(result).isEqualTo(ImageStore.Result.IN_USE);
  }

  @Test
  void a_named_volume_keeps_nothing() throws IOException {
    removeImageOfContainerWith("shop_data");

    assertThat(answering.asked)
        .filteredOn(request -> request.startsWith("DELETE"))
        .containsExactly("DELETE /containers/c1", "DELETE /containers/c2", "DELETE /images/old");
  }
}

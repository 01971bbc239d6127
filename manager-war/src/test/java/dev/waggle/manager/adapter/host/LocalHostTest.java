package dev.waggle.manager.adapter.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.model.api.RegistryError;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Platform;
import dev.waggle.testing.FakeNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalHostTest {
  private static final String FOUND =
      "{\"Descriptor\":{\"digest\":\"sha256:1\"},\"Platforms\":[{\"architecture\":\"amd64\",\"os\":\"linux\"},{\"architecture\":\"arm\",\"os\":\"linux\"}]}";

  @TempDir Path dir;

  private LocalHost host(Path socket) {
    return new LocalHost(Optional.of(socket), "here", dir);
  }

  @Test
  void the_engine_gets_the_credentials_and_only_status_200_counts() {
    try (FakeNode engine =
        new FakeNode(
            dir.resolve("s"),
            request -> FakeNode.json(request.contains("Auth: abc\r\n") ? 200 : 401, FOUND))) {
      assertThat(host(engine.socket()).manifest("web", Optional.of("abc")))
          .isEqualTo(
              new HostEngine.Manifest(
                  "sha256:1",
                  List.of(
                      new Platform(Optional.of("amd64"), Optional.of("linux"), Extra.NONE),
                      new Platform(Optional.empty(), Optional.of("linux"), Extra.NONE))));
      assertThat(host(engine.socket()).manifest("web", Optional.empty()))
          .isEqualTo(new HostEngine.Failed(RegistryError.DENIED, "status 401"));
    }
  }

  @Test
  void an_engine_that_does_not_answer_is_left_out() {
    assertThat(host(dir.resolve("none")).version()).isEmpty();
    assertThat(host(dir.resolve("none")).info()).containsEntry("Name", "here");
  }
}

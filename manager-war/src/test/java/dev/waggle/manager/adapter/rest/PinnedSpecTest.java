package dev.waggle.manager.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PinnedSpecTest {
  private static ServiceSpec spec(String image) {
    return EngineJson.api()
        .fromJson(
            "{\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"" + image + "\"}}}",
            ServiceSpec.class);
  }

  @ParameterizedTest
  @CsvSource({"web, web:latest", "web:1, web:1", "host:5000/web, host:5000/web:latest"})
  void the_digest_follows_the_tag(String image, String tagged) {
    assertThat(
            PinnedSpec.of(
                spec(image),
                "",
                asked -> Optional.of("sha256:1").filter(_ -> asked.equals(tagged))))
        .isEqualTo(new PinnedSpec(spec(tagged + "@sha256:1"), null));
  }

  @ParameterizedTest
  @CsvSource({"a b", "web@sha256:0123456789abcdef0123456789abcdef"})
  void what_is_faulty_or_pinned_stays(String image) {
    assertThat(PinnedSpec.of(spec(image), "", Optional::of))
        .isEqualTo(new PinnedSpec(spec(image), null));
  }

  @Test
  void without_a_registry_the_client_is_warned() {
    PinnedSpec pinned = PinnedSpec.of(spec("web"), "", _ -> Optional.empty());
    assertThat(pinned.spec()).isEqualTo(spec("web"));
    assertThat(String.valueOf(pinned.warnings())).contains("image web could not be accessed");
  }

  @Test
  void an_update_that_names_no_other_image_keeps_the_stored_one() {
    assertThat(PinnedSpec.of(spec("web:1"), "web:1", Optional::of).spec()).isEqualTo(spec("web:1"));
    assertThat(PinnedSpec.of(spec("web:1"), "web:1@sha256:1", _ -> Optional.empty()).spec())
        .isEqualTo(spec("web:1@sha256:1"));
  }
}

package dev.waggle.model.validation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.spec.service.ServiceSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpecNormalizerTest {

  /** The expected values are those of Docker 20.10. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\'',
      value = {
        "{} | ",
        "{\"CreateMountpoint\":false} | ",
        "{\"ReadOnlyForceRecursive\":true}"
            + " | {\"Propagation\":\"rprivate\",\"ReadOnlyForceRecursive\":true}",
        "{\"NonRecursive\":true} | {\"Propagation\":\"rprivate\",\"NonRecursive\":true}",
        "{\"Propagation\":\"RShared\",\"CreateMountpoint\":true}"
            + " | {\"Propagation\":\"rshared\",\"CreateMountpoint\":true}"
      })
  void a_bind_mount_keeps_each_option_that_says_something(String sent, String kept)
      throws MalformedJsonException {
    String mount = "{\"Type\":\"bind\",\"Source\":\"/a\",\"Target\":\"/b\"%s}";
    String spec = "{\"Name\":\"s\",\"TaskTemplate\":{\"ContainerSpec\":{\"Mounts\":[%s]}}}";
    ServiceSpec asked =
        EngineJson.api()
            .fromJson(
                spec.formatted(mount.formatted(",\"BindOptions\":" + sent)), ServiceSpec.class);

    assertThat(EngineJson.api().toJson(SpecNormalizer.service(asked, () -> "made-up")))
        .contains(mount.formatted(kept == null ? "" : ",\"BindOptions\":" + kept));
  }
}

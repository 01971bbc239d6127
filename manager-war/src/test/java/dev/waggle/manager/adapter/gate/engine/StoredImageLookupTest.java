package dev.waggle.manager.adapter.gate.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.TestHandlers;
import dev.waggle.manager.adapter.gate.network.FakeUpstreams;
import dev.waggle.testing.TestImages;
import org.junit.jupiter.api.Test;

class StoredImageLookupTest {
  private static String lookUp(String image) {
    return TestHandlers.route(
        new FakeUpstreams(), "GET", "/v1.41/distribution/" + image + "/json", "");
  }

  @Test
  void the_gate_answers_for_a_stored_image_and_pins_nothing() {
    assertThat(lookUp(TestImages.image(1))).startsWith("200").doesNotContain("sha256");
    assertThat(lookUp("waggle.invalid.example/web:1")).startsWith("engine");
  }
}

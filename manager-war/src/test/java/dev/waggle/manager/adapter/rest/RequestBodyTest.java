package dev.waggle.manager.adapter.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.spec.service.ServiceSpec;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class RequestBodyTest {
  private static void assertRefused(String body, Charset charset, String words) {
    assertThatThrownBy(() -> RequestBody.decode(body.getBytes(charset), ServiceSpec.class))
        .isInstanceOfSatisfying(
            RejectedException.class,
            e ->
                assertThat(e.rejection())
                    .isEqualTo(Rejection.badParameter("invalid JSON: " + words)));
  }

  @Test
  void other_encodings_are_refused() {
    assertRefused(
        "{}", StandardCharsets.UTF_16, "invalid character 'þ' looking for beginning of value");
    assertRefused(
        "{}",
        StandardCharsets.UTF_16LE,
        "invalid character '\\x00' looking for beginning of object key string");
    assertRefused("{\"Name\":\"é\"}", StandardCharsets.ISO_8859_1, "a string is not UTF-8");
    // An overlong UTF-8 encoding of a slash.
    assertRefused("{\"Name\":\"\300\257\"}", StandardCharsets.ISO_8859_1, "a string is not UTF-8");
  }

  @Test
  void long_text_in_utf_8_is_read() {
    String name = "é🐝".repeat(2_000);
    assertThat(
            RequestBody.decode(("{\"Name\":\"" + name + "\"}").getBytes(UTF_8), ServiceSpec.class)
                .name())
        .contains(name);
  }

  @Test
  void what_is_too_deep_is_refused() {
    assertRefused(
        "{\"X\":" + "[".repeat(20_000), UTF_8, "invalid character '[' exceeded max depth");
  }
}

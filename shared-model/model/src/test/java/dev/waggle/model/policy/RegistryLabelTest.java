package dev.waggle.model.policy;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.model.api.RegistryAuth;
import dev.waggle.model.spec.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RegistryLabelTest {
  @ParameterizedTest
  @CsvSource({
    "r.test, r.test/a/b:1, true",
    "R.test/a/, r.TEST/a/b, true",
    "r.test/a, r.test/a:1, true",
    "https://r.test:5000/v2/, r.test:5000/a, true",
    "[::1]:5000, [::1]:5000/a, true",
    "r.test/a, r.test/ab, false",
    "r.test, r.test.example/a, false",
    "r.test, r.test:5000/a, false",
    "r.test, r.test, false",
    "r.test/v2, r.test/a, false",
    "docker.io, nginx, true",
    "https://index.docker.io/v1/, shop/app, true",
    "registry-1.docker.io/shop, index.docker.io/shop/app, true",
    "docker.io/shop, registry.hub.docker.com/shop/app, true",
    "docker.io/shop, shop, false",
    "docker.io, localhost/a, false"
  })
  void a_prefix_covers_whole_parts_of_a_name(String label, String image, boolean covers) {
    assertThat(RegistryPrefix.covering(image).contains(RegistryPrefix.parse(label)))
        .isEqualTo(covers);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "/",
        "shop",
        "shop/app",
        "r.test/a:1",
        "r.test/*",
        "r.test//a",
        "me:hush@r.test"
      })
  void a_wrong_prefix_is_refused(String label) {
    assertThatThrownBy(() -> RegistryPrefix.parse(label))
        .hasMessageContaining("HOST[:PORT][/PATH]")
        .hasMessageNotContaining("hush");
  }

  private static String sent(byte[] file, String image) {
    return new String(
        RegistryAuth.decode(RegistryAccount.of(Payload.of(file)).authFor(image)), UTF_8);
  }

  @Test
  void files_of_all_editors_give_the_same_login() {
    assertThat(
            List.of(
                "me:p:ä".getBytes(UTF_8),
                "me:p:ä\n".getBytes(UTF_8),
                "\uFEFFme:p:ä\r\n".getBytes(UTF_8),
                "\uFEFFme:p:ä\r\n".getBytes(UTF_16LE)))
        .extracting(file -> sent(file, "r.test:5000/a"))
        .containsOnly(
            "{\"username\":\"me\",\"password\":\"p:ä\",\"serveraddress\":\"r.test:5000\"}");
  }

  @Test
  void a_password_may_be_json() {
    assertThat(sent("_json_key:{\n\"\\\"}\n".getBytes(UTF_8), "nginx"))
        .contains("{\\u000a\\u0022\\u005c\\u0022}\"", "https://index.docker.io/v1/");
  }

  @Test
  void other_content_is_refused_and_not_quoted() {
    for (String file :
        List.of(
            "hush",
            ":hush",
            "\uFEFF:hush",
            "hush:\r\n",
            "{\"auths\":\"hush\"}",
            "hush:".repeat(2_000))) {
      assertThatThrownBy(() -> sent(file.getBytes(UTF_8), "a"))
          .hasMessageContaining("USER:PASSWORD")
          .hasMessageNotContaining("hush");
    }
  }
}

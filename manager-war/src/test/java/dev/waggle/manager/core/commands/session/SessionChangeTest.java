package dev.waggle.manager.core.commands.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import org.junit.jupiter.api.Test;

/** A manager of a released version sends these changes to a newer leader. */
class SessionChangeTest {
  @Test
  void the_requester_is_read_from_its_released_field() {
    SessionChange link =
        read(
            "{\"Change\":{\"Link\":{\"ID\":\"%s\",\"Asker\":{\"Actor\":\"anna\"}}}}"
                .formatted("s".repeat(25)));
    SessionChange end = read("{\"Change\":{\"End\":{\"Asker\":{\"Actor\":\"bob\"}}}}");

    assertThat(((SessionChange.Link) link).requester().actor()).isEqualTo("anna");
    assertThat(((SessionChange.End) end).requester().actor()).isEqualTo("bob");
  }

  private static SessionChange read(String json) {
    return EngineJson.api()
        .fromJson(json.getBytes(UTF_8), SessionChange.RequestBody.class)
        .change();
  }
}

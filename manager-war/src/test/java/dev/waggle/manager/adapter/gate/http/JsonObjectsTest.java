package dev.waggle.manager.adapter.gate.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonObjectsTest {
  private static final String FIRST = "{\"a\":[{\"b\":\"}\\\"{\\\\\"}],\"ü\":{}}";

  @Test
  void elements_are_found_wherever_the_text_is_cut() {
    String text = "{\"[\":{\"n\":1},\"l\":[" + FIRST + ", {}],\"z\":{}}\n";
    for (int size = 1; size <= text.length(); size++) {
      assertThat(objects(text, true, size)).containsExactly(FIRST, "{}");
      assertThat(objects(text, false, size)).containsExactly(text.strip());
    }
  }

  @Test
  void what_is_too_large_or_breaks_off_passes_as_it_is() {
    String large = "{\"a\":\"" + "x".repeat(JsonObjects.MAX_BYTES) + "\",\"b\":[{}]}";

    assertThat(objects("[" + large + "," + FIRST + ",{\"a\":", true, 8_192)).containsExactly(FIRST);
    assertThat(
            new JsonObjects(false)
                .split(large.substring(0, large.length() - 1).getBytes(UTF_8), false))
        .as("it is not held until its end")
        .isNotEmpty();
  }

  private static List<String> objects(String text, boolean inLists, int size) {
    byte[] bytes = text.getBytes(UTF_8);
    JsonObjects splitter = new JsonObjects(inLists);
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    List<String> objects = new ArrayList<>();
    for (int at = 0; at < bytes.length; at += size) {
      int end = Math.min(bytes.length, at + size);
      for (JsonObjects.Part part :
          splitter.split(Arrays.copyOfRange(bytes, at, end), end == bytes.length)) {
        all.writeBytes(part.bytes());
        if (part.isObject()) {
          objects.add(new String(part.bytes(), UTF_8));
        }
      }
    }
    assertThat(all.toString(UTF_8)).isEqualTo(text);
    return objects;
  }
}

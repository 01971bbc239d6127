package dev.waggle.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ChecksummedJsonTest {
  record Kept(int format, String text) {}

  private static final Kept KEPT = new Kept(2, "ab, \"c\"");

  @Test
  void it_is_plain_json_and_comes_back_also_with_blanks_behind_it() {
    byte[] bytes = ChecksummedJson.toBytes(KEPT);
    assertThat(new String(bytes, StandardCharsets.UTF_8)).contains("\"Format\":2").endsWith("\"}");
    assertThat(EngineJson.log().fromJson(bytes, Kept.class)).isEqualTo(KEPT);
    byte[] padded = Arrays.copyOf(bytes, bytes.length + 2);
    Arrays.fill(padded, bytes.length, padded.length, (byte) ' ');
    assertThat(ChecksummedJson.fromBytes(padded, Kept.class)).isEqualTo(KEPT);
  }

  @Test
  void no_changed_bit_and_no_cut_is_believed() {
    byte[] whole = ChecksummedJson.toBytes(KEPT);
    for (int bit = 0; bit < 8 * whole.length; bit++) {
      byte[] changed = whole.clone();
      changed[bit / 8] ^= (byte) (1 << bit % 8);
      assertDamaged(changed);
    }
    for (int length = 0; length < whole.length; length++) {
      assertDamaged(Arrays.copyOf(whole, length));
    }
  }

  private static void assertDamaged(byte[] bytes) {
    assertThatThrownBy(() -> ChecksummedJson.fromBytes(bytes, Kept.class))
        .as(new String(bytes, StandardCharsets.UTF_8))
        .isInstanceOf(MalformedJsonException.class);
  }

  @Test
  void the_first_form_had_no_checksum() {
    byte[] first = EngineJson.log().toJsonBytes(new Kept(1, "a"));
    assertThat(ChecksummedJson.fromBytes(first, Kept.class)).isEqualTo(new Kept(1, "a"));
    assertThatThrownBy(() -> ChecksummedJson.toBytes(new Kept(1, "a")))
        .isInstanceOf(IllegalArgumentException.class);
  }
}

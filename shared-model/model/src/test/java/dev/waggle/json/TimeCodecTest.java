package dev.waggle.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimeCodecTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "-0001-12-31T23:59:59.9Z",
        "0000-01-01T00:00:00Z",
        "0001-01-01T00:00:00Z",
        "1969-12-31T23:59:59.000000001Z",
        "2024-02-29T10:20:30.1002Z",
        "9999-12-31T23:59:59.999999999Z",
        "+10000-01-01T00:00:00Z"
      })
  void a_time_is_written_without_trailing_zeros(String text) {
    assertThat(TimeCodec.text(Instant.parse(text))).isEqualTo(text);
  }

  @Test
  void any_time_is_written_as_the_jdk_does() {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      int unit = (int) Math.pow(10, random.nextInt(10));
      Instant time =
          Instant.ofEpochSecond(
              random.nextLong(-70_000_000_000L, 260_000_000_000L),
              random.nextInt(1_000_000_000) / unit * unit);

      assertThat(TimeCodec.text(time))
          .isEqualTo(time.toString().replaceFirst("(\\.\\d*[1-9])0+Z", "$1Z"));
    }
  }
}

package dev.waggle.manager.core.reading.lists;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.state.decision.RejectedException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PruneFilterTest {
  private static final OffsetDateTime NOW = OffsetDateTime.parse("2026-03-02T12:00:00+01:00");

  private static PruneFilter of(String key, String... values) {
    return PruneFilter.of(Map.of(key, List.of(values)), NOW).orThrow();
  }

  @ParameterizedTest
  @CsvSource({
    "1h30m, 2026-03-02T09:30:00Z",
    "1.5s500ms, 2026-03-02T10:59:58Z",
    "86400.5, 1970-01-02T00:00:00.500Z",
    "2026-03-01, 2026-02-28T23:00:00Z",
    "2026-03-01T08, 2026-03-01T07:00:00Z",
    "2026-03-01T08:15:30-02:00, 2026-03-01T10:15:30Z"
  })
  void until_is_a_duration_a_unix_time_or_a_date(String until, Instant last) {
    assertThat(of("until", until).prunes(last, Map.of())).isTrue();
    assertThat(of("until", until).prunes(last.plusMillis(1), Map.of())).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"until, 3d", "until, ''", "until, 2026-13-01", "name, x"})
  void a_filter_that_is_not_understood_is_refused(String key, String value) {
    assertThatThrownBy(() -> of(key, value)).isInstanceOf(RejectedException.class);
  }

  @Test
  void all_labels_of_a_key_must_fit() {
    Map<String, String> labels = Map.of("a", "1", "b", "2");

    assertThat(of("label", "a", "b=2").prunes(Instant.EPOCH, labels)).isTrue();
    assertThat(of("label", "a", "b=").prunes(Instant.EPOCH, labels)).isFalse();
    assertThat(of("label!", "a", "b=2").prunes(Instant.EPOCH, labels)).isFalse();
    assertThat(of("label!", "a", "c").prunes(Instant.EPOCH, labels)).isTrue();
  }
}

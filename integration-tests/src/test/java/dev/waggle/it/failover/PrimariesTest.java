package dev.waggle.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.failover.Writer.Ack;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrimariesTest {
  private static final Ack PROMOTED = new Ack(20, 30, "0000000A/pg-2", "row");

  @Test
  void a_late_answer_of_the_old_primary_is_no_overlap() {
    assertThat(Primaries.overlap(List.of(PROMOTED, new Ack(10, 40, "00000009/pg-1", "late"))))
        .isEmpty();
  }

  @Test
  void the_old_primary_must_not_acknowledge_a_later_write() {
    assertThat(Primaries.overlap(List.of(PROMOTED, new Ack(31, 40, "00000009/pg-1", "stale"))))
        .isPresent();
  }

  @Test
  void two_members_must_not_share_a_timeline() {
    assertThat(Primaries.overlap(List.of(PROMOTED, new Ack(1, 2, "0000000A/pg-3", "twin"))))
        .isPresent();
  }
}

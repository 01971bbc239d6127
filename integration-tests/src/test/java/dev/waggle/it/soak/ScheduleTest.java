package dev.waggle.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.soak.Event.Kind;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduleTest {
  @Test
  void the_seed_decides_the_events() {
    assertThat(new Schedule(7).nextRound())
        .isEqualTo(new Schedule(7).nextRound())
        .isNotEqualTo(new Schedule(8).nextRound());
  }

  @Test
  void rounds_differ() {
    Schedule schedule = new Schedule(7);
    assertThat(schedule.nextRound()).isNotEqualTo(schedule.nextRound());
  }

  @Test
  void a_run_of_one_round_has_every_kind() {
    assertThat(
            Stream.of(Schedule.OPENING, new Schedule(7).nextRound(), Schedule.CLOSING)
                .flatMap(List::stream)
                .map(Event::kind))
        .containsOnly(Kind.values());
  }

  @Test
  void no_round_restarts_all_nodes_or_renews_their_certificates() {
    assertThat(new Schedule(7).nextRound())
        .extracting(Event::kind)
        .doesNotContain(Kind.BLACKOUT, Kind.ROTATE_CA);
  }
}

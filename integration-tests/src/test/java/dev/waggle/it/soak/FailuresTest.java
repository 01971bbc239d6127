package dev.waggle.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FailuresTest {
  private static final int STRUCK = 2;
  private static final int OTHER = 3;
  private static final long FAILOVER = 100 + Outage.FAILOVER.toSeconds();
  private static final long RECOVERY = 200 + Outage.RECOVERY.toSeconds();

  /** Returns a fault that starts at second 100 and ends at second 200. */
  private static Episode fault(boolean everywhere, long end) {
    return new Episode(
        "fault", at(90), at(end), Optional.of(new Outage(STRUCK, everywhere, at(100), at(200))));
  }

  private static Instant at(long second) {
    return Instant.ofEpochSecond(second);
  }

  private static Request failed(int machine, long second) {
    return new Request(at(second), at(second + 2), machine, 1, false, "refused");
  }

  private static boolean excused(Episode episode, int machine, long second) {
    return new Failures(List.of(episode), List.of(failed(machine, second))).unexpected().isEmpty();
  }

  @Test
  void without_an_outage_no_request_may_fail() {
    assertThat(excused(new Episode("deploy", at(90), at(200), Optional.empty()), OTHER, 100))
        .isFalse();
  }

  @Test
  void a_fault_excuses_a_request_under_way_but_no_earlier_one() {
    assertThat(excused(fault(false, 999), OTHER, 99)).isTrue();
    assertThat(excused(fault(false, 999), OTHER, 97)).isFalse();
  }

  @Test
  void the_other_machines_must_serve_while_the_struck_one_is_still_away() {
    assertThat(excused(fault(false, 999), OTHER, FAILOVER)).isTrue();
    assertThat(excused(fault(false, 999), OTHER, FAILOVER + 1)).isFalse();
    assertThat(excused(fault(false, 999), STRUCK, RECOVERY)).isTrue();
    assertThat(excused(fault(false, 999), STRUCK, RECOVERY + 1)).isFalse();
  }

  @Test
  void a_fault_that_hits_all_machines_gives_each_the_time_of_a_recovery() {
    assertThat(excused(fault(true, 999), OTHER, RECOVERY)).isTrue();
    assertThat(excused(fault(true, 999), OTHER, RECOVERY + 1)).isFalse();
  }

  @Test
  void what_is_left_of_a_bound_excuses_nothing_after_the_recovery() {
    assertThat(excused(fault(true, 220), STRUCK, 221)).isFalse();
  }

  @Test
  void only_an_acknowledged_row_can_be_lost() {
    List<Request> requests =
        List.of(
            Request.parse("0 1 1 1 ok 1/1/1"),
            Request.parse("0 1 2 2 ok 1/1/1"),
            Request.parse("0 1 3 3 failed 503 no database"),
            Request.parse("0 1 4 0 ok 1/1/1"));
    assertThat(new Failures(List.of(), requests).lost(Set.of(1L))).containsExactly(2L);
  }

  @Test
  void the_table_shows_the_last_failures_against_their_bounds() {
    List<Request> requests = List.of(failed(STRUCK, 210), failed(OTHER, 105), failed(OTHER, 190));
    assertThat(new Failures(List.of(fault(false, 240)), requests).table().get(1))
        .isEqualToNormalizingWhitespace("fault 150 s 3 3 1 110/220 s 90/60 s");
  }
}

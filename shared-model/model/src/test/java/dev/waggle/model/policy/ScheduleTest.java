package dev.waggle.model.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScheduleTest {
  private static Stream<Instant> after(String expression, String zone, Instant instant) {
    return new Schedule(expression, zone, false, Duration.ofHours(1)).after(instant);
  }

  private static Instant utc(String minute) {
    return Instant.parse(minute + ":00Z");
  }

  /** Berlin leaves out 02:00 to 03:00 on 28 March 2027, and repeats it on 31 October. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          @weekly          | UTC           | 2027-01-01T00:00 | 2027-01-03T00:00 | 2027-01-10T00:00
          0 0 * * sat-sun  | UTC           | 2027-01-01T00:00 | 2027-01-02T00:00 | 2027-01-03T00:00
          0 0 13 * fri     | UTC           | 2027-01-09T00:00 | 2027-01-13T00:00 | 2027-01-15T00:00
          0 0 */2 * 7      | UTC           | 2027-01-01T00:00 | 2027-01-03T00:00 | 2027-01-17T00:00
          10/40 1 * * *    | Asia/Kolkata  | 2027-01-01T00:00 | 2027-01-01T19:40 | 2027-01-01T20:20
          0 0 29 feb *     | Europe/Berlin | 2095-01-01T00:00 | 2096-02-28T23:00 | 2104-02-28T23:00
          15,30 2 * * *    | Europe/Berlin | 2027-03-28T00:00 | 2027-03-28T01:00 | 2027-03-29T00:15
          30 2 * * *       | Europe/Berlin | 2027-10-31T00:00 | 2027-10-31T00:30 | 2027-11-01T01:30
          30 * * * *       | Europe/Berlin | 2027-10-31T00:00 | 2027-10-31T00:30 | 2027-10-31T01:30
          30 * * * *       | Europe/Berlin | 2027-03-28T00:00 | 2027-03-28T00:30 | 2027-03-28T01:30
          """)
  void the_next_two_instants(
      String expression, String zone, String from, String first, String second) {
    assertThat(after(expression, zone, utc(from)).limit(2))
        .containsExactly(utc(first), utc(second));
  }

  @Test
  void manual_and_an_unknown_zone_have_none() {
    assertThat(after("manual", "UTC", Instant.EPOCH)).isEmpty();
    assertThat(after("@daily", "Mars/Olympus", Instant.EPOCH)).isEmpty();
  }

  /** The reference is a daemon that wakes each minute and runs each local time once. */
  @ParameterizedTest
  @ValueSource(strings = {"Europe/Berlin", "America/Santiago", "Australia/Lord_Howe"})
  void it_agrees_with_a_plain_search_around_changes_of_summer_time(String name) {
    SplittableRandom random = new SplittableRandom(1);
    ZoneId zone = ZoneId.of(name);
    for (int round = 0; round < 100; round++) {
      int step = random.nextInt(1, 61);
      int hour = random.nextInt(23, 28) % 24;
      boolean anyHour = random.nextInt(3) == 0;
      Predicate<LocalDateTime> matches =
          time -> time.getMinute() % step == 0 && (anyHour || time.getHour() == hour);
      Instant from =
          zone.getRules()
              .nextTransition(utc("2027-01-01T00:00").plus(Duration.ofDays(round * 50L)))
              .getInstant()
              .minus(Duration.ofHours(6));
      Instant end = from.plus(Duration.ofHours(30));
      List<Instant> expected = new ArrayList<>();
      LocalDateTime seen = LocalDateTime.ofInstant(from, zone);
      for (Instant at = from.plusSeconds(60); at.isBefore(end); at = at.plusSeconds(60)) {
        LocalDateTime local = LocalDateTime.ofInstant(at, zone);
        boolean passed = false;
        while (seen.isBefore(local)) {
          seen = seen.plusMinutes(1);
          passed |= matches.test(seen);
        }
        if (anyHour ? matches.test(local) : passed) {
          expected.add(at);
        }
      }
      String expression = "*/" + step + " " + (anyHour ? "*" : hour) + " * * *";
      assertThat(after(expression, name, from).takeWhile(end::isAfter).toList())
          .as(expression)
          .isEqualTo(expected);
    }
  }
}

package dev.waggle.model.policy;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.zone.ZoneRules;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * When a job runs.
 *
 * @param replaces whether a new run stops one that is under way; else it is skipped
 * @param late how late a run may begin
 */
public record Schedule(String expression, String zone, boolean replaces, Duration late) {
  static final String MANUAL = "manual";

  private static final DateTimeFormatter MINUTE =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm", Locale.ROOT);

  public boolean isManual() {
    return expression.equals(MANUAL);
  }

  /** The endless run times after {@code instant}. None if manual, or the zone is unknown. */
  public Stream<Instant> after(Instant instant) {
    Optional<ZoneRules> rules = zoneId().map(ZoneId::getRules);
    if (isManual() || rules.isEmpty()) {
      return Stream.empty();
    }
    CronExpression cron = CronExpression.parse(expression);
    return Stream.iterate(instant, last -> cron.next(last, rules.get())).skip(1);
  }

  /** When a success has become too old: at the second time after it, or a day after the first. */
  public Optional<Instant> overdueAt(Instant success) {
    return after(success)
        .limit(2)
        .reduce(
            (first, second) -> Collections.min(List.of(second, first.plus(Duration.ofDays(1)))));
  }

  public boolean hasSameTimes(Schedule other) {
    return expression.equals(other.expression) && zone.equals(other.zone);
  }

  /** Formats a time as {@code 2027-01-04 03:15 Europe/Berlin}. */
  public String show(Instant instant) {
    ZoneId shown = zoneId().orElse(ZoneId.of("UTC"));
    return MINUTE.format(instant.atZone(shown)) + " " + shown;
  }

  /** Returns empty if this manager's JDK is too old to know the zone. */
  private Optional<ZoneId> zoneId() {
    try {
      return Optional.of(ZoneId.of(zone));
    } catch (DateTimeException _) {
      return Optional.empty();
    }
  }
}

package dev.waggle.model.policy;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.Arrays;
import java.util.Map;

/**
 * A crontab(5) expression, with each of its five fields as a bit set.
 *
 * @param eitherDay neither day nor weekday starts with {@code *}, so either may match
 * @param followsRealTime the hour starts with {@code *}. Otherwise a time that daylight saving
 *     skips fires at the end of the gap, and a repeated time fires once
 */
record CronExpression(
    long minutes,
    long hours,
    long days,
    long months,
    long weekdays,
    boolean eitherDay,
    boolean followsRealTime) {
  private static final Map<String, String> MACROS =
      Map.of(
          "@hourly",
          "0 * * * *",
          "@daily",
          "0 0 * * *",
          "@midnight",
          "0 0 * * *",
          "@weekly",
          "0 0 * * 0",
          "@monthly",
          "0 0 1 * *",
          "@yearly",
          "0 0 1 1 *",
          "@annually",
          "0 0 1 1 *");

  /**
   * @param text in lower case, with single blanks
   */
  static CronExpression parse(String text) {
    String[] fields = MACROS.getOrDefault(text, text).split(" ", -1);
    BadValue.unless(
        !fields[0].contains("tz="), "name the zone in the label " + Label.CRON_ZONE.key());
    BadValue.unless(fields.length != 6, "it has six fields: leave out the seconds");
    BadValue.unless(
        fields.length == 5,
        "write five fields (minute, hour, day, month, weekday), or one of @hourly, @daily, @weekly, @monthly, @yearly and manual");
    CronExpression cron =
        new CronExpression(
            CronField.MINUTE.parse(fields[0]),
            CronField.HOUR.parse(fields[1]),
            CronField.DAY.parse(fields[2]),
            CronField.MONTH.parse(fields[3]),
            CronField.WEEKDAY.parse(fields[4]),
            !isAny(fields[2]) && !isAny(fields[4]),
            isAny(fields[1]));
    BadValue.unless(cron.matchesAnyDate(), "this date never comes");
    return cron;
  }

  private static boolean isAny(String field) {
    return field.startsWith("*") || field.startsWith("?");
  }

  /** Whether any date matches. Ignores weekdays: each date falls on each one in some year. */
  private boolean matchesAnyDate() {
    return eitherDay
        || Arrays.stream(Month.values())
            .anyMatch(month ->
                has(months, month.getValue())
                    && Long.numberOfTrailingZeros(days) <= month.maxLength());
  }

  /** Returns the first match after {@code after}. Searches one UTC offset period at a time. */
  Instant next(Instant after, ZoneRules zone) {
    Instant periodStart = after;
    LocalDateTime from =
        LocalDateTime.ofInstant(after, zone.getOffset(after))
            .truncatedTo(ChronoUnit.MINUTES)
            .plusMinutes(1);
    while (true) {
      ZoneOffset offset = zone.getOffset(periodStart);
      ZoneOffsetTransition end = zone.nextTransition(periodStart);
      LocalDateTime found = firstFrom(from);
      if (end == null || found.isBefore(end.getDateTimeBefore())) {
        if (followsRealTime || zone.getOffset(found).equals(offset)) {
          return found.toInstant(offset);
        }
        from = found.plusMinutes(1); // the second pass through a repeated hour
      } else if (!followsRealTime && found.isBefore(end.getDateTimeAfter())) {
        return end.getInstant();
      } else {
        periodStart = end.getInstant();
        from = end.getDateTimeAfter();
      }
    }
  }

  private LocalDateTime firstFrom(LocalDateTime from) {
    LocalDateTime time = from;
    while (true) {
      if (!matchesDate(time.toLocalDate())) {
        time = time.toLocalDate().plusDays(1).atStartOfDay();
      } else if (!has(hours, time.getHour())) {
        time = time.truncatedTo(ChronoUnit.HOURS).plusHours(1);
      } else if (!has(minutes, time.getMinute())) {
        time = time.plusMinutes(1);
      } else {
        return time;
      }
    }
  }

  private boolean matchesDate(LocalDate date) {
    boolean day = has(days, date.getDayOfMonth());
    boolean weekday = has(weekdays, date.getDayOfWeek().getValue());
    return has(months, date.getMonthValue()) && (eitherDay ? day || weekday : day && weekday);
  }

  private static boolean has(long bits, int value) {
    return (bits >> value & 1) != 0;
  }
}

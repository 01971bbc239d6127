package dev.waggle.model.policy;

import dev.waggle.model.validation.GoText;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A field of a cron expression: lists of numbers, names and ranges, with steps. */
enum CronField {
  MINUTE(0, 59, ""),
  HOUR(0, 23, ""),
  DAY(1, 31, ""),
  MONTH(1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"),
  /** Sunday is 0 and 7. */
  WEEKDAY(0, 7, "sun mon tue wed thu fri sat");

  private static final Pattern ITEM =
      Pattern.compile("(?:[*?]|(\\w+)(?:-(\\w+))?)(?:/(\\d{1,4}))?");

  private final int first;
  private final int last;
  private final String names;

  CronField(int first, int last, String names) {
    this.first = first;
    this.last = last;
    this.names = names;
  }

  /** Returns the matching values as a bit set. */
  long parse(String field) {
    return Arrays.stream(field.split(",", -1)).mapToLong(this::item).reduce(0, (a, b) -> a | b);
  }

  private long item(String text) {
    Matcher item = ITEM.matcher(text);
    BadValue.unless(item.matches(), notInRange(text));
    int step = item.group(3) == null ? 1 : Integer.parseInt(item.group(3));
    int from = item.group(1) == null ? first : value(item.group(1));
    int to = item.group(1) == null || item.group(3) != null ? last : from;
    if (item.group(2) != null) {
      to = value(item.group(2));
      to = this == WEEKDAY && to == 0 && from > 0 ? last : to;
    }
    BadValue.unless(from <= to, "the range " + text + " ends before it begins: write two ranges");
    BadValue.unless(
        step >= 1 && step <= last - first + 1,
        "the step of %s must be from 1 to %d".formatted(text, last - first + 1));
    long bits = 0;
    for (int value = from; value <= to; value += step) {
      bits |= 1L << (this == WEEKDAY && value == 0 ? last : value);
    }
    return bits;
  }

  private int value(String text) {
    int value =
        text.matches("\\d{1,4}")
            ? Integer.parseInt(text)
            : first + List.of(names.split(" ")).indexOf(text);
    BadValue.unless(value >= first && value <= last, notInRange(text));
    return value;
  }

  private String notInRange(String text) {
    return "the %s must be from %d to %d, not %s"
        .formatted(name().toLowerCase(Locale.ROOT), first, last, GoText.quoted(text));
  }
}

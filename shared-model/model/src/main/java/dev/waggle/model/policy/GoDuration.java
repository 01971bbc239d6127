package dev.waggle.model.policy;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Durations as the docker command takes them: {@code 90s}, {@code 1h30m}, {@code 1.5h}. */
public final class GoDuration {
  private static final Pattern PART = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)(ms|s|m|h)");
  private static final Pattern WHOLE = Pattern.compile("(?:" + PART + "){1,4}");
  private static final Pattern DAYS = Pattern.compile("^(\\d{1,6})[dD]");

  private GoDuration() {}

  public static Optional<Duration> parse(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    return PART.matcher(WHOLE.matcher(lower).matches() ? lower : "")
        .results()
        .map(part ->
            Duration.ofMillis(
                Math.round(Double.parseDouble(part.group(1)) * unitMillis(part.group(2)))))
        .reduce(Duration::plus);
  }

  /** Also takes whole days, as in {@code 7d} and {@code 1d12h}, which Docker does not. */
  public static Optional<Duration> withDays(String text) {
    return parse(DAYS.matcher(text).replaceFirst(days -> Long.parseLong(days.group(1)) * 24 + "h"));
  }

  public static long unitMillis(String unit) {
    return switch (unit) {
      case "h" -> 3_600_000;
      case "m" -> 60_000;
      case "s" -> 1_000;
      default -> 1;
    };
  }
}

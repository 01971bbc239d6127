package dev.waggle.cli.stack.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Matches;
import dev.waggle.model.policy.GoDuration;
import dev.waggle.protocol.logs.LogSearch;
import java.math.BigDecimal;
import java.net.URLEncoder;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The options that make {@code stack logs} a search, which also finds the lines of removed tasks.
 */
public final class SearchOptions {
  private static final String COUNT = "\\d{1,3}|1000";
  private static final String COUNT_EXPECTED = "a number of lines, up to 1000";

  @Option(names = "--since", paramLabel = "TIME")
  Optional<String> since = Optional.empty();

  @Option(names = "--until", paramLabel = "TIME")
  Optional<String> until = Optional.empty();

  @Option(names = "--grep", paramLabel = "TEXT")
  @Matches(regex = "[^\\n]{1,1000}", expected = "one line of text, up to 1000 characters")
  Optional<String> grep = Optional.empty();

  @Option(names = {"-i", "--ignore-case"})
  boolean ignoreCase;

  @Option(
      names = {"-A", "--after-context"},
      paramLabel = "N")
  @Matches(regex = COUNT, expected = COUNT_EXPECTED)
  Optional<String> after = Optional.empty();

  @Option(
      names = {"-B", "--before-context"},
      paramLabel = "N")
  @Matches(regex = COUNT, expected = COUNT_EXPECTED)
  Optional<String> before = Optional.empty();

  @Option(
      names = {"-C", "--around"},
      paramLabel = "N")
  @Matches(regex = COUNT, expected = COUNT_EXPECTED)
  Optional<String> around = Optional.empty();

  boolean isSearch() {
    return since.isPresent() || until.isPresent() || grep.isPresent();
  }

  /** Checks the options. Durations count back from {@code now}. */
  LogSearch.Lines lines(Instant now) {
    if (grep.isEmpty() && (ignoreCase || after.or(() -> before).or(() -> around).isPresent())) {
      throw Failure.usage("-i, -A, -B and -C need --grep TEXT");
    }
    LogSearch.Lines lines =
        new LogSearch.Lines(
            since.map(text -> nanos("--since", text, now)).orElse(0L),
            until.map(text -> nanos("--until", text, now)).orElse(LogSearch.Lines.NO_END),
            grep.orElse(""),
            ignoreCase,
            Integer.parseInt(before.or(() -> around).orElse("0")),
            Integer.parseInt(after.or(() -> around).orElse("0")));
    if (lines.untilNanos() < lines.sinceNanos()) {
      throw Failure.usage("--until is before --since: give a range like --since 3d --until 2d");
    }
    return lines;
  }

  static String query(LogSearch.Lines lines) {
    return "since=%s&until=%s&grep=%s&ignoreCase=%s&before=%s&after=%s"
        .formatted(
            seconds(lines.sinceNanos()),
            lines.untilNanos() == LogSearch.Lines.NO_END ? "" : seconds(lines.untilNanos()),
            URLEncoder.encode(lines.text(), UTF_8),
            lines.ignoreCase(),
            lines.before(),
            lines.after());
  }

  static String seconds(long nanos) {
    return BigDecimal.valueOf(nanos, 9).stripTrailingZeros().toPlainString();
  }

  private static long nanos(String option, String text, Instant now) {
    BigDecimal seconds;
    if (text.matches("\\d+(\\.\\d+)?")) {
      seconds = new BigDecimal(text);
    } else {
      Instant time = GoDuration.withDays(text).map(now::minus).orElseGet(() -> time(option, text));
      seconds =
          BigDecimal.valueOf(time.getEpochSecond()).add(BigDecimal.valueOf(time.getNano(), 9));
    }
    return seconds
        .movePointRight(9)
        .max(BigDecimal.ZERO)
        .min(BigDecimal.valueOf(Long.MAX_VALUE))
        .longValue();
  }

  private static Instant time(String option, String text) {
    String iso = text.strip().replace(' ', 'T').toUpperCase(Locale.ROOT);
    try {
      return DateTimeFormatter.ISO_DATE_TIME
          .withZone(ZoneId.systemDefault())
          .parse(iso.contains("T") ? iso : iso + "T00:00", Instant::from);
    } catch (DateTimeException _) {
      throw Failure.usage(option + " needs a duration or a time, like 10m or 2026-01-02T13:23:37Z");
    }
  }
}

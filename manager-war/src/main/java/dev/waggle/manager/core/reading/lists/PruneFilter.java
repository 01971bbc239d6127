package dev.waggle.manager.core.reading.lists;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.policy.GoDuration;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The filters of a prune: {@code label}, {@code label!} and {@code until}. */
public final class PruneFilter {
  /** The filter key that excludes objects which have all of the given labels. */
  public static final String EXCLUDE_KEY = "label!";

  private static final Pattern SPAN = Pattern.compile("([0-9]{1,9}(?:\\.[0-9]*)?)(h|ms|m|s)");
  private static final Pattern EPOCH = Pattern.compile("[0-9]{1,12}(\\.[0-9]+)?");
  private static final Pattern DATE = Pattern.compile("([0-9-]{10})(T[0-9:.]+)?(Z|[+-][0-9:]+)?");

  private final FilteredList filters;
  private final Instant until;

  private PruneFilter(FilteredList filters, Instant until) {
    this.filters = filters;
    this.until = until;
  }

  /**
   * Refuses unknown keys and times that it cannot read.
   *
   * @param now a duration counts back from it, and a time without a zone takes its offset
   */
  public static Verdict<PruneFilter> of(Map<String, List<String>> given, OffsetDateTime now) {
    FilteredList filters = new FilteredList(given);
    Optional<Rejection> unknown = filters.unknownKey(Set.of("label", EXCLUDE_KEY, "until"));
    if (unknown.isPresent()) {
      return Verdict.refused(unknown.get());
    }
    List<String> times = filters.values("until");
    if (times.size() > 1) {
      return Verdict.refused(Rejection.badParameter("more than one until filter specified"));
    }
    Optional<Instant> until =
        times.isEmpty() ? Optional.of(Instant.MAX) : time(times.getFirst(), now);
    return until.isPresent()
        ? Verdict.accepted(new PruneFilter(filters, until.get()))
        : Verdict.refused(
            Rejection.badParameter(
                "failed to parse value as time or duration: \"" + times.getFirst() + "\""));
  }

  /** Whether an unused object with this creation time and these labels is pruned. */
  public boolean prunes(Instant created, Map<String, String> labels) {
    return !created.isAfter(until)
        && filters.exactLabels("label", labels)
        && !(filters.isSet(EXCLUDE_KEY) && filters.exactLabels(EXCLUDE_KEY, labels));
  }

  private static Optional<Instant> time(String text, OffsetDateTime now) {
    if (EPOCH.matcher(text).matches()) {
      return Optional.of(Instant.ofEpochMilli((long) (Double.parseDouble(text) * 1_000)));
    }
    if (!text.isEmpty() && SPAN.matcher(text).replaceAll("").isEmpty()) {
      double millis =
          SPAN.matcher(text)
              .results()
              .mapToDouble(
                  part -> Double.parseDouble(part.group(1)) * GoDuration.unitMillis(part.group(2)))
              .sum();
      return Optional.of(now.toInstant().minusMillis((long) millis));
    }
    Matcher date = DATE.matcher(text);
    if (!date.matches()) {
      return Optional.empty();
    }
    String clock = Objects.requireNonNullElse(date.group(2), "T00");
    String zone = Objects.requireNonNullElse(date.group(3), now.getOffset().getId());
    try {
      return Optional.of(
          OffsetDateTime.parse(date.group(1) + clock + (clock.contains(":") ? "" : ":00") + zone)
              .toInstant());
    } catch (DateTimeException _) {
      return Optional.empty();
    }
  }
}

package dev.waggle.manager.core.reading.history;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A changed part of a spec, parsed from the text that {@link SpecChanges} wrote into a history row.
 * Released versions have stored these texts, so their format stays.
 *
 * @param from empty, like {@code to}, for a part whose values are not recorded
 */
public record ChangedPart(String name, Optional<String> from, Optional<String> to) {
  public static final String REPLICAS = "replicas";
  public static final String IMAGE = "image";
  public static final String ROLE = "role";
  public static final String AVAILABILITY = "availability";

  /** For a service, the first changed keys may follow in parentheses. */
  public static final String LABELS = "labels";

  /** A prefix, followed by the name of the volume. */
  public static final String PINNED = "pinned volume ";

  /** The whole change text of a secret or config that was superseded by a new version. */
  public static final String REPLACED = "replaced";

  private static final Pattern WITH_VALUES =
      Pattern.compile("(replicas|image|role|availability) (\\S+) to (\\S+)");

  public static List<ChangedPart> of(HistoryRow row) {
    return row.facts().changed().stream()
        .flatMap(text -> Stream.of(text.split(", ", -1)))
        .map(ChangedPart::parse)
        .toList();
  }

  public static boolean isReplacement(HistoryRow row) {
    return row.facts().changed().equals(Optional.of(REPLACED));
  }

  /** The name without the keys of labels. */
  public String kind() {
    return name.startsWith(LABELS + " (") ? LABELS : name;
  }

  private static ChangedPart parse(String text) {
    Matcher part = WITH_VALUES.matcher(text);
    return part.matches()
        ? new ChangedPart(part.group(1), Optional.of(part.group(2)), Optional.of(part.group(3)))
        : new ChangedPart(text, Optional.empty(), Optional.empty());
  }
}

package dev.waggle.model.policy;

import dev.waggle.model.spec.service.ServiceSpec;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How the sites of a service are checked.
 *
 * @param checks a path or {@code off} by host name; the empty name stands for all others
 * @param grace how long a deploy waits for an answer
 */
public record SiteLabels(Map<String, String> checks, Optional<Duration> grace) {
  private static final String OFF = "off";

  /** The pattern of one site's check: {@code off}, or a path. */
  public static final String ONE_CHECK = "(?i:off)|/[\\x21-\\x7e&&[^#]]*";

  private static final Pattern CHECK = Pattern.compile("(?:([\\w.-]+)=)?(" + ONE_CHECK + ")");

  public static SiteLabels of(ServiceSpec spec) {
    return read(new LabelReader(spec.labelsOrEmpty(), Label.Owner.SERVICE));
  }

  static SiteLabels read(LabelReader reader) {
    return new SiteLabels(
        reader.read(Label.SITE_CHECK, SiteLabels::parseChecks).orElse(Map.of()),
        reader.read(Label.SITE_GRACE, value -> LabelReader.duration(value, "1s", "30m")));
  }

  /** Says why the text is no grace period. */
  public static Optional<String> graceFault(String text) {
    LabelReader reader = new LabelReader(Map.of(Label.SITE_GRACE.key(), text), Label.Owner.SERVICE);
    read(reader);
    return reader.faults().stream().findFirst().map(LabelFault::reason);
  }

  public boolean isOff(String host) {
    return check(host).equalsIgnoreCase(OFF);
  }

  public Optional<String> path(String host) {
    return Optional.of(check(host)).filter(path -> path.startsWith("/"));
  }

  private String check(String host) {
    return checks.getOrDefault(host, checks.getOrDefault("", ""));
  }

  private static Map<String, String> parseChecks(String value) {
    Map<String, String> checks = new TreeMap<>();
    for (String word : value.split("\\s+", -1)) {
      Matcher check = CHECK.matcher(word);
      BadValue.unless(
          check.matches(), "it must be a path, off, or a list such as a.example=/up b.example=off");
      checks.put(
          Objects.requireNonNullElse(check.group(1), "").toLowerCase(Locale.ROOT), check.group(2));
    }
    return checks;
  }
}

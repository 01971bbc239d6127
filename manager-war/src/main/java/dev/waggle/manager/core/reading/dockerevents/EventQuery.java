package dev.waggle.manager.core.reading.dockerevents;

import dev.waggle.manager.core.state.decision.RejectedException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a client of {@code /events} asks for. As in Docker, unknown filters are ignored. */
public record EventQuery(
    Optional<Instant> since, Optional<Instant> until, Map<String, List<String>> filters) {
  private static final Pattern SECONDS = Pattern.compile("([+-]?\\d{1,18})(?:\\.(\\d{1,18}))?");
  private static final long MAX_SECONDS = 253_402_300_800L;

  /** Go's zero time, which clients send to mean "not set". */
  private static final Instant NO_TIME = Instant.parse("0001-01-01T00:00:00Z");

  private static final Set<String> SWARM_TYPES = Set.of("service", "node", "secret", "config");

  /** Docker matches these filters against the id and the name, whatever the event's type. */
  private static final List<String> OBJECT_KEYS =
      List.of(
          "service",
          "node",
          "secret",
          "config",
          "network",
          "container",
          "volume",
          "plugin",
          "daemon");

  public EventQuery {
    filters = Map.copyOf(filters);
  }

  /**
   * Reads the parameters; a time is {@code seconds[.fraction]} since 1970, or empty.
   *
   * @throws RejectedException with Docker's message
   */
  public static EventQuery parse(String since, String until, Map<String, List<String>> filters) {
    Optional<Instant> from = time("since", since);
    Optional<Instant> to = time("until", until);
    if (from.isPresent() && to.isPresent() && from.get().isAfter(to.get())) {
      throw RejectedException.badParameter(
          "`since` time (" + since + ") cannot be after `until` time (" + until + ")");
    }
    return new EventQuery(from, to, filters);
  }

  private static Optional<Instant> time(String name, String text) {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    Matcher match = SECONDS.matcher(text);
    if (!match.matches()) {
      throw RejectedException.badParameter(
          "invalid value for '"
              + name
              + "': strconv.ParseInt: parsing \""
              + text
              + "\": invalid syntax");
    }
    long seconds = Math.clamp(Long.parseLong(match.group(1)), -MAX_SECONDS, MAX_SECONDS);
    String fraction = (match.group(2) == null ? "" : match.group(2)) + "000000000";
    return Optional.of(Instant.ofEpochSecond(seconds, Long.parseLong(fraction.substring(0, 9))))
        .filter(time -> !time.equals(NO_TIME));
  }

  /** Returns whether the query asks for past events. */
  public boolean replays() {
    return since.isPresent() || until.isPresent();
  }

  /** Whether an event from before the request lies in the time that is asked for. */
  public boolean covers(Instant time) {
    return replays()
        && since.filter(time::isBefore).isEmpty()
        && until.filter(time::isAfter).isEmpty();
  }

  /** Whether an event of the host's engine can pass the filters. */
  public boolean includesEngine() {
    return passes("scope", "local"::equals) && passes("type", type -> !SWARM_TYPES.contains(type));
  }

  public boolean matches(SwarmEvent event) {
    return passes("scope", "swarm"::equals)
        && passes("type", event.type()::equals)
        && passes("event", event.action()::equals)
        && passes("image", event.id()::equals)
        && matchesActor(event.id(), event.attributes());
  }

  /** Whether the object of an event passes the filters for objects and labels. */
  public boolean matchesActor(String id, Map<String, String> attributes) {
    String name = attributes.getOrDefault("name", "");
    return OBJECT_KEYS.stream()
            .allMatch(key -> passes(key, start -> id.startsWith(start) || name.startsWith(start)))
        && filters.getOrDefault("label", List.of()).stream()
            .allMatch(label -> hasLabel(attributes, label));
  }

  private static boolean hasLabel(Map<String, String> attributes, String label) {
    String[] pair = label.split("=", 2);
    String value = attributes.get(pair[0]);
    return value != null && (pair.length == 1 || pair[1].equals(value));
  }

  private boolean passes(String key, Predicate<String> test) {
    List<String> values = filters.getOrDefault(key, List.of());
    return values.isEmpty() || values.stream().anyMatch(test);
  }
}

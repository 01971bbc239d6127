package dev.waggle.manager.core.reading.lists;

import dev.waggle.manager.core.state.Rejection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The filters of a list request. Every key must match with any one of its values. For labels, all
 * values must match.
 */
final class FilteredList {
  private final Map<String, List<String>> filters;

  FilteredList(Map<String, List<String>> filters) {
    this.filters = filters;
  }

  Optional<Rejection> unknownKey(Set<String> known) {
    return filters.keySet().stream()
        .filter(key -> !known.contains(key))
        .findFirst()
        .map(key -> Rejection.badParameter("invalid filter '" + key + "'"));
  }

  /** Returns a rejection if a value of {@code key} is not a known one. */
  Optional<Rejection> unknownValue(String key, String description, Predicate<String> known) {
    return values(key).stream()
        .filter(known.negate())
        .findFirst()
        .map(word -> Rejection.system("Invalid " + description + " filter: '" + word + "'"));
  }

  List<String> values(String key) {
    return filters.getOrDefault(key, List.of());
  }

  boolean isEmpty() {
    return filters.isEmpty();
  }

  boolean isSet(String key) {
    return !values(key).isEmpty();
  }

  /** Whether there is no such filter, or one of its values satisfies the test. */
  boolean any(String key, Predicate<String> test) {
    return !isSet(key) || values(key).stream().anyMatch(test);
  }

  boolean prefix(String key, String actual) {
    return any(key, actual::startsWith);
  }

  /** Only in the names of secrets and configs does Docker ignore the case. */
  private boolean namePrefix(String key, String actual) {
    String lower = actual.toLowerCase(Locale.ROOT);
    return any(key, value -> lower.startsWith(value.toLowerCase(Locale.ROOT)));
  }

  /**
   * Whether the object matches any of the filters {@code names} (exact), {@code name} or {@code id}
   * (prefixes). True if none of them is set.
   */
  boolean matchesNameOrId(String name, String id) {
    boolean unfiltered = !isSet("names") && !isSet("name") && !isSet("id");
    return unfiltered
        || isSet("names") && any("names", name::equalsIgnoreCase)
        || isSet("name") && namePrefix("name", name)
        || isSet("id") && prefix("id", id);
  }

  /** Matches labels: {@code k} and {@code k=} require the key, {@code k=v} also its value. */
  boolean labels(String key, Map<String, String> actual) {
    return values(key).stream().allMatch(wanted -> hasLabel(actual, wanted));
  }

  /** Like {@link #labels}, but {@code k=} requires an empty value, as in the engine. */
  boolean exactLabels(String key, Map<String, String> actual) {
    return values(key).stream()
        .map(wanted -> wanted.split("=", 2))
        .allMatch(pair ->
            pair.length == 1 ? actual.containsKey(pair[0]) : pair[1].equals(actual.get(pair[0])));
  }

  private static boolean hasLabel(Map<String, String> actual, String wanted) {
    int equals = wanted.indexOf('=');
    String name = equals < 0 ? wanted : wanted.substring(0, equals);
    String value = equals < 0 ? "" : wanted.substring(equals + 1);
    return actual.containsKey(name) && (value.isEmpty() || value.equals(actual.get(name)));
  }
}

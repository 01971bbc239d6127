package dev.waggle.json;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The query parameter {@code filters}: a JSON object of lists (docker-py, curl) or of maps whose
 * keys are the values (Go clients), in any mix.
 */
public final class FilterJson {
  private FilterJson() {}

  /** The wanted values by key, in the order sent; empty if the text has another shape. */
  public static Optional<Map<String, List<String>>> parse(String text) {
    Map<?, ?> raw;
    try {
      raw = text.isEmpty() ? Map.of() : EngineJson.api().fromJson(text, Map.class);
    } catch (MalformedJsonException _) {
      return Optional.empty();
    }
    Map<String, List<String>> filters = new LinkedHashMap<>();
    for (Map.Entry<?, ?> filter : raw.entrySet()) {
      Object values = values(filter.getValue());
      if (!(values instanceof Collection<?> words)
          || !words.stream().allMatch(word -> word == null || word instanceof String)) {
        return Optional.empty();
      }
      // Go reads null as the empty string; docker-java sends it for a node that has no name.
      filters.put(
          (String) filter.getKey(),
          words.stream().map(word -> Objects.toString(word, "")).toList());
    }
    return Optional.of(filters);
  }

  /** Null means an empty list, as in Go. */
  private static Object values(@Nullable Object sent) {
    if (sent instanceof Map<?, ?> map) {
      return map.keySet();
    }
    return sent == null ? List.of() : sent;
  }
}

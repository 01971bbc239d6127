package dev.waggle.compose.convert;

import dev.waggle.json.EngineJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds a JSON object of the API. It decodes to the same records as Docker's request would. */
final class Body {
  private final Map<String, Object> fields = new HashMap<>();

  static Body of(String path, @Nullable Object value) {
    return new Body().put(path, value);
  }

  /** Sets the value at a dotted path, unless it is null or empty. Nested bodies are merged. */
  Body put(String path, @Nullable Object value) {
    if (value == null || "".equals(value) || List.of().equals(value)) {
      return this;
    }
    String[] steps = path.split("\\.", 2);
    Object added = steps.length == 1 ? value : of(steps[1], value);
    if (fields.get(steps[0]) instanceof Body old && added instanceof Body other) {
      old.merge(other);
    } else {
      fields.put(steps[0], added);
    }
    return this;
  }

  Body merge(Body other) {
    other.fields.forEach(this::put);
    return this;
  }

  boolean isEmpty() {
    return fields.isEmpty();
  }

  String text(String field) {
    return fields.get(field) instanceof String text ? text : "";
  }

  <T> T as(Class<T> type) {
    return EngineJson.api().fromJson(EngineJson.api().toJsonBytes(unwrap(this)), type);
  }

  private static Object unwrap(Object value) {
    if (value instanceof Body body) {
      Map<String, Object> map = new HashMap<>();
      body.fields.forEach((name, field) -> map.put(name, unwrap(field)));
      return map;
    }
    return value instanceof List<?> list ? list.stream().map(Body::unwrap).toList() : value;
  }
}

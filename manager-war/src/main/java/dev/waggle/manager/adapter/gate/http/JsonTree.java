package dev.waggle.manager.adapter.gate.http;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Untyped access to JSON, which preserves unknown fields. Missing values read as empty. */
public final class JsonTree {
  private JsonTree() {}

  /** Parses a body. Returns an empty map if it is no object; the engine reports the error. */
  public static Map<String, @Nullable Object> parse(byte[] json) {
    try {
      return object(EngineJson.api().fromJson(json, Map.class));
    } catch (MalformedJsonException _) {
      return object(null);
    }
  }

  public static Map<String, @Nullable Object> parse(DockerAnswer answer) {
    return parse(answer.body().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * @throws MalformedJsonException if the body is no list
   */
  public static List<?> parseList(DockerAnswer answer) {
    return EngineJson.api().listFromJson(answer.body().getBytes(StandardCharsets.UTF_8), Map.class);
  }

  /** Returns a mutable copy of a JSON object; an empty map for any other value. */
  public static Map<String, @Nullable Object> object(@Nullable Object value) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    if (value instanceof Map<?, ?> map) {
      map.forEach((key, field) -> fields.put(String.valueOf(key), field));
    }
    return fields;
  }

  public static List<?> list(@Nullable Object value) {
    return value instanceof List<?> list ? list : List.of();
  }

  /** The text at the end of a path of field names. */
  public static String text(@Nullable Object object, String... path) {
    return at(object, path) instanceof String text ? text : "";
  }

  public static long number(@Nullable Object object, String... path) {
    return at(object, path) instanceof Number number ? number.longValue() : 0;
  }

  public static @Nullable Object at(@Nullable Object object, String... path) {
    Object at = object;
    for (String name : path) {
      at = at instanceof Map<?, ?> map ? map.get(name) : null;
    }
    return at;
  }
}

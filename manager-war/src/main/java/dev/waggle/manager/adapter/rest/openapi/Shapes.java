package dev.waggle.manager.adapter.rest.openapi;

import java.util.Map;

/** Schemas of the few bodies for which the model has no record. */
final class Shapes {
  static final Map<String, Object> TEXT = Map.of("type", "string");
  static final Map<String, Object> FLAG = Map.of("type", "boolean");
  static final Map<String, Object> NUMBER = Map.of("type", "integer", "format", "int64");
  static final Map<String, Object> BYTES = Map.of("type", "string", "format", "binary");
  static final Map<String, Object> OBJECT = Map.of("type", "object");
  static final Map<String, Object> TEXTS = listOrNull(TEXT);

  private Shapes() {}

  static Map<String, Object> object(Map<String, Object> properties) {
    return Map.of("type", "object", "properties", properties);
  }

  static Map<String, Object> listOrNull(Map<String, Object> items) {
    return Map.of("type", "array", "items", items, "nullable", true);
  }
}

package dev.waggle.compose.convert;

import dev.waggle.compose.tree.Node;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A type-checked YAML node. A missing or invalid value is absent, and reads as empty.
 *
 * @param type a section of {@link Keys}, or {@code list}, {@code pairs}, {@code names} or {@code
 *     scalar}; empty if it is absent
 */
record Value(
    Node node,
    String type,
    @Nullable Object scalar,
    List<Value> items,
    Map<String, Value> entries) {
  static Value absent(Node near) {
    return mapping(near, "", Map.of());
  }

  static Value of(Node node, Object scalar) {
    return new Value(node, "scalar", scalar, List.of(), Map.of());
  }

  static Value mapping(Node node, String type, Map<String, Value> entries) {
    return new Value(node, type, null, List.of(), entries);
  }

  /** Returns the value at a dotted path. An absent value has its nearest ancestor's position. */
  Value get(String path) {
    Value found = this;
    for (String key : path.split("\\.")) {
      found = found.entries.getOrDefault(key, absent(found.node));
    }
    return found;
  }

  boolean isPresent() {
    return !type.isEmpty();
  }

  boolean is(Object wanted) {
    return wanted.equals(scalar);
  }

  Value or(Value other) {
    return isPresent() ? this : other;
  }

  String text() {
    return scalar == null ? "" : scalar.toString();
  }

  String text(String path) {
    return get(path).text();
  }

  List<String> texts() {
    return items.stream().map(Value::text).toList();
  }

  /** Returns the entries as strings, in a new mutable map. */
  Map<String, String> pairs() {
    Map<String, String> pairs = new TreeMap<>();
    entries.forEach((key, value) -> pairs.put(key, value.text()));
    return pairs;
  }

  /** Returns a new body with the section's keys that map directly to an API field. */
  Body body() {
    Body body = new Body();
    for (var key : Keys.of(type).entrySet()) {
      if (!key.getValue().field().isEmpty()) {
        body.put(key.getValue().field(), get(key.getKey()).json());
      }
    }
    return body;
  }

  @Nullable Object json() {
    return switch (type) {
      case "", "scalar" -> scalar;
      case "list" -> items.stream().map(Value::json).toList();
      case "pairs" -> pairs();
      default -> body();
    };
  }
}

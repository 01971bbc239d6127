package dev.waggle.compose.convert;

import dev.waggle.compose.keys.KeyType;
import dev.waggle.compose.keys.Section;
import dev.waggle.compose.tree.Node;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A type-checked YAML node. A missing or invalid value is absent, and reads as empty.
 *
 * @param type {@code ANY} for every scalar, and null if the value is absent
 */
record Value(
    Node node,
    @Nullable KeyType type,
    @Nullable Object scalar,
    List<Value> items,
    Map<String, Value> entries) {
  static Value absent(Node near) {
    return mapping(near, null, Map.of());
  }

  static Value of(Node node, Object scalar) {
    return new Value(node, KeyType.Special.ANY, scalar, List.of(), Map.of());
  }

  static Value mapping(Node node, @Nullable KeyType type, Map<String, Value> entries) {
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
    return type != null;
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
    if (type instanceof Section section) {
      for (var key : section.byName.entrySet()) {
        if (!key.getValue().field().isEmpty()) {
          body.put(key.getValue().field(), get(key.getKey()).json());
        }
      }
    }
    return body;
  }

  @Nullable Object json() {
    if (type == null || scalar != null) {
      return scalar;
    } else if (type instanceof KeyType.ListOf) {
      return items.stream().map(Value::json).toList();
    }
    return type == KeyType.Special.PAIRS ? pairs() : body();
  }
}

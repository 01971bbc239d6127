package dev.waggle.model.template;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The variables that are in scope. */
final class Variables {
  /** The names, in order of declaration. */
  private final Deque<String> names = new ArrayDeque<>();

  /** The values of each name, innermost scope first. */
  private final Map<String, Deque<Value>> values = new HashMap<>();

  Variables(Value root) {
    declare("$", root);
  }

  void declare(String name, Value value) {
    names.addLast(name);
    valuesOf(name).push(value);
  }

  Optional<Value> get(String name) {
    return Optional.ofNullable(valuesOf(name).peek());
  }

  /** Assigns to a variable, which must be in scope. */
  void set(String name, Value value) {
    valuesOf(name).pop();
    valuesOf(name).push(value);
  }

  private Deque<Value> valuesOf(String name) {
    return values.computeIfAbsent(name, _ -> new ArrayDeque<>(1));
  }

  /** Opens a scope. Pass the result to {@link #leave} to drop the scope's variables. */
  int enter() {
    return names.size();
  }

  void leave(int scopeMark) {
    while (names.size() > scopeMark) {
      valuesOf(names.removeLast()).pop();
    }
  }
}

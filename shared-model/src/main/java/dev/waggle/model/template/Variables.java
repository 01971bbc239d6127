package dev.waggle.model.template;

import java.util.ArrayList;
import java.util.List;

/** The variables that are in scope, the innermost last. */
final class Variables {
  private static final int MOST = 1_000;

  private final List<String> names = new ArrayList<>();
  private final List<Value> values = new ArrayList<>();

  Variables(Value root) {
    declare("$", root);
  }

  void declare(String name, Value value) {
    if (names.size() > MOST) {
      throw TemplateException.invalid(" more than " + MOST + " variables");
    }
    names.add(name);
    values.add(value);
  }

  boolean has(String name) {
    return names.contains(name);
  }

  Value get(String name) {
    return values.get(indexOf(name));
  }

  void set(String name, Value value) {
    values.set(indexOf(name), value);
  }

  /**
   * The parser takes a variable in {@code else} that only the other branch declares, as Go's does.
   */
  private int indexOf(String name) {
    int index = names.lastIndexOf(name);
    if (index < 0) {
      throw TemplateException.invalid(" undefined variable: " + name);
    }
    return index;
  }

  /** What {@link #leave} takes to forget all that is declared from now on. */
  int enter() {
    return names.size();
  }

  void leave(int entered) {
    names.subList(entered, names.size()).clear();
    values.subList(entered, values.size()).clear();
  }
}

package dev.waggle.compose.keys;

import java.util.Map;
import java.util.TreeMap;

/** The rows of the table by their dotted paths, such as {@code services.ports.target}. */
final class AllKeys {
  private AllKeys() {}

  static Map<String, Key> byPath() {
    Map<String, Key> keys = new TreeMap<>();
    add("", Section.FILE, keys);
    // Its row does not name the section, because only a service that is built is checked.
    add("services.build.", Section.BUILD, keys);
    return keys;
  }

  private static void add(String prefix, KeyType type, Map<String, Key> keys) {
    if (type instanceof Section section) {
      section.byName.forEach((name, key) -> {
        keys.put(prefix + name, key);
        add(prefix + name + ".", key.type(), keys);
      });
    } else if (type instanceof KeyType.ListOf list) {
      add(prefix, list.item(), keys);
    } else if (type instanceof KeyType.ByName byName) {
      add(prefix, byName.item(), keys);
    } else if (type instanceof KeyType.Either either) {
      add(prefix, either.mapping(), keys);
    }
  }
}

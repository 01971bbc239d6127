package dev.waggle.compose.project;

import dev.waggle.compose.tree.LoadException;
import dev.waggle.compose.tree.Node;
import java.util.Collection;
import java.util.List;

/** Helpers for the short and long syntax of values, as far as merging needs them. */
final class Forms {
  private Forms() {}

  static Node mapping(Node node) {
    if (!node.isMap()) {
      throw new LoadException(node, "must be a mapping, with lines such as 'key: value'");
    }
    return node;
  }

  static String text(Node node) {
    if (node.text().isEmpty()) {
      throw new LoadException(node, "must be a text that is not empty");
    }
    return node.text();
  }

  static String text(Node map, String key) {
    return map.get(key).map(Node::text).orElse("");
  }

  /** Returns a list's items, or a single value as a list of one. */
  static List<Node> items(Node node) {
    return node.isList() || node.isNull() || isReset(node) ? node.items() : List.of(node);
  }

  static List<Node> items(Node map, String key) {
    return map.get(key).map(Forms::items).orElse(List.of());
  }

  static List<Node> entries(Node map, String key) {
    return map.get(key).map(Node::entries).orElse(List.of());
  }

  /** The names in a mapping or a list, without the values of {@code KEY=VALUE}. */
  static List<String> names(Node map, String key) {
    return map.get(key).filter(Node::isMap).isPresent()
        ? entries(map, key).stream().map(Node::name).toList()
        : items(map, key).stream().map(item -> item.text().split("=", 2)[0]).toList();
  }

  static Node list(Node place, Collection<Node> items) {
    Node list = place.empty(Node.Kind.LIST).setTag(place.tag());
    items.forEach(list::add);
    return list;
  }

  /** Returns a short form itself, or the long form's {@code keys[0]}. Rejects unknown keys. */
  static Node mainValue(Node node, String... keys) {
    List<String> allowed = List.of(keys);
    for (Node entry : node.entries()) {
      if (!allowed.contains(entry.name()) && !entry.name().startsWith("x-")) {
        throw new LoadException(entry, "is an unknown key; use " + String.join(", ", allowed));
      }
    }
    return node.isMap()
        ? node.get(keys[0]).orElseThrow(() -> new LoadException(node, "needs the key " + keys[0]))
        : node;
  }

  /** A list of {@code KEY=VALUE} or {@code KEY} as a mapping. */
  static Node pairs(Node node) {
    if (!node.isList() && !node.isNull()) {
      return mapping(node);
    }
    Node map = node.empty(Node.Kind.MAP).setTag(node.tag());
    for (Node item : node.items()) {
      if (!item.isScalar()) {
        throw new LoadException(item, "must be a text; write KEY=VALUE, quoted if it has ': '");
      }
      String[] pair = item.text().split("=", 2);
      if (!item.text().isEmpty() && !isReset(item)) {
        map.put(pair[0], pair.length == 2 ? item.withText(pair[1]) : item.empty(Node.Kind.NULL));
      }
    }
    return map;
  }

  static boolean isReset(Node node) {
    return node.tag().equals(Node.RESET);
  }

  /** After merging, removes the values tagged {@code !reset}, and all tags. */
  static Node applyResets(Node node) {
    for (Node entry : node.entries()) {
      if (isReset(entry)) {
        node.remove(entry.name());
      } else {
        node.put(entry.name(), applyResets(entry));
      }
    }
    List<Node> items =
        node.items().stream().filter(item -> !isReset(item)).map(Forms::applyResets).toList();
    return (node.isList() ? list(node, items) : node).setTag("");
  }
}

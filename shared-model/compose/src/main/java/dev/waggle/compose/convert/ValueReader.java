package dev.waggle.compose.convert;

import dev.waggle.compose.tree.Node;
import dev.waggle.compose.tree.Notes;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Spelling;
import dev.waggle.model.meta.Words;
import dev.waggle.model.site.Site;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Checks a tree against {@link Keys}, and notes each key that will have no effect. */
record ValueReader(Notes notes, Dialect dialect, boolean hasNewRules) {
  static final String DROPPED =
      "has no effect, as with docker stack deploy: use --dialect compose to honour it";

  private static final Map<String, List<String>> REQUIRED =
      Map.of(
          "port", List.of("target"),
          "mount", List.of("type", "target"),
          "reference", List.of("source"),
          "site", List.of("host", "port"),
          "device", List.of("source"),
          "ulimit", List.of("soft", "hard"),
          "generic", List.of("discrete_resource_spec"),
          "discrete", List.of("kind", "value"));

  Value read(Node node, String type) {
    String item = type.substring(0, type.length() - 1);
    if (type.equals("command")) {
      return read(node, node.isScalar() ? "text" : "text*");
    } else if (type.endsWith("#")) {
      return names(node, item);
    } else if (type.endsWith("*") && !node.isList()) {
      return reject(node, "a list: start each item with a dash and a space");
    } else if (type.endsWith("*") || type.endsWith("+")) {
      Stream<Node> items = node.isList() ? node.items().stream() : Stream.of(node);
      List<Value> valid = items.map(one -> read(one, item)).filter(Value::isPresent).toList();
      return new Value(node, "list", null, valid, Map.of());
    } else if (type.contains("/")) {
      return read(node, type.split("/")[node.isMap() ? 1 : 0]);
    }
    return switch (type) {
      case "any" -> Value.of(node, true);
      case "pairs" -> pairs(node);
      case "hosts" -> read(node, node.isMap() ? "text+#" : "text*");
      default -> Keys.of(type).isEmpty() ? scalar(node, type) : section(node, type);
    };
  }

  private Value scalar(Node node, String type) {
    if (type.contains("|")) {
      String word = node.text().toLowerCase(Locale.ROOT);
      return word.matches(type)
          ? Value.of(node, word)
          : reject(node, "one of " + type.replace("|", ", "));
    }
    if (type.equals("mode")
        && dialect == Dialect.DOCKER
        && node.template().isPresent()
        && node.text().matches("\\d{1,9}")) {
      notes.warning(node, "is decimal, as with docker stack deploy: --dialect compose reads octal");
      return scalar(node, "count");
    }
    Scalar scalar = Scalar.valueOf(type.toUpperCase(Locale.ROOT));
    return Optional.of(node)
        .filter(Node::isScalar)
        .flatMap(scalar::parse)
        .map(parsed -> Value.of(node, parsed))
        .orElseGet(() -> reject(node, scalar.expected));
  }

  private Value section(Node written, String type) {
    Node node = written.isScalar() ? ShortForms.expand(written, type, this) : written;
    if (!node.isMap() && !node.isNull()) {
      return reject(node, ShortForms.expectedSyntax(type));
    }
    Map<String, Value> entries = new HashMap<>();
    for (Node entry : node.entries()) {
      Keys.Key key = Keys.of(type).get(entry.name());
      if (key == null) {
        reportUnknownKey(entry, type);
      } else if (!isUnset(entry, key.type()) && hasEffect(entry, key)) {
        entries.put(entry.name(), read(entry, key.type()));
      }
    }
    Value section = Value.mapping(written, type, entries);
    List<String> required = REQUIRED.getOrDefault(type, List.of());
    if (!entries.keySet().containsAll(required)) {
      notes.error(node, "needs " + Words.names(required));
    }
    boolean complete = required.stream().allMatch(key -> section.get(key).isPresent());
    return complete ? section : Value.absent(node);
  }

  /**
   * Whether the key counts as unset. An unset variable expands to "", which is accepted only for
   * some types, so that it cannot silently lift a limit or turn a flag off.
   */
  private static boolean isUnset(Node entry, String type) {
    boolean isEmpty = entry.isScalar() && entry.raw().isEmpty();
    return entry.isNull() || (isEmpty && type.matches("text|name|image|cpus|ports|.*\\|.*"));
  }

  private boolean hasEffect(Node entry, Keys.Key key) {
    if (key.type().equals("refused") && !entry.text().equals("false")) {
      notes.error(entry, "is not supported" + Keys.advice(entry.name()));
    } else if (entry.name().equals("selinux")) {
      noteSelinux(entry, "has");
    } else if (key.type().equals("idle") || key.type().equals("refused")) {
      notes.warning(entry, "has no effect in a swarm" + Keys.advice(entry.name()));
    } else if (key.droppedByDocker() && dialect == Dialect.DOCKER) {
      notes.warning(entry, DROPPED);
    } else {
      return true;
    }
    return false;
  }

  /** Most engines run without SELinux, where the label means nothing under Compose either. */
  void noteSelinux(Node at, String subject) {
    notes.add(
        hasNewRules ? Note.Level.INFO : Note.Level.WARNING,
        at,
        subject + " no effect in a swarm" + Keys.advice("selinux"));
  }

  private void reportUnknownKey(Node entry, String type) {
    if (entry.name().startsWith("x-")
        && Spelling.distance(Printable.cut(entry.name(), 20), Site.KEY) <= 2) {
      notes.advice(entry, "has no effect: write " + Site.KEY + " in the service, beside image");
    }
    if (entry.name().startsWith("x-") || notes.isFull(Note.Level.ERROR)) {
      return;
    }
    String nearest = Spelling.nearest(entry.name(), Keys.of(type).keySet());
    String advice =
        Stream.of("service", "deploy")
            .filter(section -> Keys.of(section).containsKey(entry.name()))
            .map(section -> "; or check the indentation, since it is a key of " + section)
            .findFirst()
            .orElse("");
    notes.error(entry, "unknown key: the nearest is " + nearest + advice);
  }

  private Value names(Node node, String type) {
    boolean isNameList = node.isList() && (type.equals("attachment") || type.equals("dependency"));
    if (!isNameList && !node.isMap()) {
      return reject(node, "a mapping of names");
    }
    Map<String, Value> entries = new TreeMap<>();
    for (Node child : node.children()) {
      Value name = read(isNameList ? child : child.withText(child.name()), "name");
      if (name.isPresent()) {
        entries.put(
            name.text(), isNameList ? Value.mapping(child, type, Map.of()) : read(child, type));
      }
    }
    return Value.mapping(node, "names", entries);
  }

  private Value pairs(Node node) {
    if (node.isScalar()) {
      return reject(node, "a mapping, or a list of KEY=VALUE");
    }
    Map<String, Value> entries = new TreeMap<>();
    for (Node child : node.children()) {
      if (node.isMap() && child.isNull()) {
        entries.put(child.name(), Value.absent(child));
      } else if (!child.isScalar()) {
        reject(child, Scalar.TEXT.expected);
      } else if (node.isMap()) {
        entries.put(child.name(), Value.of(child, child.text()));
      } else {
        String[] pair = child.raw().split("=", 2);
        entries.put(pair[0], pair.length == 1 ? Value.absent(child) : Value.of(child, pair[1]));
      }
    }
    return Value.mapping(node, "pairs", entries);
  }

  private Value reject(Node node, String expected) {
    notes.error(node, "must be " + expected);
    return Value.absent(node);
  }
}

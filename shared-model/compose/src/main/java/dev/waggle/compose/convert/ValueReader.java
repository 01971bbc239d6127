package dev.waggle.compose.convert;

import dev.waggle.compose.keys.Key;
import dev.waggle.compose.keys.Key.Effect;
import dev.waggle.compose.keys.KeyType;
import dev.waggle.compose.keys.Scalar;
import dev.waggle.compose.keys.Section;
import dev.waggle.compose.tree.Node;
import dev.waggle.compose.tree.Notes;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Spelling;
import dev.waggle.model.meta.Words;
import dev.waggle.model.site.Site;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.OwnKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Checks a tree against the table of keys, and notes each key that will have no effect. */
record ValueReader(Notes notes, Dialect dialect) {
  static final String DROPPED =
      "has no effect, as with docker stack deploy: use --dialect compose to honour it";

  private static final KeyType TEXTS = KeyType.listOf(Scalar.TEXT);
  private static final KeyType TEXTS_BY_NAME = new KeyType.ByName(KeyType.oneOrList(Scalar.TEXT));
  private static final Set<Scalar> MAY_BE_EMPTY =
      Set.of(Scalar.TEXT, Scalar.NAME, Scalar.IMAGE, Scalar.CPUS, Scalar.PORTS);

  Value read(Node node, KeyType type) {
    if (type instanceof Scalar scalar) {
      return scalar(node, scalar);
    } else if (type instanceof Section section) {
      return section(node, section);
    } else if (type instanceof KeyType.OneOf oneOf) {
      String word = node.text().toLowerCase(Locale.ROOT);
      return oneOf.words().contains(word)
          ? Value.of(node, word)
          : reject(node, "one of " + String.join(", ", oneOf.words()));
    } else if (type instanceof KeyType.ListOf list) {
      return list(node, list);
    } else if (type instanceof KeyType.ByName byName) {
      return names(node, byName);
    } else if (type instanceof KeyType.Either either) {
      return read(node, node.isMap() ? either.mapping() : either.plain());
    }
    return switch ((KeyType.Special) type) {
      case ANY -> Value.of(node, true);
      case PAIRS -> pairs(node);
      case HOSTS -> read(node, node.isMap() ? TEXTS_BY_NAME : TEXTS);
      case COMMAND -> read(node, node.isScalar() ? Scalar.TEXT : TEXTS);
    };
  }

  private Value list(Node node, KeyType.ListOf type) {
    if (!node.isList() && !type.acceptsOne()) {
      return reject(node, "a list: start each item with a dash and a space");
    }
    Stream<Node> items = node.isList() ? node.items().stream() : Stream.of(node);
    List<Value> valid = items.map(one -> read(one, type.item())).filter(Value::isPresent).toList();
    return new Value(node, type, null, valid, Map.of());
  }

  private Value scalar(Node node, Scalar scalar) {
    if (scalar == Scalar.MODE
        && dialect == Dialect.DOCKER
        && node.template().isPresent()
        && node.text().matches("\\d{1,9}")) {
      notes.warning(node, "is decimal, as with docker stack deploy: --dialect compose reads octal");
      return scalar(node, Scalar.COUNT);
    }
    return Optional.of(node)
        .filter(Node::isScalar)
        .flatMap(scalar::parse)
        .map(parsed -> Value.of(node, parsed))
        .orElseGet(() -> reject(node, scalar.expected));
  }

  private Value section(Node written, Section type) {
    Node node = written.isScalar() ? ShortForms.expand(written, type, this) : written;
    if (!node.isMap() && !node.isNull()) {
      return reject(node, ShortForms.expectedSyntax(type));
    }
    Map<String, Value> entries = new HashMap<>();
    for (Node entry : node.entries()) {
      Key key = type.byName.get(entry.name());
      if (key == null) {
        reportUnknownKey(entry, type);
      } else if (!isUnset(entry, key.type()) && hasEffect(entry, key)) {
        entries.put(entry.name(), read(entry, key.type()));
      }
    }
    Value section = Value.mapping(written, type, entries);
    List<String> required =
        type.rows.stream().filter(Key::isRequired).flatMap(row -> row.names().stream()).toList();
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
  private static boolean isUnset(Node entry, KeyType type) {
    boolean isEmpty = entry.isScalar() && entry.raw().isEmpty();
    boolean mayBeEmpty =
        type instanceof Scalar scalar
            ? MAY_BE_EMPTY.contains(scalar)
            : type instanceof KeyType.OneOf;
    return entry.isNull() || (isEmpty && mayBeEmpty);
  }

  private boolean hasEffect(Node entry, Key key) {
    if (key.effect() == Effect.REFUSED && !entry.text().equals("false")) {
      notes.error(entry, "is not supported: " + key.advice());
    } else if (entry.name().equals("selinux")) {
      noteSelinux(entry, "has");
    } else if (key.effect() == Effect.NONE || key.effect() == Effect.REFUSED) {
      notes.warning(entry, "has no effect in a swarm: " + key.advice());
    } else if (key.effect() == Effect.DROPPED_BY_DOCKER && dialect == Dialect.DOCKER) {
      notes.warning(entry, DROPPED);
    } else {
      return true;
    }
    return false;
  }

  /** Most engines run without SELinux, where the label means nothing under Compose either. */
  void noteSelinux(Node at, String subject) {
    notes.add(
        Note.Level.INFO, at, subject + " no effect in a swarm: " + Section.BIND.advice("selinux"));
  }

  private void reportUnknownKey(Node entry, Section type) {
    if (entry.name().startsWith("x-")) {
      reportExtension(entry);
      return;
    }
    if (notes.isFull(Note.Level.ERROR)) {
      return;
    }
    // Sorted, so that a tie does not depend on the order of the rows.
    String nearest = Spelling.nearest(entry.name(), new TreeSet<>(type.byName.keySet()));
    String advice =
        Stream.of(Section.SERVICE, Section.DEPLOY)
            .filter(section -> section.byName.containsKey(entry.name()))
            .map(section -> section.name().toLowerCase(Locale.ROOT))
            .map(section -> "; or check the indentation, since it is a key of " + section)
            .findFirst()
            .orElse("");
    notes.error(entry, "unknown key: the nearest is " + nearest + advice);
  }

  /** The backup keys that stand in the right place are expanded by now. */
  private void reportExtension(Node entry) {
    String nearest = Spelling.nearest(entry.name(), OwnKeys.ALL);
    boolean isSite = nearest.equals(Site.KEY);
    String place =
        isSite
            ? " in the service, beside image"
            : " in a database's service, a top-level volume or a mount of the type bind";
    if (OwnKeys.isUnknown(entry.name())) {
      notes.advice(
          entry, "unknown key: the nearest is " + nearest + ". A newer Waggle may know it");
    } else if (Spelling.distance(Printable.cut(entry.name(), 20), nearest) > 2) {
      return;
    } else if (isSite) {
      notes.advice(entry, "has no effect: write " + nearest + place);
    } else {
      notes.error(entry, "would save nothing: write " + nearest + place);
    }
  }

  private Value names(Node node, KeyType.ByName byName) {
    KeyType type = byName.item();
    boolean isNameList =
        node.isList() && (type == Section.ATTACHMENT || type == Section.DEPENDENCY);
    if (!isNameList && !node.isMap()) {
      return reject(node, "a mapping of names");
    }
    Map<String, Value> entries = new TreeMap<>();
    for (Node child : node.children()) {
      Value name = read(isNameList ? child : child.withText(child.name()), Scalar.NAME);
      if (name.isPresent()) {
        entries.put(
            name.text(), isNameList ? Value.mapping(child, type, Map.of()) : read(child, type));
      }
    }
    return Value.mapping(node, byName, entries);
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
    return Value.mapping(node, KeyType.Special.PAIRS, entries);
  }

  private Value reject(Node node, String expected) {
    notes.error(node, "must be " + expected);
    return Value.absent(node);
  }
}

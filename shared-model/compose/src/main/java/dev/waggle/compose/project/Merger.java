package dev.waggle.compose.project;

import dev.waggle.compose.tree.LoadException;
import dev.waggle.compose.tree.Node;
import dev.waggle.compose.tree.YamlText;
import dev.waggle.model.stack.Dialect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Merges an override into a base tree, mutating both. Mappings merge, lists append and scalars
 * replace, except at the paths listed below. A {@code !reset} stays until {@link Forms#settled},
 * because it applies both to what a service extends and to earlier files.
 */
final class Merger {
  /** The path of each service. */
  static final String SERVICE = "/services/*";

  private static final Pattern NAMED = Pattern.compile("/\\w+|/services/\\*/(networks|ulimits)");
  private static final Pattern PAIRS =
      Pattern.compile(
          "/\\w+/\\*/(environment|(deploy/|build/)?labels|build/args|annotations|sysctls)");
  private static final Pattern NAMES = ofService("networks|depends_on|models");
  private static final Pattern LISTS =
      ofService("dns|dns_opt|dns_search|env_file|label_file|tmpfs");
  private static final Pattern REPLACED =
      ofService("command|entrypoint|healthcheck/test|ulimits/\\*");

  /** Docker merges Go structs, in which a zero means "not set", except at these paths. */
  private static final Pattern ZERO_COUNTS =
      ofService(".*/(replicas|parallelism|retries|max_attempts|cpus)|(ulimits|logging/options)/.*");

  private static final Pattern ZERO = Pattern.compile("|false|0[smh]?");

  private final LoadContext reading;
  private final Dialect rules;

  Merger(LoadContext reading, Dialect rules) {
    this.reading = reading;
    this.rules = rules;
  }

  private static Pattern ofService(String keys) {
    return Pattern.compile(Pattern.quote(SERVICE) + "/(" + keys + ")");
  }

  /** Merges two mappings into the first. The root's path is empty. */
  Node into(Node base, Node over, String path) {
    boolean named = NAMED.matcher(path).matches();
    for (Node entry : over.entries()) {
      String name = entry.name();
      String below = path + "/" + (named || name.length() > 30 ? "*" : name);
      base.put(
          name,
          base.get(name)
              .filter(old -> !Forms.isReset(old))
              .map(old -> merge(old, entry, below))
              .orElse(entry));
    }
    return base;
  }

  void distinct(Node service) {
    for (Node list : service.entries()) {
      if (list.isList() && Items.identity(list.name(), rules).isPresent()) {
        Node distinct = joined(list, list.items(), List.of());
        if (rules == Dialect.COMPOSE && distinct.items().size() < list.items().size()) {
          reading.notes.warning(
              list, "has an item or a target twice, and the later counts; remove one");
        }
        service.put(list.name(), distinct);
      }
    }
  }

  private Node merge(Node base, Node over, String path) {
    if (Forms.isReset(over) || over.tag().equals(Node.OVERRIDE)) {
      if (rules == Dialect.COMPOSE || over.isScalar()) {
        return over;
      }
      reading.warnDialectsDiffer(over, over.tag() + " is ignored", "drops the earlier value");
    }
    Optional<Node> special =
        rules == Dialect.DOCKER ? asDocker(base, over.tagged(""), path) : Optional.empty();
    return special.orElseGet(() -> byPath(base, over, path));
  }

  private Node byPath(Node base, Node over, String path) {
    if (REPLACED.matcher(path).matches() || changesLogDriver(base, over, path)) {
      return over;
    } else if (over.isNull()) {
      return base;
    } else if (PAIRS.matcher(path).matches()) {
      Node pairs = Forms.pairs(base);
      Forms.pairs(over).entries().forEach(entry -> pairs.put(entry.name(), entry));
      return pairs;
    } else if (reading.isDocker()
        && path.equals(SERVICE + "/depends_on")
        && base.isList()
        && over.isList()) {
      // Keep it a list, because Docker ignores depends_on only in the list syntax.
      return joined(over, base.items(), over.items());
    } else if (NAMES.matcher(path).matches()) {
      return into(names(base), names(over), path);
    } else if (path.equals(SERVICE + "/extra_hosts")) {
      return joined(over, Items.hosts(base, reading.budget), Items.hosts(over, reading.budget));
    } else if (path.equals("/networks/*/ipam/config") && over.isList()) {
      return pools(base, over);
    } else if (LISTS.matcher(path).matches() || (base.isList() && over.isList())) {
      return joined(over, single(base), single(over));
    } else if (base.isMap() && over.isMap()) {
      return into(base, over, path);
    } else if (base.isScalar() || path.contains("/build") || path.contains("/x-")) {
      return over;
    }
    throw new LoadException(
        over,
        "must be a %s, as in %s:%s; or tag it !override"
            .formatted(base.isMap() ? "mapping" : "list", base.file(), base.line()));
  }

  private Optional<Node> asDocker(Node base, Node over, String path) {
    if (path.equals(SERVICE)) {
      distinct(base);
    } else if (path.equals(SERVICE + "/environment")) {
      for (Node entry : over.entries()) {
        if (entry.text().isEmpty() && !Forms.isReset(entry) && base.get(entry.name()).isPresent()) {
          over.put(entry.name(), ignoring(entry, base.get(entry.name()).orElseThrow()));
        }
      }
    } else if (path.equals(SERVICE + "/networks/*") && over.isMap()) {
      base.remove("aliases")
          .ifPresent(
              old -> reading.warnDialectsDiffer(old, "a later file drops these", "keeps them"));
    } else if (path.equals(SERVICE + "/logging")
        && !base.has("options")
        && !changesLogDriver(base, over, path)) {
      over.remove("options")
          .ifPresent(
              lost ->
                  reading.warnDialectsDiffer(
                      lost,
                      "these are dropped, because the earlier file has none",
                      "applies them"));
    } else if (path.matches("/(networks|volumes|secrets|configs)/\\*")) {
      if (base.entries().stream().anyMatch(old -> !old.isScalar() || !over.has(old.name()))) {
        reading.warnDialectsDiffer(over, "the earlier definition is replaced", "merges both");
      }
      return Optional.of(over);
    } else if (path.equals(SERVICE + "/healthcheck/test")) {
      reading.warnDialectsDiffer(over, "this is appended to the earlier test", "replaces it");
      return Optional.of(joined(over, test(base), test(over)));
    } else if (isZero(over)
        && (base.isScalar() || REPLACED.matcher(path).matches())
        && !ZERO_COUNTS.matcher(path).matches()) {
      return Optional.of(ignoring(over, base));
    }
    return Optional.empty();
  }

  private Node ignoring(Node zero, Node base) {
    if (!base.text().equals(zero.text()) || !base.children().isEmpty()) {
      reading.warnDialectsDiffer(zero, "an empty, false or zero override is ignored", "applies it");
    }
    return base;
  }

  private static boolean isZero(Node node) {
    boolean word =
        !node.text().isEmpty() && Set.of("user", "command", "entrypoint").contains(node.name());
    return !word && node.children().isEmpty() && ZERO.matcher(node.text()).matches();
  }

  private static List<Node> test(Node test) {
    return test.isScalar()
        ? List.of(test.withText("CMD-SHELL"), test.withText(test.text()))
        : test.items();
  }

  private static boolean changesLogDriver(Node base, Node over, String path) {
    return path.equals(SERVICE + "/logging")
        && base.has("driver")
        && over.has("driver")
        && !Forms.text(base, "driver").equals(Forms.text(over, "driver"));
  }

  private static Node names(Node node) {
    Node map = Forms.pairs(node);
    if (node.isList() && node.name().equals("depends_on")) {
      for (Node name : map.entries()) {
        Node dependency = name.empty(Node.Kind.MAP);
        dependency.put("condition", name.withText("service_started"));
        map.put(name.name(), dependency);
      }
    }
    return map;
  }

  /** Keeps only the override's pools. Each inherits from the base pool with the same subnet. */
  private Node pools(Node base, Node over) {
    Map<String, Node> earlier = new HashMap<>();
    base.items().forEach(pool -> earlier.put(Forms.text(pool, "subnet"), Forms.mapping(pool)));
    Node pools = over.empty(Node.Kind.LIST);
    for (Node pool : over.items()) {
      Node old = earlier.remove(Forms.text(pool, "subnet"));
      pools.add(old == null ? pool : into(old, pool, "pool"));
    }
    return pools;
  }

  private List<Node> single(Node list) {
    return list.name().equals("ports")
        ? list.items().stream()
            .flatMap(item -> Items.singlePorts(item, reading.budget).stream())
            .toList()
        : Forms.items(list);
  }

  private Node joined(Node place, List<Node> first, List<Node> second) {
    List<Node> all =
        Stream.concat(first.stream(), second.stream())
            .map(item -> reading.budget.copy(item, 0))
            .collect(Collectors.toCollection(ArrayList::new));
    Optional<Function<Node, String>> identity = Items.identity(place.name(), rules);
    if (identity.isEmpty()) {
      Set<String> earlier = first.stream().map(YamlText::of).collect(Collectors.toSet());
      if (rules == Dialect.COMPOSE) {
        all.subList(first.size(), all.size()).removeIf(item -> earlier.contains(YamlText.of(item)));
      }
      return Forms.list(place, all);
    }
    Function<Node, String> asCompose = Items.identity(place.name(), Dialect.COMPOSE).orElseThrow();
    Map<String, Node> items = rules == Dialect.DOCKER ? new TreeMap<>() : new LinkedHashMap<>();
    for (Node item : all) {
      Node old = items.put(identity.get().apply(item), item);
      if (old != null && !asCompose.apply(old).equals(asCompose.apply(item))) {
        reading.warnDialectsDiffer(
            place, "the item at " + old.file() + ":" + old.line() + " is replaced", "keeps both");
      }
    }
    return Forms.list(place, items.values());
  }
}

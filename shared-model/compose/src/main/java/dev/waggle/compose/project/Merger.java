package dev.waggle.compose.project;

import dev.waggle.compose.tree.LoadException;
import dev.waggle.compose.tree.Node;
import dev.waggle.compose.tree.YamlText;
import dev.waggle.model.site.Site;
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
 * replace, except at the paths listed below. A {@code !reset} stays until {@link
 * Forms#applyResets}, because it applies both to what a service extends and to earlier files.
 */
final class Merger {
  /** The path of each service. */
  static final String SERVICE = "/services/*";

  private static final Pattern KEYED_BY_NAME =
      Pattern.compile("/\\w+|/services/\\*/(networks|ulimits)");
  private static final Pattern PAIRS =
      Pattern.compile(
          "/\\w+/\\*/(environment|(deploy/|build/)?labels|build/(args|additional_contexts)|annotations|sysctls)");
  private static final Pattern NAME_LISTS = servicePath("networks|depends_on|models");
  private static final Pattern HOSTS = servicePath("(build/)?extra_hosts");
  private static final Pattern LISTS =
      servicePath("dns|dns_opt|dns_search|env_file|label_file|tmpfs");
  private static final Pattern REPLACED =
      servicePath("command|entrypoint|healthcheck/test|ulimits/\\*|" + Site.KEY);

  /** Docker merges Go structs, in which a zero means "not set", except at these paths. */
  private static final Pattern ZERO_OVERRIDES =
      servicePath(
          ".*/(replicas|parallelism|retries|max_attempts|cpus)|(ulimits|logging/options)/.*");

  private static final Pattern ZERO = Pattern.compile("|false|0[smh]?");

  private final LoadContext context;
  private final Dialect rules;

  Merger(LoadContext context, Dialect rules) {
    this.context = context;
    this.rules = rules;
  }

  private static Pattern servicePath(String keys) {
    return Pattern.compile(Pattern.quote(SERVICE) + "/(" + keys + ")");
  }

  /** Merges two mappings into the first. The root's path is empty. */
  Node mergeInto(Node base, Node override, String path) {
    boolean named = KEYED_BY_NAME.matcher(path).matches();
    for (Node entry : override.entries()) {
      String name = entry.name();
      String childPath = path + "/" + (named || name.length() > 30 ? "*" : name);
      base.put(
          name,
          base.get(name)
              .filter(old -> !Forms.isReset(old))
              .map(old -> merge(old, entry, childPath))
              .orElse(entry));
    }
    return base;
  }

  void removeDuplicates(Node service) {
    for (Node list : service.entries()) {
      if (list.isList() && Items.identity(list.name(), rules).isPresent()) {
        Node distinct = concat(list, list.items(), List.of());
        if (rules == Dialect.COMPOSE && distinct.items().size() < list.items().size()) {
          context.notes.warning(
              list, "has an item or a target twice, and the later counts; remove one");
        }
        service.put(list.name(), distinct);
      }
    }
  }

  private Node merge(Node base, Node override, String path) {
    if (Forms.isReset(override) || override.tag().equals(Node.OVERRIDE)) {
      if (rules == Dialect.COMPOSE || override.isScalar()) {
        return override;
      }
      context.warnDialectsDiffer(
          override, override.tag() + " is ignored", "drops the earlier value");
    }
    Optional<Node> special =
        rules == Dialect.DOCKER ? mergeAsDocker(base, override.setTag(""), path) : Optional.empty();
    return special.orElseGet(() -> mergeByPath(base, override, path));
  }

  private Node mergeByPath(Node base, Node override, String path) {
    if (REPLACED.matcher(path).matches() || changesLogDriver(base, override, path)) {
      return override;
    } else if (override.isNull()) {
      return base;
    } else if (PAIRS.matcher(path).matches()) {
      Node pairs = Forms.pairs(base);
      Forms.pairs(override).entries().forEach(entry -> pairs.put(entry.name(), entry));
      return pairs;
    } else if (context.isDocker()
        && path.equals(SERVICE + "/depends_on")
        && base.isList()
        && override.isList()) {
      // Keep it a list, because Docker ignores depends_on only in the list syntax.
      return concat(override, base.items(), override.items());
    } else if (NAME_LISTS.matcher(path).matches()) {
      return mergeInto(namesAsMap(base), namesAsMap(override), path);
    } else if (HOSTS.matcher(path).matches()) {
      return concat(
          override, Items.hosts(base, context.budget), Items.hosts(override, context.budget));
    } else if (path.equals("/networks/*/ipam/config") && override.isList()) {
      return mergePools(base, override);
    } else if (LISTS.matcher(path).matches() || (base.isList() && override.isList())) {
      return concat(override, expandItems(base), expandItems(override));
    } else if (base.isMap() && override.isMap()) {
      return mergeInto(base, override, path);
    } else if (base.isScalar() || path.contains("/build") || path.contains("/x-")) {
      return override;
    }
    throw new LoadException(
        override,
        "must be a %s, as in %s:%s; or tag it !override"
            .formatted(base.isMap() ? "mapping" : "list", base.file(), base.line()));
  }

  private Optional<Node> mergeAsDocker(Node base, Node override, String path) {
    if (path.equals(SERVICE)) {
      removeDuplicates(base);
    } else if (path.equals(SERVICE + "/environment")) {
      for (Node entry : override.entries()) {
        if (entry.text().isEmpty() && !Forms.isReset(entry) && base.get(entry.name()).isPresent()) {
          override.put(entry.name(), ignoreZero(entry, base.get(entry.name()).orElseThrow()));
        }
      }
    } else if (path.equals(SERVICE + "/networks/*") && override.isMap()) {
      base.remove("aliases")
          .ifPresent(
              old -> context.warnDialectsDiffer(old, "a later file drops these", "keeps them"));
    } else if (path.equals(SERVICE + "/logging")
        && !base.has("options")
        && !changesLogDriver(base, override, path)) {
      override
          .remove("options")
          .ifPresent(lost ->
              context.warnDialectsDiffer(
                  lost, "these are dropped, because the earlier file has none", "applies them"));
    } else if (path.matches("/(networks|volumes|secrets|configs)/\\*")) {
      if (base.entries().stream().anyMatch(old -> !old.isScalar() || !override.has(old.name()))) {
        context.warnDialectsDiffer(override, "the earlier definition is replaced", "merges both");
      }
      return Optional.of(override);
    } else if (path.equals(SERVICE + "/healthcheck/test")) {
      context.warnDialectsDiffer(override, "this is appended to the earlier test", "replaces it");
      return Optional.of(concat(override, healthTest(base), healthTest(override)));
    } else if (isZero(override)
        && (base.isScalar() || REPLACED.matcher(path).matches())
        && !ZERO_OVERRIDES.matcher(path).matches()) {
      return Optional.of(ignoreZero(override, base));
    }
    return Optional.empty();
  }

  private Node ignoreZero(Node zero, Node base) {
    if (!base.text().equals(zero.text()) || !base.children().isEmpty()) {
      context.warnDialectsDiffer(zero, "an empty, false or zero override is ignored", "applies it");
    }
    return base;
  }

  private static boolean isZero(Node node) {
    boolean isLiteral =
        !node.text().isEmpty() && Set.of("user", "command", "entrypoint").contains(node.name());
    return !isLiteral && node.children().isEmpty() && ZERO.matcher(node.text()).matches();
  }

  private static List<Node> healthTest(Node test) {
    return test.isScalar()
        ? List.of(test.withText("CMD-SHELL"), test.withText(test.text()))
        : test.items();
  }

  private static boolean changesLogDriver(Node base, Node override, String path) {
    return path.equals(SERVICE + "/logging")
        && base.has("driver")
        && override.has("driver")
        && !Forms.text(base, "driver").equals(Forms.text(override, "driver"));
  }

  private static Node namesAsMap(Node node) {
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
  private Node mergePools(Node base, Node override) {
    Map<String, Node> earlier = new HashMap<>();
    base.items().forEach(pool -> earlier.put(Forms.text(pool, "subnet"), Forms.mapping(pool)));
    Node pools = override.empty(Node.Kind.LIST);
    for (Node pool : override.items()) {
      Node old = earlier.remove(Forms.text(pool, "subnet"));
      pools.add(old == null ? pool : mergeInto(old, pool, "pool"));
    }
    return pools;
  }

  private List<Node> expandItems(Node list) {
    return list.name().equals("ports")
        ? list.items().stream()
            .flatMap(item -> Items.singlePorts(item, context.budget).stream())
            .toList()
        : Forms.items(list);
  }

  private Node concat(Node place, List<Node> first, List<Node> second) {
    List<Node> all =
        Stream.concat(first.stream(), second.stream())
            .map(item -> context.budget.copy(item, 0))
            .collect(Collectors.toCollection(ArrayList::new));
    Optional<Function<Node, String>> identity = Items.identity(place.name(), rules);
    if (identity.isEmpty()) {
      Set<String> earlier = first.stream().map(YamlText::of).collect(Collectors.toSet());
      if (rules == Dialect.COMPOSE) {
        all.subList(first.size(), all.size()).removeIf(item -> earlier.contains(YamlText.of(item)));
      }
      return Forms.list(place, all);
    }
    Function<Node, String> composeKey = Items.identity(place.name(), Dialect.COMPOSE).orElseThrow();
    Map<String, Node> items = rules == Dialect.DOCKER ? new TreeMap<>() : new LinkedHashMap<>();
    for (Node item : all) {
      Node old = items.put(identity.get().apply(item), item);
      if (old != null && !composeKey.apply(old).equals(composeKey.apply(item))) {
        context.warnDialectsDiffer(
            place, "the item at " + old.file() + ":" + old.line() + " is replaced", "keeps both");
      }
    }
    return Forms.list(place, items.values());
  }
}

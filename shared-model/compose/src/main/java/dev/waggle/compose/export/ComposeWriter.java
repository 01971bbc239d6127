package dev.waggle.compose.export;

import static dev.waggle.compose.export.ApiTree.at;
import static dev.waggle.compose.export.ApiTree.text;

import dev.waggle.compose.keys.Export;
import dev.waggle.compose.keys.Export.Format;
import dev.waggle.compose.keys.Key;
import dev.waggle.compose.keys.KeyType;
import dev.waggle.compose.keys.Scalar;
import dev.waggle.compose.keys.Section;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.StackSpecs;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** Builds the tree of one Compose file by the table of keys, and declares what its services use. */
final class ComposeWriter {
  private static final Map<String, String> RECURSION =
      Map.of(
          "NonRecursive",
          "disabled",
          "ReadOnlyNonRecursive",
          "writable",
          "ReadOnlyForceRecursive",
          "readonly");

  private static final Set<Format> CHOOSE_THEIR_KEYS =
      Set.of(Format.MOUNTS, Format.ATTACHMENTS, Format.PORT_NAME);

  private final String prefix;
  private final boolean isCompose;
  private final Map<String, Object> ownNetworks = new HashMap<>();
  private final Map<String, Map<String, Object>> sections = new LinkedHashMap<>();

  private ComposeWriter(String stack, Dialect dialect) {
    prefix = stack + "_";
    isCompose = dialect == Dialect.COMPOSE;
    sections.put("services", new TreeMap<>());
  }

  static Object tree(String stack, Dialect dialect, StackSpecs specs) {
    ComposeWriter writer = new ComposeWriter(stack, dialect);
    specs.networks().forEach(own -> writer.ownNetworks.put(own.name().orElse(""), ApiTree.of(own)));
    // Services with the stack's prefix go first, so that they get their usual keys.
    specs.services().stream()
        .sorted(Comparator.comparing(spec -> !spec.nameOrEmpty().startsWith(writer.prefix)))
        .forEach(spec ->
            writer.add(
                "services",
                spec.nameOrEmpty(),
                _ -> writer.keys(Section.SERVICE, ApiTree.of(spec))));
    return escapeDollars(writer.sections);
  }

  private Map<Object, Object> keys(Section section, Object tree) {
    Map<Object, Object> keys = new LinkedHashMap<>();
    for (Key row : section.rows) {
      Export export = row.export();
      boolean hasOwnKeys = row.names().isEmpty() || CHOOSE_THEIR_KEYS.contains(export.format());
      if (!export.path().isEmpty()) {
        at(tree, export.path())
            .map(value -> write(row, value))
            .filter(value -> export.omitted().filter(value.toString()::equals).isEmpty())
            .map(value -> hasOwnKeys ? (Map<?, ?>) value : Map.of(row.names().getFirst(), value))
            .ifPresent(keys::putAll);
      }
    }
    return keys;
  }

  private Object write(Key row, Object value) {
    return switch (row.export().format()) {
      case BY_TYPE -> byType(row.type(), value);
      case REPLICAS ->
          at(value, "ReplicatedJob.TotalCompletions")
              .or(() -> at(value, "Replicated.Replicas"))
              .orElse("");
      case SERVICE_MODE -> ExportValues.mode((Map<?, ?>) value);
      case IMAGE_AS_WRITTEN -> ExportValues.image(value);
      case OWN_LABELS -> ExportValues.labels((Map<?, ?>) value);
      case HOST_LINES -> ((List<?>) value).stream().flatMap(ExportValues::hosts).toList();
      case ULIMITS_BY_NAME -> ulimits((List<?>) value);
      case ATTACHMENTS -> attachments(value);
      case MOUNTS -> mounts((List<?>) value);
      case RECURSION ->
          RECURSION.entrySet().stream()
              .filter(mode -> at(value, mode.getKey()).isPresent())
              .map(Map.Entry::getValue)
              .sorted()
              .findFirst()
              .orElse("");
      case PORT_NAME -> ExportValues.portName(value.toString());
      case MOUNT_SOURCE -> source(value);
      case SECRET_NAME -> declare("secrets", value.toString(), Optional.empty());
      case CONFIG_NAME -> declare("configs", value.toString(), Optional.empty());
    };
  }

  private Object byType(KeyType type, Object value) {
    if (type instanceof Section section) {
      return keys(section, value);
    } else if (type instanceof KeyType.ListOf list && value instanceof List<?> items) {
      return items.stream().map(item -> byType(list.item(), item)).toList();
    } else if (type == Scalar.DURATION) {
      return ExportValues.billionths(value) + "s";
    } else if (type == Scalar.CPUS) {
      return ExportValues.billionths(value);
    }
    return type == Scalar.MEMORY ? ExportValues.bytes(((Number) value).longValue()) : value;
  }

  private Object ulimits(List<?> limits) {
    Map<String, Object> byName = new LinkedHashMap<>();
    limits.forEach(limit -> byName.put(text(limit, "Name"), keys(Section.ULIMIT, limit)));
    return byName;
  }

  private Object attachments(Object service) {
    Map<String, Object> keys = new TreeMap<>();
    Map<String, Object> byKey = new LinkedHashMap<>();
    for (Object attachment : (List<?>) at(service, "TaskTemplate.Networks").orElse(List.of())) {
      // Drop the aliases that loading adds back: the service's key, then its container_name.
      List<?> aliases = (List<?>) at(attachment, "Aliases").orElse(List.of());
      int own = aliases.lastIndexOf(unscoped(text(service, "Name")));
      if (own >= 0) {
        if (isCompose && own == aliases.size() - 2) {
          keys.put("container_name", aliases.remove(own + 1));
        }
        aliases.remove(own);
      }
      String name = text(attachment, "Target");
      Optional<Object> network = Optional.ofNullable(ownNetworks.get(name));
      byKey.put(
          declare("networks", name, network.map(found -> keys(Section.NETWORK, found))),
          keys(Section.ATTACHMENT, attachment));
    }
    if (!byKey.equals(Map.of("default", Map.of()))) {
      keys.put("networks", byKey);
    }
    return keys;
  }

  /** Only the key {@code tmpfs} can express {@code exec}. Loading puts its mounts last. */
  private Object mounts(List<?> mounts) {
    Map<String, List<Object>> keys = new LinkedHashMap<>();
    for (Object mount : mounts) {
      boolean exec = text(mount, "TmpfsOptions.Options").contains("[exec]");
      boolean isShort =
          isCompose && text(mount, "Type").equals("tmpfs") && (exec || keys.containsKey("tmpfs"));
      keys.computeIfAbsent(isShort ? "tmpfs" : "volumes", _ -> new ArrayList<>())
          .add(isShort ? ExportValues.tmpfs(mount, exec) : keys(Section.MOUNT, mount));
    }
    return keys;
  }

  private String source(Object mount) {
    String source = text(mount, "Source");
    boolean named =
        text(mount, "Type").equals("volume")
            || text(mount, "Type").equals("cluster") && !source.startsWith("group:");
    if (source.isEmpty() || !named) {
      return source;
    }
    Optional<Object> own =
        at(mount, "VolumeOptions")
            .filter(
                options -> at(options, "Labels").or(() -> at(options, "DriverConfig")).isPresent());
    return declare("volumes", source, own.map(options -> keys(Section.VOLUME, options)));
  }

  /** Adds a top-level definition, external if {@code own} is empty, and returns its key. */
  private String declare(String section, String name, Optional<Map<Object, Object>> own) {
    return add(
        section,
        name,
        key -> {
          Map<Object, Object> keys = new LinkedHashMap<>(own.orElse(Map.of("external", true)));
          if (!name.equals(own.isPresent() ? prefix + key : key)) {
            keys.put("name", name);
          }
          return keys;
        });
  }

  /** Returns the first key for that name that is free, or has the same definition. */
  private String add(String section, String name, Function<String, Object> definition) {
    Map<String, Object> entries = sections.computeIfAbsent(section, _ -> new TreeMap<>());
    String baseKey = unscoped(name).replaceAll("[^\\w.-]+", "_");
    for (int n = 1; ; n++) {
      String key = n == 1 ? baseKey : baseKey + "-" + n;
      Object wanted = definition.apply(key);
      if (entries.computeIfAbsent(key, _ -> wanted).equals(wanted)) {
        return key;
      }
    }
  }

  private String unscoped(String name) {
    return name.startsWith(prefix) && !name.equals(prefix) ? name.substring(prefix.length()) : name;
  }

  /** Escapes {@code $} in values only, because Compose does not interpolate keys. */
  private static Object escapeDollars(Object tree) {
    if (tree instanceof Map<?, ?> map) {
      Map<Object, Object> copy = new LinkedHashMap<>(map);
      copy.replaceAll((_, value) -> escapeDollars(value));
      return copy;
    }
    if (tree instanceof List<?> list) {
      return list.stream().map(ComposeWriter::escapeDollars).toList();
    }
    return tree instanceof String text ? text.replace("$", "$$") : tree;
  }
}

package dev.waggle.compose.export;

import static dev.waggle.compose.export.ApiTree.at;
import static dev.waggle.compose.export.ApiTree.text;

import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.StackSpecs;
import dev.waggle.model.validation.ImageReference;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Builds the tree of one Compose file by {@link KeyTable}, and declares what its services use. */
final class ComposeWriter {
  private static final int MEGABYTE = 1 << 20;
  private static final Map<String, String> RECURSION =
      Map.of(
          "NonRecursive",
          "disabled",
          "ReadOnlyNonRecursive",
          "writable",
          "ReadOnlyForceRecursive",
          "readonly");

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
        .forEach(
            spec ->
                writer.add(
                    "services",
                    spec.nameOrEmpty(),
                    key -> writer.keys("service", ApiTree.of(spec))));
    return escapeDollars(writer.sections);
  }

  private Map<Object, Object> keys(String form, Object tree) {
    Map<Object, Object> keys = new LinkedHashMap<>();
    for (KeyTable.Row row : KeyTable.rows(form)) {
      at(tree, row.path())
          .map(value -> write(row.form(), value))
          .filter(value -> row.defaultText().filter(value.toString()::equals).isEmpty())
          .map(value -> row.key().equals("<<") ? (Map<?, ?>) value : Map.of(row.key(), value))
          .ifPresent(keys::putAll);
    }
    return keys;
  }

  private Object write(String form, Object value) {
    return switch (form) {
      case "plain" -> value;
      case "duration" -> billionths(value) + "s";
      case "cpus" -> billionths(value);
      case "bytes" -> bytes(((Number) value).longValue());
      case "mode" ->
          ((Map<?, ?>) value)
              .keySet()
              .iterator()
              .next()
              .toString()
              .replace("Job", "-job")
              .toLowerCase(Locale.ROOT);
      case "image" -> image(value);
      case "labels" -> labels((Map<?, ?>) value);
      case "hosts" -> ((List<?>) value).stream().flatMap(ComposeWriter::hosts).toList();
      case "ulimits" -> ulimits((List<?>) value);
      case "attachments" -> attachments(value);
      case "mounts" -> mounts((List<?>) value);
      case "recursion" ->
          RECURSION.entrySet().stream()
              .filter(mode -> at(value, mode.getKey()).isPresent())
              .map(Map.Entry::getValue)
              .sorted()
              .findFirst()
              .orElse("");
      case "portName" -> portName(value.toString());
      case "source" -> source(value);
      case "secrets", "configs" -> declare(form, value.toString(), Optional.empty());
      default ->
          value instanceof List<?> list
              ? list.stream().map(item -> keys(form, item)).toList()
              : keys(form, value);
    };
  }

  /** Docker would ignore the name of a loopback port and open it, but refuses {@code host_ip}. */
  private static Object portName(String name) {
    return name.startsWith(PortConfig.HOST_IP)
        ? Map.of("host_ip", name.substring(PortConfig.HOST_IP.length()))
        : Map.of("name", name);
  }

  private static String billionths(Object number) {
    return new BigDecimal(number.toString()).movePointLeft(9).stripTrailingZeros().toPlainString();
  }

  private static String bytes(long count) {
    return count % MEGABYTE == 0 ? count / MEGABYTE + "M" : Long.toString(count);
  }

  /** Returns the image as written in the file, unless it changed since. A deploy pins it again. */
  private static String image(Object service) {
    String running = text(service, "TaskTemplate.ContainerSpec.Image");
    List<String> runningKeys =
        Stream.of(running, running.replaceFirst("@.*", "")).map(ImageReference::key).toList();
    return at(service, "Labels")
        .map(labels -> (String) ((Map<?, ?>) labels).get(Labels.STACK_IMAGE))
        .filter(written -> runningKeys.contains(ImageReference.key(written)))
        .orElse(running);
  }

  private static Object labels(Map<?, ?> all) {
    Map<Object, Object> own = new TreeMap<>(all);
    own.keySet().removeAll(Set.of(Labels.STACK, Labels.STACK_IMAGE));
    return own;
  }

  /** Converts a line of {@code /etc/hosts} to entries of {@code extra_hosts}. */
  private static Stream<String> hosts(Object line) {
    String[] words = line.toString().strip().split("\\s+", -1);
    return Stream.of(words).skip(1).map(name -> name + ":" + words[0]);
  }

  private Object ulimits(List<?> limits) {
    Map<String, Object> byName = new LinkedHashMap<>();
    limits.forEach(limit -> byName.put(text(limit, "Name"), keys("ulimit", limit)));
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
          declare("networks", name, network.map(found -> keys("network", found))),
          keys("attachment", attachment));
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
      keys.computeIfAbsent(isShort ? "tmpfs" : "volumes", any -> new ArrayList<>())
          .add(isShort ? tmpfs(mount, exec) : keys("mount", mount));
    }
    return keys;
  }

  private static String tmpfs(Object mount, boolean exec) {
    return text(mount, "Target")
        + (exec ? ":exec" : ":noexec")
        + (at(mount, "ReadOnly").isPresent() ? ",ro" : "")
        + at(mount, "TmpfsOptions.SizeBytes").map(",size=%s"::formatted).orElse("")
        + at(mount, "TmpfsOptions.Mode").map(",mode=0%o"::formatted).orElse("");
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
    return declare("volumes", source, own.map(options -> keys("volume", options)));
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
    Map<String, Object> entries = sections.computeIfAbsent(section, any -> new TreeMap<>());
    String baseKey = unscoped(name).replaceAll("[^\\w.-]+", "_");
    for (int n = 1; ; n++) {
      String key = n == 1 ? baseKey : baseKey + "-" + n;
      Object wanted = definition.apply(key);
      if (entries.computeIfAbsent(key, any -> wanted).equals(wanted)) {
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
      copy.replaceAll((key, value) -> escapeDollars(value));
      return copy;
    }
    if (tree instanceof List<?> list) {
      return list.stream().map(ComposeWriter::escapeDollars).toList();
    }
    return tree instanceof String text ? text.replace("$", "$$") : tree;
  }
}

package dev.waggle.compose.export;

import dev.waggle.compose.StoredVariables;
import dev.waggle.compose.tree.Node;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.values.EnvText;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.PulledFile;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Takes a stack's values out of its export. The deployed files say where each one stood, since a
 * search would find a value such as {@code 1} everywhere.
 */
public final class ValueMask {
  /** A value of this length is hidden in all places, also where a person has put it by hand. */
  private static final int UNMISTAKABLE = 16;

  private static final String NAME = "[A-Za-z_]\\w*";

  private final ValueSheet sheet;
  private final Dialect dialect;
  private final Optional<Node> deployed;

  /** Those that a deploy of the export finds. */
  private final Map<String, String> resolvable;

  private final Map<String, String> variables = new TreeMap<>();

  /** The names of the variables by their places, such as services, web, environment, PORT. */
  private final Map<List<String>, Set<String>> places = new HashMap<>();

  /**
   * @param deployed the tree of the deployed files
   */
  public ValueMask(ValueSheet sheet, Dialect dialect, Optional<Node> deployed) {
    this.sheet = sheet;
    this.dialect = dialect;
    this.deployed = deployed;
    resolvable = StoredVariables.of(sheet, dialect);
    sheet.all().stream()
        .filter(value -> sheet.hasVariables(value.key().file()))
        .forEach(value -> variables.put(value.key().name(), value.literal()));
    variables.putAll(resolvable);
    variables
        .entrySet()
        .removeIf(one ->
            one.getValue().isEmpty()
                || !one.getKey().matches(NAME)
                || !PulledFile.isPortable(ValueKey.shell(one.getKey())));
    deployed.ifPresent(root -> collect(root, List.of()));
  }

  private void collect(Node node, List<String> place) {
    node.template()
        .map(EnvText::references)
        .ifPresent(names -> places.computeIfAbsent(place, _ -> new HashSet<>()).addAll(names));
    node.entries().forEach(entry -> collect(entry, below(place, entry.name())));
    node.items().forEach(item -> collect(item, placeOfItem(place, item.text())));
  }

  private static List<String> below(List<String> place, Object key) {
    return Stream.concat(place.stream(), Stream.of(key.toString())).toList();
  }

  private static boolean hasPairs(List<String> place) {
    return !place.isEmpty() && place.getLast().matches("environment|labels|sysctls");
  }

  private static List<String> placeOfItem(List<String> place, Object item) {
    return hasPairs(place) ? below(place, item.toString().split("=", 2)[0]) : place;
  }

  /** The dollar signs of the tree are doubled already. */
  Object apply(Object tree) {
    return mask(tree, List.of(), Set.of());
  }

  private Object mask(Object tree, List<String> place, Set<String> above) {
    Set<String> names = new HashSet<>(places.getOrDefault(place, Set.of()));
    if (tree instanceof Number || tree instanceof Boolean) {
      String masked = replace(tree.toString(), names);
      return masked.matches("\\$\\{[^}]*}") ? masked : tree;
    }
    names.addAll(above);
    if (tree instanceof Map<?, ?> map) {
      Map<Object, Object> copy = new LinkedHashMap<>(map);
      if (place.size() == 2 && place.getFirst().equals("services")) {
        nameFiles(place.getLast(), copy, "environment", "env_file");
        nameFiles(place.getLast(), copy, "labels", "label_file");
      }
      copy.replaceAll((key, value) -> mask(value, below(place, key), names));
      return copy;
    }
    if (tree instanceof List<?> list) {
      return list.stream().map(item -> maskItem(item, place, names)).toList();
    }
    return tree instanceof String text ? replace(text, names) : tree;
  }

  private Object maskItem(Object item, List<String> place, Set<String> names) {
    if (!hasPairs(place) || !(item instanceof String text) || !text.contains("=")) {
      return mask(item, place, names);
    }
    String[] pair = text.split("=", 2);
    return pair[0]
        + "="
        + (place.getLast().equals("environment") && isVariable(pair[0], EnvText.literal(pair[1]))
            ? reference(pair[0])
            : mask(pair[1], below(place, pair[0]), names));
  }

  /** A name alone, and a line of {@code .env}, have no reference that would tell. */
  private boolean isVariable(String name, String value) {
    return variables.containsKey(name) && value.equals(resolvable.get(name));
  }

  private String replace(String text, Set<String> names) {
    Map<String, String> byValue = new TreeMap<>(Comparator.reverseOrder()); // a prefix comes last
    variables.forEach((name, value) -> {
      if (names.contains(name)) {
        byValue.put(EnvText.template(value), name);
      } else if (value.length() >= UNMISTAKABLE && text.contains(EnvText.template(value))) {
        byValue.putIfAbsent(EnvText.template(value), name);
      }
    });
    return byValue.isEmpty()
        ? text
        : Pattern.compile(
                byValue.keySet().stream()
                    .map(value -> pattern(value, text))
                    .collect(Collectors.joining("|")))
            .matcher(text)
            .replaceAll(found ->
                Matcher.quoteReplacement(
                    reference(Objects.requireNonNull(byValue.get(found.group())))));
  }

  /** A short value that stands as a word is not meant inside other words. */
  private static String pattern(String value, String text) {
    String word = "(?<!\\p{Alnum})" + Pattern.quote(value) + "(?!\\p{Alnum})";
    return value.length() < 4 && Pattern.compile(word).matcher(text).find()
        ? word
        : Pattern.quote(value);
  }

  /** A deploy must not blank a variable that only an included project has. */
  private String reference(String name) {
    return "${" + name + (resolvable.containsKey(name) ? "}" : ":?}");
  }

  /** A line that only an env file has is no variable, so the export names the file. */
  private void nameFiles(String service, Map<Object, Object> keys, String key, String fileKey) {
    Map<String, String> fileOf = new HashMap<>();
    Map<String, Object> pairs = new LinkedHashMap<>();
    Object written = keys.get(key);
    switch (written) {
      case Map<?, ?> map -> map.forEach((name, value) -> pairs.put(name.toString(), value));
      case List<?> list -> list.forEach(item -> pairs.put(item.toString().split("=", 2)[0], item));
      case null, default -> {}
    }
    for (Node entry :
        deployed
            .flatMap(root -> root.get("services"))
            .flatMap(all -> all.get(service))
            .flatMap(own -> own.get(key))
            .map(Node::entries)
            .orElse(List.of())) {
      String name = entry.name();
      String text = (written instanceof List ? name + "=" : "") + EnvText.template(entry.text());
      if (sheet.role(entry.file()).isPresent()
          && text.equals(pairs.get(name))
          && !(written instanceof List && isVariable(name, entry.text()))) {
        fileOf.put(name, entry.file());
      }
    }
    if (!fileOf.isEmpty()) {
      pairs.keySet().removeAll(fileOf.keySet());
      keys.compute(
          key,
          (_, old) ->
              pairs.isEmpty() ? null : old instanceof List ? List.copyOf(pairs.values()) : pairs);
      keys.put(fileKey, inOrder(fileOf).stream().map(this::fileEntry).toList());
    }
  }

  /** A file that overrides a line of another comes after it. */
  private List<String> inOrder(Map<String, String> fileOf) {
    List<String> rest = new ArrayList<>(new TreeSet<>(fileOf.values()));
    List<String> ordered = new ArrayList<>();
    while (!rest.isEmpty()) {
      String last =
          rest.stream()
              .filter(file ->
                  sheet.lines(file).keySet().stream()
                      .map(name -> fileOf.getOrDefault(name, file))
                      .allMatch(winner -> winner.equals(file) || !rest.contains(winner)))
              .findFirst()
              .orElse(rest.getFirst());
      rest.remove(last);
      ordered.addFirst(last);
    }
    return ordered;
  }

  private Object fileEntry(String file) {
    return dialect == Dialect.COMPOSE && sheet.role(file).equals(Optional.of(FileRole.RAW_LINES))
        ? new TreeMap<>(Map.of("path", EnvText.template(file), "format", "raw"))
        : EnvText.template(file);
  }
}

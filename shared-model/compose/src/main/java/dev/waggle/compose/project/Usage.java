package dev.waggle.compose.project;

import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.Recipe;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.ValueUse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Records how each file and variable was used, which decides what a stack revision stores. */
final class Usage {
  final Set<String> composeFiles = new LinkedHashSet<>();

  /** Each env file by its path, and by whether it was read raw. */
  final Map<String, Map<Boolean, EnvFile>> envFiles = new HashMap<>();

  /** Files that define variables for interpolation, such as {@code .env}. */
  final Set<String> variableFiles = new HashSet<>();

  /** The services' {@code env_file} and {@code label_file} files, which are stored in full. */
  final Set<String> serviceFiles = new HashSet<>();

  private final Map<ValueUse, Set<String>> variableUses = new EnumMap<>(ValueUse.class);
  private final Map<String, Set<ValueUse>> fileUses = new HashMap<>();

  /** The values that each variable gave to secrets or configs. Included projects can differ. */
  final Map<String, Set<String>> suppliedValues = new HashMap<>();

  /** For each variable of an env file, the variables that its value refers to. */
  final Map<String, Set<String>> references = new HashMap<>();

  /** What builds take by name, such as their secrets. No revision stores it. */
  final Set<String> buildVariables = new HashSet<>();

  /** Whether a Compose file could not be read. */
  boolean incomplete;

  void variable(String name, ValueUse use) {
    variableUses.computeIfAbsent(use, _ -> new HashSet<>()).add(name);
  }

  void file(String path, ValueUse use) {
    fileUses.computeIfAbsent(path, _ -> EnumSet.noneOf(ValueUse.class)).add(use);
  }

  /** A variable also has the uses of those that refer to it. */
  Map<Input, Set<ValueUse>> uses() {
    Map<Input, Set<ValueUse>> uses = new HashMap<>();
    fileUses.forEach((path, all) -> uses.put(new Input(Input.Kind.FILE, path), all));
    BiConsumer<ValueUse, Set<String>> add =
        (use, names) ->
            withReferences(names)
                .forEach(name ->
                    uses.computeIfAbsent(
                            new Input(Input.Kind.VARIABLE, name),
                            _ -> EnumSet.noneOf(ValueUse.class))
                        .add(use));
    variableUses.forEach(add);
    add.accept(ValueUse.BUILD, buildVariables);
    return uses;
  }

  private Set<String> variablesWith(Set<ValueUse> uses) {
    return withReferences(
        uses.stream()
            .flatMap(use -> variableUses.getOrDefault(use, Set.of()).stream())
            .collect(Collectors.toSet()));
  }

  KeptSource keptSource(StackSource source, List<PayloadOrigin> supplies) {
    Set<String> secretOnly = variablesWith(EnumSet.of(ValueUse.SECRET));
    secretOnly.removeAll(
        variablesWith(EnumSet.complementOf(EnumSet.of(ValueUse.SECRET, ValueUse.EXTENSION))));
    Set<String> used = variablesWith(EnumSet.allOf(ValueUse.class));
    used.removeAll(secretOnly);
    Map<String, String> variables = new TreeMap<>(source.variables());
    variables.keySet().retainAll(used);
    Set<Input> restored =
        supplies.stream()
            .filter(supply -> !supply.secret())
            .map(PayloadOrigin::input)
            .collect(Collectors.toSet());
    Map<String, Payload> files = new TreeMap<>();
    source
        .files()
        .forEach((path, bytes) -> {
          boolean needed = !restored.contains(new Input(Input.Kind.FILE, path));
          boolean keepAll = serviceFiles.contains(path);
          if (composeFiles.contains(path)) {
            files.put(path, bytes);
          } else if (needed && (keepAll || variableFiles.contains(path))) {
            files.put(
                path,
                encode(
                    EnvFile.filter(
                        envFiles.getOrDefault(path, Map.of()).values(),
                        name -> keepAll || used.contains(name))));
          }
        });
    return new KeptSource(
        source.withFiles(files).withVariables(variables),
        composeFiles.stream().filter(path -> !Recipe.isPath(path)).toList(),
        supplies.stream().filter(supply -> isRestorable(supply.input(), secretOnly)).toList(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /**
   * Whether the input can be told from its secret or config. Only secrets may use a variable, and
   * all with the same value.
   */
  private boolean isRestorable(Input input, Set<String> secretOnly) {
    return input.kind() == Input.Kind.FILE
        || (secretOnly.contains(input.name())
            && suppliedValues.getOrDefault(input.name(), Set.of()).size() == 1);
  }

  private Set<String> withReferences(Set<String> names) {
    Set<String> all = new HashSet<>();
    Deque<String> queue = new ArrayDeque<>(names);
    while (!queue.isEmpty()) {
      String name = queue.remove();
      if (all.add(name)) {
        queue.addAll(references.getOrDefault(name, Set.of()));
      }
    }
    return all;
  }

  private static Payload encode(String text) {
    return Payload.owning(text.getBytes(StandardCharsets.UTF_8));
  }
}

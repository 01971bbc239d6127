package dev.waggle.compose.project;

import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.stack.Supply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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

  /** Variables whose values may end up in a spec. */
  final Set<String> open = new HashSet<>();

  /** Variables from which a secret takes its data. */
  final Set<String> secret = new HashSet<>();

  /** The values that each variable gave to secrets or configs. Included projects can differ. */
  final Map<String, Set<String>> supplied = new HashMap<>();

  /** For each variable of an env file, the variables that its value refers to. */
  final Map<String, Set<String>> madeOf = new HashMap<>();

  /** Variables in {@code x-} extensions. Those are dropped, but can still require a variable. */
  final Set<String> checked = new HashSet<>();

  /** Whether a Compose file could not be read. */
  boolean incomplete;

  KeptSource kept(StackSource touched, List<Supply> supplies) {
    Set<String> hidden = withParts(secret);
    hidden.removeAll(withParts(open));
    Set<String> used = withParts(checked);
    used.addAll(withParts(open));
    used.removeAll(hidden);
    Map<String, String> variables = new TreeMap<>(touched.variables());
    variables.keySet().retainAll(used);
    Set<Input> restored =
        supplies.stream()
            .filter(supply -> !supply.secret())
            .map(Supply::input)
            .collect(Collectors.toSet());
    Map<String, Payload> files = new TreeMap<>();
    touched
        .files()
        .forEach(
            (path, bytes) -> {
              boolean needed = !restored.contains(new Input(Input.Kind.FILE, path));
              boolean whole = serviceFiles.contains(path);
              if (composeFiles.contains(path)) {
                files.put(path, bytes);
              } else if (needed && (whole || variableFiles.contains(path))) {
                files.put(
                    path,
                    encode(
                        EnvFile.only(
                            envFiles.getOrDefault(path, Map.of()).values(),
                            name -> whole || used.contains(name))));
              }
            });
    return new KeptSource(
        touched.withFiles(files).withVariables(variables),
        List.copyOf(composeFiles),
        supplies.stream().filter(supply -> restores(supply.input(), hidden)).toList());
  }

  /**
   * Whether a later load may recover the input from its secret or config. A recovered variable
   * overrides all env files, so only secrets may use it, and all with the same value.
   */
  private boolean restores(Input input, Set<String> hidden) {
    return input.kind() == Input.Kind.FILE
        || (hidden.contains(input.name())
            && supplied.getOrDefault(input.name(), Set.of()).size() == 1);
  }

  private Set<String> withParts(Set<String> names) {
    Set<String> all = new HashSet<>();
    Deque<String> waiting = new ArrayDeque<>(names);
    while (!waiting.isEmpty()) {
      String name = waiting.remove();
      if (all.add(name)) {
        waiting.addAll(madeOf.getOrDefault(name, Set.of()));
      }
    }
    return all;
  }

  private static Payload encode(String text) {
    return Payload.owning(text.getBytes(StandardCharsets.UTF_8));
  }
}

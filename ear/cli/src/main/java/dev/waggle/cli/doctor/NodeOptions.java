package dev.waggle.cli.doctor;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The options of the node that is checked.
 *
 * @param values the values, keyed by their option names in {@code waggle node}
 * @param hasProcess whether a JVM runs on its data directory
 */
record NodeOptions(Path data, Map<String, String> values, boolean hasProcess) {
  private static final String SETTING = "-Dwaggle.";

  /** Merges the given options over those of the running node, if there is one. */
  static NodeOptions of(Machine machine, Path data, Map<String, String> overrides) {
    Optional<List<String>> commandLine =
        machine
            .processes()
            .map(process -> List.of(machine.read(process + "/cmdline").split("\0")))
            .filter(words -> words.contains(SETTING + "data.dir=" + data))
            .findFirst();
    Map<String, String> values = new HashMap<>();
    for (String word : commandLine.orElse(List.of())) {
      int equals = word.indexOf('=');
      if (word.startsWith(SETTING) && equals > 0) {
        values.put(
            word.substring(SETTING.length(), equals).replace('.', '-'), word.substring(equals + 1));
      }
    }
    values.putAll(overrides);
    return new NodeOptions(data, Map.copyOf(values), commandLine.isPresent());
  }

  Optional<String> get(String name) {
    return Optional.ofNullable(values.get(name));
  }

  boolean usesEngine() {
    return !values.getOrDefault("runtime", "docker").equals("process");
  }

  boolean usesMesh() {
    return !values.getOrDefault("networks", "mesh").equals("local");
  }

  String engine() {
    return values.getOrDefault("engine", "unix:///var/run/docker.sock");
  }
}

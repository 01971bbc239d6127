package dev.waggle.cli.migrate;

import dev.waggle.json.EngineJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Lists the fields in which two specs differ, without any value that could be a password. */
final class Differences {
  /** Lists that {@code docker service update} and {@code stack deploy} sort in different ways. */
  private static final Set<String> UNORDERED =
      Set.of("Env", "Mounts", "Secrets", "Configs", "Ports", "Networks", "Constraints");

  private static final Set<String> SAFE_TO_PRINT = Set.of("Image", "Subnet", "Gateway", "Driver");

  private Differences() {}

  static List<String> between(Object docker, Object waggle) {
    List<String> found = new ArrayList<>();
    compare("", "", tree(docker), tree(waggle), found);
    return found;
  }

  private static Map<?, ?> tree(Object spec) {
    return EngineJson.api().fromJson(EngineJson.api().toJsonBytes(spec), Map.class);
  }

  private static void compare(
      String path,
      String key,
      @Nullable Object docker,
      @Nullable Object waggle,
      List<String> found) {
    if (docker instanceof Map<?, ?> left && waggle instanceof Map<?, ?> right) {
      Set<String> keys = new TreeSet<>();
      left.keySet().forEach(name -> keys.add(name.toString()));
      right.keySet().forEach(name -> keys.add(name.toString()));
      for (String name : keys) {
        String childPath = path.isEmpty() ? name : path + "." + name;
        compare(childPath, name, left.get(name), right.get(name), found);
      }
    } else if (!Objects.equals(canonical(key, docker), canonical(key, waggle))) {
      boolean printable =
          SAFE_TO_PRINT.contains(key) || docker instanceof Number || docker instanceof Boolean;
      if (docker == null || waggle == null) {
        found.add(path + (docker == null ? " is set only here" : " is set only in Docker"));
      } else {
        found.add(
            path + (printable ? " is " + waggle + " here, " + docker + " in Docker" : " differs"));
      }
    }
  }

  /** JSON with sorted keys; null for what is absent, empty or off. */
  private static @Nullable String canonical(String key, @Nullable Object value) {
    if (value instanceof Map<?, ?> map) {
      Map<String, String> members = new TreeMap<>();
      map.forEach((name, member) -> {
        String text = canonical(name.toString(), member);
        if (text != null) {
          members.put(name.toString(), text);
        }
      });
      return members.isEmpty() ? null : members.toString();
    }
    if (value instanceof List<?> list) {
      List<String> elements = new ArrayList<>();
      list.forEach(element -> elements.add(String.valueOf(canonical("", element))));
      if (UNORDERED.contains(key)) {
        elements.sort(String::compareTo);
      }
      return elements.isEmpty() ? null : elements.toString();
    }
    // Newer clients send false for unset flags. Init differs: unset means the engine's default.
    boolean off = Boolean.FALSE.equals(value) && !key.equals("Init");
    return value == null || off ? null : EngineJson.api().toJson(value);
  }
}

package dev.waggle.compose.export;

import dev.waggle.json.EngineJson;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A spec as the maps, lists and scalars of its JSON. A path has dots between its fields. */
final class ApiTree {
  private ApiTree() {}

  static Object of(Record spec) {
    return EngineJson.api().fromJson(EngineJson.api().toJsonBytes(spec), Map.class);
  }

  static Optional<Object> at(Object tree, String path) {
    Optional<Object> found = Optional.of(tree);
    for (String field : path.split("\\.", -1)) {
      found = field.isEmpty() ? found : found.map(parent -> ((Map<?, ?>) parent).get(field));
    }
    return found;
  }

  static String text(Object tree, String path) {
    return at(tree, path).orElse("").toString();
  }

  /** Removes the fields that are null, false or empty. */
  static Object prune(Object tree) {
    if (tree instanceof Map<?, ?> map) {
      Set<Object> empty = Set.of(false, "", List.of(), Map.of());
      map.values().removeIf(value -> value == null || empty.contains(prune(value)));
    }
    return tree;
  }

  /** Removes the empty fields of all list entries, and sorts the lists. */
  static Object sortLists(Object tree) {
    if (tree instanceof Map<?, ?> map) {
      map.values().forEach(ApiTree::sortLists);
    } else if (tree instanceof List<?> list) {
      list.forEach(ApiTree::prune);
      list.sort(Comparator.comparing(String::valueOf));
    }
    return tree;
  }

  /** The paths at which two trees differ. An absent map counts as an empty one. */
  static Stream<String> differences(String path, @Nullable Object one, @Nullable Object other) {
    if (Objects.equals(one, other)) {
      return Stream.empty();
    }
    if (Objects.requireNonNullElse(one, Map.of()) instanceof Map<?, ?> a
        && Objects.requireNonNullElse(other, Map.of()) instanceof Map<?, ?> b
        && !a.equals(b)) {
      return Stream.concat(a.keySet().stream(), b.keySet().stream())
          .distinct()
          .flatMap(key -> differences(path + "." + key, a.get(key), b.get(key)));
    }
    if (one instanceof List<?> a && other instanceof List<?> b && a.size() == b.size()) {
      return IntStream.range(0, a.size())
          .boxed()
          .flatMap(i -> differences(path + "[" + i + "]", a.get(i), b.get(i)));
    }
    return Stream.of(path);
  }
}

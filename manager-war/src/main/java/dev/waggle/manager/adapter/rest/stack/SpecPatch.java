package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.compose.LoadedStack;
import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.state.lookup.PayloadReferences;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Carries the difference between two loads of a service over to its stored spec. */
final class SpecPatch {
  /** A deploy completes these with what it finds on nodes and at registries. */
  private static final Set<String> COMPLETED = Set.of("Image", "Mounts", "Networks");

  /** The lists whose items have names, each with its field for that. */
  private static final Map<String, String> NAMED =
      Map.of("Env", "", "Secrets", "SecretName", "Configs", "ConfigName");

  private SpecPatch() {}

  static ServiceSpec apply(ServiceSpec stored, ServiceSpec from, ServiceSpec to) {
    if (from.equals(to)) {
      return stored;
    }
    Object patched = patch("", tree(stored), tree(from), tree(to));
    return EngineJson.api()
        .fromJson(EngineJson.api().toJson(Objects.requireNonNull(patched)), ServiceSpec.class);
  }

  /** A variable that runs as the files give it stays, also if the stored spec lags behind them. */
  static ServiceSpec keepingEnv(ServiceSpec stored, ServiceSpec running, ServiceSpec written) {
    TaskSpec task = written.taskTemplateOrEmpty();
    List<String> others = new ArrayList<>(task.containerOrEmpty().env().orElse(List.of()));
    others.removeAll(running.taskTemplateOrEmpty().containerOrEmpty().env().orElse(List.of()));
    ContainerSpec without =
        task.containerOrEmpty().withEnv(task.containerOrEmpty().env().map(_ -> others));
    return apply(stored, written.withTaskTemplate(task.withContainerSpec(without)), written);
  }

  /** A revision's spec names the versions of its secrets and configs. These get their newest. */
  static ServiceSpec following(ServiceSpec stored, List<PayloadSpec> changed) {
    Function<Class<?>, Predicate<String>> isUnchanged =
        kind ->
            name ->
                changed.stream()
                    .noneMatch(one -> kind.isInstance(one) && one.nameOrEmpty().equals(name));
    return PayloadReferences.withIdsOf(
        stored, isUnchanged.apply(SecretSpec.class), isUnchanged.apply(ConfigSpec.class));
  }

  static List<PayloadSpec> payloads(LoadedStack loaded) {
    return Stream.<PayloadSpec>concat(
            loaded.specs().secrets().stream(), loaded.specs().configs().stream())
        .toList();
  }

  /** The secrets and configs that are new in the second load, or differ. */
  static List<PayloadSpec> changedPayloads(LoadedStack from, LoadedStack to) {
    List<PayloadSpec> old = payloads(from);
    return payloads(to).stream().filter(spec -> !old.contains(spec)).toList();
  }

  private static Map<?, ?> tree(ServiceSpec spec) {
    return EngineJson.api().fromJson(EngineJson.api().toJson(spec), Map.class);
  }

  private static @Nullable Object patch(
      String field, @Nullable Object stored, @Nullable Object from, @Nullable Object to) {
    if (Objects.equals(from, to) || COMPLETED.contains(field)) {
      return stored;
    }
    String name = NAMED.get(field);
    if (name != null && Stream.of(stored, from, to).anyMatch(List.class::isInstance)) {
      Map<Object, Object> items = byName(stored, name);
      Map<Object, Object> old = byName(from, name);
      Map<Object, Object> now = byName(to, name);
      old.keySet().stream().filter(key -> !now.containsKey(key)).forEach(items::remove);
      now.forEach(
          (key, item) -> items.compute(key, (_, kept) -> item.equals(old.get(key)) ? kept : item));
      // In the loader's order, or the next deploy would see a change.
      List<Object> ordered = new ArrayList<>();
      now.keySet().stream()
          .filter(items::containsKey)
          .forEach(key -> ordered.add(items.remove(key)));
      ordered.addAll(items.values());
      return ordered;
    }
    if (!(stored instanceof Map<?, ?> fields)) {
      return to;
    }
    Map<?, ?> old = from instanceof Map<?, ?> map ? map : Map.of();
    Map<?, ?> now = to instanceof Map<?, ?> map ? map : Map.of();
    Map<Object, Object> patched = new LinkedHashMap<>(fields);
    Stream.concat(old.keySet().stream(), now.keySet().stream())
        .distinct()
        .forEach(key ->
            patched.compute(
                key, (_, kept) -> patch(key.toString(), kept, old.get(key), now.get(key))));
    return to == null && patched.isEmpty() ? null : patched;
  }

  private static Map<Object, Object> byName(@Nullable Object list, String field) {
    Map<Object, Object> items = new LinkedHashMap<>();
    if (list instanceof List<?> all) {
      all.forEach(item ->
          items.put(
              item instanceof Map<?, ?> map
                  ? String.valueOf(map.get(field))
                  : item.toString().split("=", 2)[0],
              item));
    }
    return items;
  }
}

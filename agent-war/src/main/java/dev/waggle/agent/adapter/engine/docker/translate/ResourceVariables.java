package dev.waggle.agent.adapter.engine.docker.translate;

import dev.waggle.model.spec.GenericResource;
import dev.waggle.model.spec.GenericResource.DiscreteResourceSpec;
import dev.waggle.model.spec.GenericResource.NamedResourceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** Translates a task's assigned generic resources into environment variables. */
final class ResourceVariables {
  private static final String PREFIX = "DOCKER_RESOURCE_";

  private ResourceVariables() {}

  /** Returns one variable per kind, sorted. Its value is a count or comma-separated names. */
  static List<String> variables(List<GenericResource> resources) {
    SortedMap<String, List<String>> values = new TreeMap<>();
    for (GenericResource resource : resources) {
      values.computeIfAbsent(resource.resourceKind(), _ -> new ArrayList<>()).add(value(resource));
    }
    return values.entrySet().stream()
        .map(e ->
            (PREFIX + e.getKey()).toUpperCase(Locale.ROOT) + "=" + String.join(",", e.getValue()))
        .toList();
  }

  private static String value(GenericResource resource) {
    return switch (resource) {
      case NamedResourceSpec named -> named.value().orElse("");
      case DiscreteResourceSpec discrete -> Long.toString(discrete.value().orElse(0L));
    };
  }
}

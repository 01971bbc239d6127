package dev.waggle.manager.adapter.rest.openapi;

import dev.waggle.json.ApiSchemas;
import dev.waggle.model.api.ApiVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Builds the OpenAPI document from the operations in this package and the model's schemas. */
public final class OpenApi {
  private static final String DESCRIPTION =
      """
      Docker's swarm API as Waggle serves it, and Waggle's own routes. The node forwards every other \
      request to the Docker Engine on its host. Docker's paths may start with a version, from /v%s \
      to /v%s. The schemas have the fields of all versions.

      Send requests to a node's unix socket, or to a manager's cluster port with a certificate from \
      `waggle client add`. Every manager answers for the swarm. With the header \
      `X-Waggle-Read: stale`, it answers a read from its own copy, without the leader.\
      """;

  private final ApiSchemas schemas;
  private final Map<String, Map<String, Object>> paths = new TreeMap<>();
  private final List<Object> tags = new ArrayList<>();
  private String section = "";

  private OpenApi(ApiSchemas schemas) {
    this.schemas = schemas;
  }

  /** Builds the OpenAPI 3.0 document as maps and lists, sorted so that its text is stable. */
  public static Map<String, Object> document() {
    return document(new ApiSchemas());
  }

  static Map<String, Object> document(ApiSchemas schemas) {
    OpenApi api = new OpenApi(schemas);
    SwarmOperations.addTo(api);
    HostOperations.addTo(api);
    WriteOperations.addTo(api);
    StackOperations.addTo(api);
    SessionOperations.addTo(api);
    ViewOperations.addTo(api);
    PlanOperations.addTo(api);
    PastOperations.addTo(api);
    WaggleOperations.addTo(api);
    String newest = ApiVersion.HIGHEST.text();
    Map<String, Object> error =
        Operation.response(
            "The request was refused or failed. Status 503 means that this node is not a manager, or that the swarm has no leader.",
            Operation.JSON,
            Shapes.object(Map.of("message", Shapes.TEXT)));
    return sorted(
        Map.of(
            "openapi",
            "3.0.3",
            "info",
            Map.of(
                "title",
                "Waggle",
                "version",
                newest,
                "description",
                DESCRIPTION.formatted(ApiVersion.LOWEST.text(), newest)),
            "tags",
            api.tags,
            "paths",
            api.paths,
            "components",
            Map.of("schemas", api.schemas.components(), "responses", Map.of("Error", error))));
  }

  private static Map<String, Object> sorted(Map<?, ?> members) {
    Map<String, Object> sorted = new TreeMap<>();
    members.forEach((name, value) -> sorted.put(name.toString(), sortedWithin(value)));
    return sorted;
  }

  private static Object sortedWithin(Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(OpenApi::sortedWithin).toList();
    }
    return value instanceof Map<?, ?> members ? sorted(members) : value;
  }

  /** Begins the section to which the next operations belong. */
  void section(String name, String description) {
    section = name;
    tags.add(Map.of("name", name, "description", description));
  }

  Operation get(String path, String id, String description) {
    return on("GET", path, id, description);
  }

  Operation post(String path, String id, String description) {
    return on("POST", path, id, description);
  }

  Operation delete(String path, String id, String description) {
    return on("DELETE", path, id, description);
  }

  Operation on(String method, String path, String id, String description) {
    Operation operation = new Operation(schemas, path);
    paths
        .computeIfAbsent(path, _ -> new TreeMap<>())
        .put(method.toLowerCase(Locale.ROOT), operation.describe(section, id, description));
    return operation;
  }

  Map<String, Object> schema(Class<?> type) {
    return schemas.of(type);
  }
}

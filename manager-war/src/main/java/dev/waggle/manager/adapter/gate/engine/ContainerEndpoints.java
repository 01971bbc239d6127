package dev.waggle.manager.adapter.gate.engine;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import io.netty.handler.codec.http.HttpMethod;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Connects a new container to its networks on an engine below API 1.44. Such an engine accepts one
 * network at creation, with the MAC address as a field of the container. The other networks are
 * connected before the client gets its response.
 */
final class ContainerEndpoints {
  private static final String MAC = "MacAddress";

  private final Map<String, @Nullable Object> container;
  private final Upstreams upstreams;
  private final Map<String, @Nullable Object> others;
  private final String first;
  private final Map<String, @Nullable Object> firstSettings;

  /**
   * @param container a create request for which {@link #needTranslation} is true
   */
  ContainerEndpoints(Map<String, @Nullable Object> container, Upstreams upstreams) {
    this.container = container;
    this.upstreams = upstreams;
    others = endpoints(container);
    String mode = JsonTree.text(container, "HostConfig", "NetworkMode");
    first = others.containsKey(mode) ? mode : others.keySet().iterator().next();
    firstSettings = JsonTree.object(others.remove(first));
  }

  /** Whether the request has several networks or an endpoint MAC, which need API 1.44. */
  static boolean needTranslation(Map<String, @Nullable Object> container) {
    Map<String, @Nullable Object> all = endpoints(container);
    return all.size() > 1 || all.values().stream().anyMatch(ContainerEndpoints::hasMac);
  }

  private static Map<String, @Nullable Object> endpoints(Map<String, @Nullable Object> container) {
    return JsonTree.object(JsonTree.at(container, "NetworkingConfig", "EndpointsConfig"));
  }

  /** Ignores the MAC of an inspected endpoint: it derives from an IP that may be reused. */
  private static boolean hasMac(@Nullable Object endpoint) {
    return !JsonTree.text(endpoint, MAC).isEmpty()
        && JsonTree.text(endpoint, "EndpointID").isEmpty();
  }

  byte[] withFirstOnly() {
    Map<String, @Nullable Object> legacy = JsonTree.object(container);
    legacy.put("NetworkingConfig", Map.of("EndpointsConfig", Map.of(first, firstSettings)));
    if (hasMac(firstSettings)) {
      legacy.put(MAC, firstSettings.get(MAC));
    }
    return EngineJson.api().toJsonBytes(legacy);
  }

  /** Connects the other networks and returns the response. On failure, removes the container. */
  CompletableFuture<DockerAnswer> connectOthers(DockerAnswer created) {
    CompletableFuture<DockerAnswer> chain = completedFuture(created);
    for (String network : others.keySet()) {
      chain =
          chain.thenCompose(
              prior -> prior.status() == 201 ? connect(network, prior) : completedFuture(prior));
    }
    return chain;
  }

  private CompletableFuture<DockerAnswer> connect(String network, DockerAnswer created) {
    String id = JsonTree.text(JsonTree.parse(created), "Id");
    Map<String, @Nullable Object> settings = JsonTree.object(others.get(network));
    String name = URLEncoder.encode(network, StandardCharsets.UTF_8).replace("+", "%20");
    byte[] body = EngineJson.api().toJsonBytes(Map.of("Container", id, "EndpointConfig", settings));
    return upstreams
        .engine(HttpMethod.POST, "/networks/" + name + "/connect", body)
        .thenCompose(answer ->
            answer.status() == 200
                ? completedFuture(hasMac(settings) ? withMacWarning(created, network) : created)
                : undo(id, answer));
  }

  private CompletableFuture<DockerAnswer> undo(String id, DockerAnswer error) {
    // Turn 404 into 400, because clients interpret 404 as a missing image.
    return upstreams
        .engine(HttpMethod.DELETE, "/containers/" + id + "?force=1&v=1")
        .thenApply(_ -> error.status() == 404 ? new DockerAnswer(400, error.body()) : error);
  }

  /** Only warns: tools that recreate a container send all MAC addresses of the old one. */
  private static DockerAnswer withMacWarning(DockerAnswer created, String network) {
    Map<String, @Nullable Object> answer = JsonTree.parse(created);
    List<Object> warnings = new ArrayList<>(JsonTree.list(answer.get("Warnings")));
    warnings.add(
        "this host's engine sets the MAC address on the first network only, not on " + network);
    answer.put("Warnings", warnings);
    return new DockerAnswer(201, EngineJson.api().toJson(answer) + "\n");
  }
}

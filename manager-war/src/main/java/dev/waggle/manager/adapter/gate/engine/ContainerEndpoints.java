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
 * The networks of a new container, for an engine below API 1.44. It takes one at creation, and that
 * one's MAC address as a field of the container. The others are connected before the client knows
 * of the container.
 */
final class ContainerEndpoints {
  private static final String MAC = "MacAddress";

  private final Map<String, @Nullable Object> container;
  private final Upstreams upstreams;
  private final Map<String, @Nullable Object> others;
  private final String first;
  private final Map<String, @Nullable Object> firstSettings;

  /**
   * @param container a request of which {@link #areNew} holds
   */
  ContainerEndpoints(Map<String, @Nullable Object> container, Upstreams upstreams) {
    this.container = container;
    this.upstreams = upstreams;
    others = endpoints(container);
    String mode = JsonTree.text(container, "HostConfig", "NetworkMode");
    first = others.containsKey(mode) ? mode : others.keySet().iterator().next();
    firstSettings = JsonTree.object(others.remove(first));
  }

  /** Whether the request has what such an engine would refuse or ignore. */
  static boolean areNew(Map<String, @Nullable Object> container) {
    Map<String, @Nullable Object> all = endpoints(container);
    return all.size() > 1 || all.values().stream().anyMatch(ContainerEndpoints::hasMac);
  }

  private static Map<String, @Nullable Object> endpoints(Map<String, @Nullable Object> container) {
    return JsonTree.object(JsonTree.at(container, "NetworkingConfig", "EndpointsConfig"));
  }

  /**
   * One from an inspected endpoint was derived from an IP address, which another container may get.
   */
  private static boolean hasMac(@Nullable Object endpoint) {
    return !JsonTree.text(endpoint, MAC).isEmpty()
        && JsonTree.text(endpoint, "EndpointID").isEmpty();
  }

  byte[] withFirstOnly() {
    Map<String, @Nullable Object> older = JsonTree.object(container);
    older.put("NetworkingConfig", Map.of("EndpointsConfig", Map.of(first, firstSettings)));
    if (hasMac(firstSettings)) {
      older.put(MAC, firstSettings.get(MAC));
    }
    return EngineJson.api().toJsonBytes(older);
  }

  /** Gives the client's answer. If a network refuses the container, it is removed again. */
  CompletableFuture<DockerAnswer> connectOthers(DockerAnswer made) {
    CompletableFuture<DockerAnswer> last = completedFuture(made);
    for (String network : others.keySet()) {
      last =
          last.thenCompose(
              before ->
                  before.status() == 201 ? connect(network, before) : completedFuture(before));
    }
    return last;
  }

  private CompletableFuture<DockerAnswer> connect(String network, DockerAnswer made) {
    String id = JsonTree.text(JsonTree.parse(made), "Id");
    Map<String, @Nullable Object> settings = JsonTree.object(others.get(network));
    String name = URLEncoder.encode(network, StandardCharsets.UTF_8).replace("+", "%20");
    byte[] body = EngineJson.api().toJsonBytes(Map.of("Container", id, "EndpointConfig", settings));
    return upstreams
        .engine(HttpMethod.POST, "/networks/" + name + "/connect", body)
        .thenCompose(
            answer ->
                answer.status() == 200
                    ? completedFuture(hasMac(settings) ? warned(made, network) : made)
                    : undo(id, answer));
  }

  private CompletableFuture<DockerAnswer> undo(String id, DockerAnswer why) {
    // Clients take a 404 for a missing image.
    return upstreams
        .engine(HttpMethod.DELETE, "/containers/" + id + "?force=1&v=1")
        .thenApply(removed -> why.status() == 404 ? new DockerAnswer(400, why.body()) : why);
  }

  /** No refusal: tools that recreate a container send all addresses that the old one had. */
  private static DockerAnswer warned(DockerAnswer made, String network) {
    Map<String, @Nullable Object> answer = JsonTree.parse(made);
    List<Object> warnings = new ArrayList<>(JsonTree.list(answer.get("Warnings")));
    warnings.add(
        "this host's engine sets the MAC address on the first network only, not on " + network);
    answer.put("Warnings", warnings);
    return new DockerAnswer(201, EngineJson.api().toJson(answer) + "\n");
  }
}

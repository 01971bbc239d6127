package dev.waggle.manager.adapter.gate;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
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
  private final SideCalls calls;
  private final Map<String, @Nullable Object> others;
  private final String first;
  private final Map<String, @Nullable Object> firstSettings;

  /**
   * @param container a request of which {@link #areNew} holds
   */
  ContainerEndpoints(Map<String, @Nullable Object> container, SideCalls calls) {
    this.container = container;
    this.calls = calls;
    others = GuestRequest.endpoints(container);
    String mode = Tree.text(container, "HostConfig", "NetworkMode");
    first = others.containsKey(mode) ? mode : others.keySet().iterator().next();
    firstSettings = Tree.object(others.remove(first));
  }

  /** Whether the request has what such an engine would refuse or pass over. */
  static boolean areNew(Map<String, @Nullable Object> container) {
    Map<String, @Nullable Object> all = GuestRequest.endpoints(container);
    return all.size() > 1 || all.values().stream().anyMatch(ContainerEndpoints::hasMac);
  }

  /**
   * One from an inspected endpoint was derived from an IP address, which another container may get.
   */
  private static boolean hasMac(@Nullable Object endpoint) {
    return !Tree.text(endpoint, MAC).isEmpty() && Tree.text(endpoint, "EndpointID").isEmpty();
  }

  byte[] withFirstOnly() {
    Map<String, @Nullable Object> older = Tree.object(container);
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
    String id = Tree.text(Tree.parse(made), "Id");
    Map<String, @Nullable Object> settings = Tree.object(others.get(network));
    String name = URLEncoder.encode(network, StandardCharsets.UTF_8).replace("+", "%20");
    byte[] body = EngineJson.api().toJsonBytes(Map.of("Container", id, "EndpointConfig", settings));
    return calls
        .engine(HttpMethod.POST, "/networks/" + name + "/connect", body)
        .thenCompose(
            answer ->
                answer.status() == 200
                    ? completedFuture(hasMac(settings) ? warned(made, network) : made)
                    : undo(id, answer));
  }

  private CompletableFuture<DockerAnswer> undo(String id, DockerAnswer why) {
    // Clients take a 404 for a missing image.
    return calls
        .engine(HttpMethod.DELETE, "/containers/" + id + "?force=1&v=1")
        .thenApply(removed -> why.status() == 404 ? new DockerAnswer(400, why.body()) : why);
  }

  /** No refusal: tools that make a container anew send all addresses that the old one had. */
  private static DockerAnswer warned(DockerAnswer made, String network) {
    Map<String, @Nullable Object> answer = Tree.parse(made);
    List<Object> warnings = new ArrayList<>(Tree.list(answer.get("Warnings")));
    warnings.add(
        "this host's engine sets the MAC address on the first network only, not on " + network);
    answer.put("Warnings", warnings);
    return new DockerAnswer(201, EngineJson.api().toJson(answer) + "\n");
  }
}

package dev.waggle.manager.adapter.gate.engine;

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
  DockerAnswer connectOthers(DockerAnswer created) {
    DockerAnswer answer = created;
    for (String network : others.keySet()) {
      answer = answer.status() == 201 ? connect(network, answer) : answer;
    }
    return answer;
  }

  private DockerAnswer connect(String network, DockerAnswer created) {
    String id = JsonTree.text(JsonTree.parse(created), "Id");
    Map<String, @Nullable Object> settings = JsonTree.object(others.get(network));
    String name = URLEncoder.encode(network, StandardCharsets.UTF_8).replace("+", "%20");
    byte[] body = EngineJson.api().toJsonBytes(Map.of("Container", id, "EndpointConfig", settings));
    DockerAnswer answer = upstreams.engine(HttpMethod.POST, "/networks/" + name + "/connect", body);
    if (answer.status() == 200) {
      return hasMac(settings) ? withMacWarning(created, network) : created;
    }
    upstreams.engine(HttpMethod.DELETE, "/containers/" + id + "?force=1&v=1");
    // Turn 404 into 400, because clients interpret 404 as a missing image.
    return answer.status() == 404 ? new DockerAnswer(400, answer.body()) : answer;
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

package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The creation of a standalone container: it gets the stand-ins of the swarm's networks. */
public final class StandaloneContainers implements Handler {
  @Override
  public boolean applies(ApiRequest request) {
    return request.upstreams().hasEngine() && request.upstreams().swarm().isPresent();
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    Attachment attachment = new Attachment(request.upstreams());
    Map<String, @Nullable Object> container = JsonTree.parse(request.body());
    Map<String, @Nullable Object> endpoints = endpoints(container);
    Set<String> named = new LinkedHashSet<>();
    named.add(JsonTree.text(container, "HostConfig", "NetworkMode"));
    named.addAll(endpoints.keySet());
    Map<String, ListedNetwork> standIns = new LinkedHashMap<>();
    CompletableFuture<?> last = completedFuture(standIns);
    for (String reference : named) {
      last =
          last.thenCompose(before -> attachment.admit(reference, endpoints.get(reference)))
              .thenAccept(standIn -> standIn.ifPresent(found -> standIns.put(reference, found)));
    }
    return last.thenApply(
        done ->
            standIns.isEmpty()
                ? new NextHop.Unchanged()
                : new NextHop.Rewritten(request.target(), rewritten(container, standIns)));
  }

  private static Map<String, @Nullable Object> endpoints(Map<String, @Nullable Object> container) {
    return JsonTree.object(
        JsonTree.object(container.get("NetworkingConfig")).get("EndpointsConfig"));
  }

  /** Names the stand-ins by name, which lasts when the agent has to recreate one. */
  private static byte[] rewritten(
      Map<String, @Nullable Object> container, Map<String, ListedNetwork> standIns) {
    Map<String, @Nullable Object> host = JsonTree.object(container.get("HostConfig"));
    Map<String, @Nullable Object> endpoints = endpoints(container);
    String mode = JsonTree.text(host, "NetworkMode");
    standIns.forEach(
        (reference, standIn) -> {
          if (reference.equals(mode)) {
            host.put("NetworkMode", standIn.name());
          }
          if (endpoints.containsKey(reference)) {
            Map<String, @Nullable Object> endpoint = JsonTree.object(endpoints.remove(reference));
            endpoint.remove("NetworkID");
            endpoints.put(standIn.name(), endpoint);
          }
          // The names of the swarm are answered at the gateway.
          if (standIn.isMesh() && JsonTree.list(host.get("Dns")).isEmpty()) {
            host.put("Dns", standIn.pool("Gateway").stream().toList());
          }
        });
    container.put("HostConfig", host);
    container.put("NetworkingConfig", Map.of("EndpointsConfig", endpoints));
    return EngineJson.api().toJsonBytes(container);
  }
}

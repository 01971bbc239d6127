package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.network.Attachment.Binding;
import dev.waggle.node.dns.ContainerDns;
import dev.waggle.node.dns.StandaloneDns;
import dev.waggle.protocol.network.Attach.Step;
import io.netty.handler.codec.http.HttpMethod;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Creates a standalone container on swarm networks. Replaces each network by the engine network
 * that implements it (its backing network), and assigns the addresses.
 *
 * @param creation the request's last handler, which is called from here to see its result
 */
public record StandaloneContainers(Handler creation) implements Handler {
  @Override
  public boolean applies(ApiRequest request) {
    return request.upstreams().hasEngine() && request.upstreams().swarm().isPresent();
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    Attachment attachment = new Attachment(request.upstreams());
    Map<String, @Nullable Object> container = JsonTree.parse(request.body());
    Map<String, @Nullable Object> endpoints = endpoints(container);
    Set<String> references = new LinkedHashSet<>();
    references.addAll(endpoints.keySet());
    references.add(JsonTree.text(container, "HostConfig", "NetworkMode"));
    Map<String, Binding> bindings = new LinkedHashMap<>();
    CompletableFuture<?> chain = completedFuture(bindings);
    for (String reference : references) {

      chain =
          chain
              .thenCompose(_ -> attachment.admit(reference, endpoints.get(reference), Step.CREATE))
              .thenAccept(binding -> binding.ifPresent(found -> bindings.put(reference, found)));
    }
    return attachment.releaseTicketsAfter(
        chain
            .thenCompose(_ -> areBridges(references, bindings, request))
            .thenCompose(onlyBridges -> {
              if (bindings.isEmpty()) {
                return NextHop.unchanged();
              }
              byte[] body = rewritten(container, bindings, onlyBridges, request.upstreams().data());
              return attachment.hasTickets()
                  ? create(request.with(request.target(), body))
                  : completedFuture(new NextHop.Rewritten(request.target(), body));
            }));
  }

  /** Whether none of the networks bypasses the host, as a macvlan does. */
  private static CompletableFuture<Boolean> areBridges(
      Set<String> references, Map<String, Binding> bindings, ApiRequest request) {
    if (bindings.isEmpty()
        || !bindings.values().stream().allMatch(binding -> binding.backingNetwork().isBridge())) {
      return completedFuture(false);
    }
    List<String> hostRefs =
        references.stream()
            .filter(name -> !bindings.containsKey(name) && !Attachment.isMode(name))
            .toList();
    if (hostRefs.isEmpty()) {
      return completedFuture(true);
    }
    return NetworkSearch.of(request)
        .listEngine()
        .thenApply(all ->
            all.stream()
                .filter(
                    network -> hostRefs.contains(network.name()) || hostRefs.contains(network.id()))
                .allMatch(ListedNetwork::isBridge));
  }

  private CompletableFuture<NextHop> create(ApiRequest request) {
    return (creation.applies(request) ? creation.handle(request) : NextHop.unchanged())
        .thenCompose(hop ->
            hop instanceof NextHop.Unchanged
                ? request
                    .upstreams()
                    .engine(HttpMethod.POST, request.target(), request.body())
                    .thenApply(NextHop.Answered::new)
                : completedFuture(hop));
  }

  private static Map<String, @Nullable Object> endpoints(Map<String, @Nullable Object> container) {
    return JsonTree.object(
        JsonTree.object(container.get("NetworkingConfig")).get("EndpointsConfig"));
  }

  /** Refers to backing networks by name, because the id changes when the agent recreates one. */
  private static byte[] rewritten(
      Map<String, @Nullable Object> container,
      Map<String, Binding> bindings,
      boolean onlyBridges,
      Optional<Path> data) {
    Map<String, @Nullable Object> host = JsonTree.object(container.get("HostConfig"));
    Map<String, @Nullable Object> endpoints = endpoints(container);
    String mode = JsonTree.text(host, "NetworkMode");
    if (endpoints.isEmpty() && bindings.containsKey(mode)) {
      endpoints.put(mode, Map.of());
    }
    bindings.forEach((reference, binding) -> {
      ListedNetwork backingNetwork = binding.backingNetwork();
      if (reference.equals(mode)) {
        host.put("NetworkMode", backingNetwork.name());
      }
      if (endpoints.containsKey(reference)) {
        endpoints.put(backingNetwork.name(), binding.settings(endpoints.remove(reference)));
      }
    });
    List<ContainerDns.Overlay> overlays =
        bindings.values().stream()
            .map(Binding::backingNetwork)
            .filter(ListedNetwork::isMesh)
            .distinct()
            .map(backingNetwork ->
                new ContainerDns.Overlay(
                    backingNetwork.pool("Gateway").orElse(""),
                    backingNetwork.pool("Subnet").orElse(""),
                    backingNetwork.isSet("Internal"),
                    false))
            .toList();
    if (data.isPresent() && !overlays.isEmpty()) {
      StandaloneDns.fill(host, overlays, onlyBridges, data.get());
      AddedDns.addLabel(container, JsonTree.object(container.get("HostConfig")), host);
    }
    container.put("HostConfig", host);
    container.put("NetworkingConfig", Map.of("EndpointsConfig", endpoints));
    return EngineJson.api().toJsonBytes(container);
  }
}

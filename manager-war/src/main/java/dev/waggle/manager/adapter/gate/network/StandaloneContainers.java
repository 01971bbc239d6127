package dev.waggle.manager.adapter.gate.network;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.BlockingHandler;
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
import org.jspecify.annotations.Nullable;

/**
 * Creates a standalone container on swarm networks. Replaces each network by the engine network
 * that implements it (its backing network), and assigns the addresses.
 *
 * @param creation the request's last handler, which is called from here to see its result
 */
public record StandaloneContainers(BlockingHandler creation) implements BlockingHandler {
  @Override
  public boolean applies(ApiRequest request) {
    return request.upstreams().hasEngine() && request.upstreams().swarm().isPresent();
  }

  @Override
  public NextHop decide(ApiRequest request) {
    Attachment attachment = new Attachment(request.upstreams());
    return attachment.releaseTicketsAfter(() -> create(request, attachment));
  }

  private NextHop create(ApiRequest request, Attachment attachment) {
    Map<String, @Nullable Object> container = JsonTree.parse(request.body());
    Map<String, @Nullable Object> endpoints = endpoints(container);
    Set<String> references = new LinkedHashSet<>(endpoints.keySet());
    references.add(JsonTree.text(container, "HostConfig", "NetworkMode"));
    Map<String, Binding> bindings = new LinkedHashMap<>();
    for (String reference : references) {
      attachment
          .admit(reference, endpoints.get(reference), Step.CREATE)
          .ifPresent(found -> bindings.put(reference, found));
    }
    if (bindings.isEmpty()) {
      return new NextHop.Unchanged();
    }
    boolean onlyBridges = areBridges(references, bindings, request);
    byte[] body = rewritten(container, bindings, onlyBridges, request.upstreams().data());
    return attachment.hasTickets()
        ? send(request.with(request.target(), body))
        : new NextHop.Rewritten(request.target(), body);
  }

  /** Whether none of the networks bypasses the host, as a macvlan does. */
  private static boolean areBridges(
      Set<String> references, Map<String, Binding> bindings, ApiRequest request) {
    List<String> hostRefs =
        references.stream()
            .filter(name -> !bindings.containsKey(name) && !Attachment.isMode(name))
            .toList();
    return bindings.values().stream().allMatch(binding -> binding.backingNetwork().isBridge())
        && (hostRefs.isEmpty()
            || NetworkSearch.of(request).listEngine().stream()
                .filter(it -> hostRefs.contains(it.name()) || hostRefs.contains(it.id()))
                .allMatch(ListedNetwork::isBridge));
  }

  private NextHop send(ApiRequest request) {
    NextHop hop = creation.applies(request) ? creation.decide(request) : new NextHop.Unchanged();
    return hop instanceof NextHop.Unchanged
        ? new NextHop.Answered(
            request.upstreams().engine(HttpMethod.POST, request.target(), request.body()))
        : hop;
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

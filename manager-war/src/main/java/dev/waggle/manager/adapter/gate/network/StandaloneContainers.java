package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.network.Attachment.Place;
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
 * that implements it (its stand-in), and assigns the addresses.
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
    Set<String> named = new LinkedHashSet<>();
    named.addAll(endpoints.keySet());
    named.add(JsonTree.text(container, "HostConfig", "NetworkMode"));
    Map<String, Place> places = new LinkedHashMap<>();
    CompletableFuture<?> last = completedFuture(places);
    for (String reference : named) {

      last =
          last.thenCompose(
                  before -> attachment.admit(reference, endpoints.get(reference), Step.CREATE))
              .thenAccept(place -> place.ifPresent(found -> places.put(reference, found)));
    }
    return attachment.releaseTicketsAfter(
        last.thenCompose(done -> areBridges(named, places, request))
            .thenCompose(
                onlyBridges -> {
                  if (places.isEmpty()) {
                    return NextHop.unchanged();
                  }
                  byte[] body =
                      rewritten(container, places, onlyBridges, request.upstreams().data());
                  return attachment.hasTickets()
                      ? create(request.with(request.target(), body))
                      : completedFuture(new NextHop.Rewritten(request.target(), body));
                }));
  }

  /** Whether none of the networks bypasses the host, as a macvlan does. */
  private static CompletableFuture<Boolean> areBridges(
      Set<String> named, Map<String, Place> places, ApiRequest request) {
    if (places.isEmpty()
        || !places.values().stream().allMatch(place -> place.standIn().isBridge())) {
      return completedFuture(false);
    }
    List<String> ofHost =
        named.stream()
            .filter(name -> !places.containsKey(name) && !Attachment.isMode(name))
            .toList();
    if (ofHost.isEmpty()) {
      return completedFuture(true);
    }
    return NetworkSearch.of(request)
        .onEngine()
        .thenApply(
            all ->
                all.stream()
                    .filter(
                        network -> ofHost.contains(network.name()) || ofHost.contains(network.id()))
                    .allMatch(ListedNetwork::isBridge));
  }

  private CompletableFuture<NextHop> create(ApiRequest request) {
    return (creation.applies(request) ? creation.handle(request) : NextHop.unchanged())
        .thenCompose(
            hop ->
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

  /** Refers to stand-ins by name, because the id changes when the agent recreates one. */
  private static byte[] rewritten(
      Map<String, @Nullable Object> container,
      Map<String, Place> places,
      boolean onlyBridges,
      Optional<Path> data) {
    Map<String, @Nullable Object> host = JsonTree.object(container.get("HostConfig"));
    Map<String, @Nullable Object> endpoints = endpoints(container);
    String mode = JsonTree.text(host, "NetworkMode");
    if (endpoints.isEmpty() && places.containsKey(mode)) {
      endpoints.put(mode, Map.of());
    }
    places.forEach(
        (reference, place) -> {
          ListedNetwork standIn = place.standIn();
          if (reference.equals(mode)) {
            host.put("NetworkMode", standIn.name());
          }
          if (endpoints.containsKey(reference)) {
            endpoints.put(standIn.name(), place.settings(endpoints.remove(reference)));
          }
        });
    List<ContainerDns.Overlay> overlays =
        places.values().stream()
            .map(Place::standIn)
            .filter(ListedNetwork::isMesh)
            .distinct()
            .map(
                standIn ->
                    new ContainerDns.Overlay(
                        standIn.pool("Gateway").orElse(""),
                        standIn.pool("Subnet").orElse(""),
                        standIn.is("Internal"),
                        false))
            .toList();
    if (data.isPresent() && !overlays.isEmpty()) {
      StandaloneDns.fill(host, overlays, onlyBridges, data.get());
      AddedDns.note(container, JsonTree.object(container.get("HostConfig")), host);
    }
    container.put("HostConfig", host);
    container.put("NetworkingConfig", Map.of("EndpointsConfig", endpoints));
    return EngineJson.api().toJsonBytes(container);
  }
}

package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.network.Attachment.Place;
import dev.waggle.protocol.network.Attach.Step;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@code docker network connect}: maps a swarm network to its engine network (stand-in). */
public final class NetworkConnect implements Handler {
  private static final String ENDPOINT = "EndpointConfig";

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    Attachment attachment = new Attachment(request.upstreams());
    String container = JsonTree.text(JsonTree.parse(request.body()), "Container");
    return attachment.releaseTicketsAfter(
        attachment
            .find(request.name())
            .thenCompose(
                found ->
                    found.isEmpty()
                        ? NextHop.unchanged()
                        : InspectedContainer.of(request.upstreams(), container)
                            .thenCompose(
                                shown -> connect(request, attachment, found.get(), shown))));
  }

  private static CompletableFuture<NextHop> connect(
      ApiRequest request,
      Attachment attachment,
      NetworkSearch.OfSwarm found,
      Optional<InspectedContainer> container) {
    Map<String, @Nullable Object> body = JsonTree.parse(request.body());
    String network = found.standIn().map(ListedNetwork::name).orElse(found.network().name());
    Optional<InspectedContainer> attached =
        container.filter(shown -> shown.endpoints().containsKey(network));
    boolean runs = container.filter(InspectedContainer::runs).isPresent();
    if (attached.isPresent() && runs) {
      throw new Refusal(
          409, attached.get().name() + " is already attached to network " + found.network().name());
    }
    Optional<String> ip =
        PairedAddress.wanted(found.network(), body.get(ENDPOINT))
            .or(() -> attached.flatMap(shown -> Attachment.addressOf(shown.settingsOn(network))));
    return attachment
        .join(found, ip, runs ? Step.CONNECT : Step.CREATE)
        .thenCompose(
            place ->
                attached.isPresent()
                    ? attached
                        .get()
                        .reconnect(
                            network, place.standIn().name(), place.settings(body.get(ENDPOINT)))
                        .<NextHop>thenApply(NextHop.Answered::new)
                    : first(request, place, attachment.hasTickets()))
        .thenCompose(
            hop ->
                runs && attachment.hasTickets()
                    ? attachment.awaitDns().thenApply(ready -> hop)
                    : completedFuture(hop));
  }

  private static CompletableFuture<NextHop> first(ApiRequest request, Place place, boolean waits) {
    Map<String, @Nullable Object> body = JsonTree.parse(request.body());
    if (place.ip().isPresent()) {
      body.put(ENDPOINT, place.settings(body.get(ENDPOINT)));
    }
    String target = NetworkSearch.of(request).path(place.standIn().name()) + "/connect";
    byte[] json = place.ip().isPresent() ? EngineJson.api().toJsonBytes(body) : request.body();
    return waits
        ? request.upstreams().engine(HttpMethod.POST, target, json).thenApply(NextHop.Answered::new)
        : completedFuture(new NextHop.Rewritten(target, json));
  }
}

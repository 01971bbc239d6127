package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.network.Attachment.Binding;
import dev.waggle.protocol.network.Attach.Step;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@code docker network connect}: maps a swarm network to its backing network in the engine. */
public final class NetworkConnect implements Handler {
  private static final String ENDPOINT = "EndpointConfig";

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    Attachment attachment = new Attachment(request.upstreams());
    String container = JsonTree.text(JsonTree.parse(request.body()), "Container");
    return attachment.releaseTicketsAfter(
        attachment
            .find(request.name())
            .thenCompose(found ->
                found.isEmpty()
                    ? NextHop.unchanged()
                    : InspectedContainer.of(request.upstreams(), container)
                        .thenCompose(it -> connect(request, attachment, found.get(), it))));
  }

  private static CompletableFuture<NextHop> connect(
      ApiRequest request,
      Attachment attachment,
      NetworkSearch.OfSwarm found,
      Optional<InspectedContainer> container) {
    Map<String, @Nullable Object> body = JsonTree.parse(request.body());
    String network = found.backingNetwork().map(ListedNetwork::name).orElse(found.network().name());
    Optional<InspectedContainer> attached =
        container.filter(it -> it.endpoints().containsKey(network));
    boolean running = container.filter(InspectedContainer::isRunning).isPresent();
    if (attached.isPresent() && running) {
      throw new Refusal(
          409, attached.get().name() + " is already attached to network " + found.network().name());
    }
    Optional<String> ip =
        PairedAddress.requestedIpv4(found.network(), body.get(ENDPOINT))
            .or(() -> attached.flatMap(it -> Attachment.addressOf(it.settingsOn(network))));
    return attachment
        .join(found, ip, running ? Step.CONNECT : Step.CREATE)
        .thenCompose(binding ->
            attached.isPresent()
                ? attached
                    .get()
                    .reconnect(
                        network,
                        binding.backingNetwork().name(),
                        binding.settings(body.get(ENDPOINT)))
                    .<NextHop>thenApply(NextHop.Answered::new)
                : connectNew(request, binding, attachment.hasTickets()))
        .thenCompose(hop ->
            running && attachment.hasTickets()
                ? attachment.awaitDns().thenApply(_ -> hop)
                : completedFuture(hop));
  }

  private static CompletableFuture<NextHop> connectNew(
      ApiRequest request, Binding binding, boolean await) {
    Map<String, @Nullable Object> body = JsonTree.parse(request.body());
    if (binding.ip().isPresent()) {
      body.put(ENDPOINT, binding.settings(body.get(ENDPOINT)));
    }
    String target = NetworkSearch.of(request).path(binding.backingNetwork().name()) + "/connect";
    byte[] json = binding.ip().isPresent() ? EngineJson.api().toJsonBytes(body) : request.body();
    return await
        ? request.upstreams().engine(HttpMethod.POST, target, json).thenApply(NextHop.Answered::new)
        : completedFuture(new NextHop.Rewritten(target, json));
  }
}

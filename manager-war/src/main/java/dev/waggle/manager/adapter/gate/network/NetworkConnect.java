package dev.waggle.manager.adapter.gate.network;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.BlockingHandler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.network.Attachment.Binding;
import dev.waggle.protocol.network.Attach.Step;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** {@code docker network connect}: maps a swarm network to its backing network in the engine. */
public final class NetworkConnect implements BlockingHandler {
  private static final String ENDPOINT = "EndpointConfig";

  @Override
  public NextHop decide(ApiRequest request) {
    Attachment attachment = new Attachment(request.upstreams());
    return attachment
        .find(request.name())
        .map(found -> attachment.releaseTicketsAfter(() -> connect(request, attachment, found)))
        .orElseGet(NextHop.Unchanged::new);
  }

  private static NextHop connect(
      ApiRequest request, Attachment attachment, NetworkSearch.OfSwarm found) {
    Map<String, @Nullable Object> body = JsonTree.parse(request.body());
    Optional<InspectedContainer> container =
        InspectedContainer.of(request.upstreams(), JsonTree.text(body, "Container"));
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
    Binding binding = attachment.join(found, ip, running ? Step.CONNECT : Step.CREATE);
    if (attached.isPresent()) {
      Map<String, @Nullable Object> settings = binding.settings(body.get(ENDPOINT));
      return new NextHop.Answered(
          attached.get().reconnect(network, binding.backingNetwork().name(), settings));
    }
    NextHop hop = connectNew(request, binding, attachment.hasTickets());
    if (running && attachment.hasTickets()) {
      attachment.awaitDns();
    }
    return hop;
  }

  private static NextHop connectNew(ApiRequest request, Binding binding, boolean await) {
    Map<String, @Nullable Object> body = JsonTree.parse(request.body());
    if (binding.ip().isPresent()) {
      body.put(ENDPOINT, binding.settings(body.get(ENDPOINT)));
    }
    String target = NetworkSearch.of(request).path(binding.backingNetwork().name()) + "/connect";
    byte[] json = binding.ip().isPresent() ? EngineJson.api().toJsonBytes(body) : request.body();
    return await
        ? new NextHop.Answered(request.upstreams().engine(HttpMethod.POST, target, json))
        : new NextHop.Rewritten(target, json);
  }
}

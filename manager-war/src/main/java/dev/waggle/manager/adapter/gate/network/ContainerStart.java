package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.BlockingHandler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.network.Attachment.Binding;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.model.net.EngineNetworkNames;
import dev.waggle.node.AgentSocket;
import dev.waggle.node.AgentSocket.Starting;
import dev.waggle.protocol.network.Attach.Step;
import io.netty.handler.codec.http.HttpMethod;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Starts a stopped standalone container on attachable overlays. Assigns an address if it has none,
 * and waits until routes and DNS are ready. Needs no manager. A restart waits only for DNS.
 */
public final class ContainerStart implements BlockingHandler {
  @Override
  public boolean applies(ApiRequest request) {
    return request.upstreams().hasEngine() && request.upstreams().swarm().isPresent();
  }

  @Override
  public NextHop decide(ApiRequest request) {
    return InspectedContainer.of(request.upstreams(), request.name())
        .filter(container -> !container.isTask())
        .filter(one -> !one.endpoints().keySet().stream().allMatch(Attachment::isMode))
        .map(one -> one.isRunning() ? restart(request, one) : start(request, one))
        .orElseGet(NextHop.Unchanged::new);
  }

  private static NextHop start(ApiRequest request, InspectedContainer container) {
    Attachment attachment = new Attachment(request.upstreams());
    List<ListedNetwork> onEngine = NetworkSearch.of(request).listEngine();
    return attachment.releaseTicketsAfter(() -> {
      overlays(container, onEngine, KnownOverlays.of(request.upstreams()))
          .forEach((name, overlay) ->
              updateEndpoint(
                  container, name, join(attachment, container.settingsOn(name), overlay)));
      return attachment.hasTickets()
          ? startWithDns(request, attachment, container)
          : new NextHop.Unchanged();
    });
  }

  private static NextHop startWithDns(
      ApiRequest request, Attachment attachment, InspectedContainer container) {
    Upstreams upstreams = request.upstreams();
    Optional<Starting> dnsSetup = container.pendingDnsSetup();
    dnsSetup.ifPresentOrElse(
        start -> upstreams.agent(AgentSocket.STARTING, start), attachment::awaitDns);
    DockerAnswer answer = upstreams.engine(HttpMethod.POST, request.target(), request.body());
    dnsSetup.ifPresent(start -> upstreams.fork(() -> upstreams.agent(AgentSocket.STARTED, start)));
    return new NextHop.Answered(answer);
  }

  /** Forwards a restart unchanged: stopping may outlast the timeout of the gate's own calls. */
  private static NextHop restart(ApiRequest request, InspectedContainer container) {
    Optional<Starting> dnsSetup = container.pendingDnsSetup();
    if (dnsSetup.isPresent()
        && request.target().matches("[^?]*/restart(\\?.*)?")
        && NetworkSearch.of(request).listEngine().stream()
            .anyMatch(one -> one.isMesh() && container.endpoints().containsKey(one.name()))) {
      request.upstreams().agent(AgentSocket.STARTING, dnsSetup.get());
    }
    return new NextHop.Unchanged();
  }

  /** Returns the container's overlays by endpoint name, even if pruned from the engine. */
  private static Map<String, NetworkSearch.OfSwarm> overlays(
      InspectedContainer container, List<ListedNetwork> onEngine, KnownOverlays known) {
    Map<String, NetworkSearch.OfSwarm> overlays = new LinkedHashMap<>();
    for (String name : container.endpoints().keySet()) {
      Optional<ListedNetwork> listed =
          onEngine.stream().filter(network -> network.name().equals(name)).findFirst();
      known.all().stream()
          .filter(network ->
              listed
                  .map(backingNetwork -> backingNetwork.swarmId().equals(network.id()))
                  .orElse(
                      !onEngine.isEmpty()
                          && EngineNetworkNames.all(network.name(), network.id(), false)
                              .contains(name)))
          .findFirst()
          .ifPresent(network -> overlays.put(name, new NetworkSearch.OfSwarm(network, listed)));
    }
    return overlays;
  }

  /** Joins the overlay. Takes a new address if an auto-assigned one is taken or out of range. */
  private static Binding join(
      Attachment attachment,
      Map<String, @Nullable Object> settings,
      NetworkSearch.OfSwarm overlay) {
    try {
      return attachment.join(overlay, Attachment.addressOf(settings), Step.START);
    } catch (Refusal e) {
      if (ChosenAddress.isMarked(settings) && Set.of(400, 409).contains(e.answer().status())) {
        return attachment.join(overlay, Optional.empty(), Step.START);
      }
      throw e;
    }
  }

  /** Reconnects the container if its address changed, or its network has a new engine id. */
  private static void updateEndpoint(InspectedContainer container, String name, Binding binding) {
    String networkId = JsonTree.text(container.endpoints().get(name), "NetworkID");
    Map<String, @Nullable Object> settings = container.settingsOn(name);
    boolean keepsAddress = binding.ip().equals(Attachment.addressOf(settings));
    // A recreated network may have another IPv6 subnet, or none.
    boolean keepsIpv6 =
        binding.ipv6().orElse("").equals(PairedAddress.of(settings))
            || !binding.backingNetwork().isOverlay();
    boolean upToDate =
        keepsAddress
            && keepsIpv6
            && (networkId.isEmpty() || networkId.equals(binding.backingNetwork().id()));
    if (!upToDate) {
      Object wanted = keepsAddress ? settings : ChosenAddress.withoutAddress(settings);
      container
          .reconnect(name, binding.backingNetwork().name(), binding.settings(wanted))
          .requireOk();
    }
  }
}

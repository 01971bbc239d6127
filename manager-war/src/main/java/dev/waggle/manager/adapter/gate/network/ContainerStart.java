package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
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
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Starts a stopped standalone container on attachable overlays. Assigns an address if it has none,
 * and waits until routes and DNS are ready. Needs no manager. A restart waits only for DNS.
 */
public final class ContainerStart implements Handler {
  @Override
  public boolean applies(ApiRequest request) {
    return request.upstreams().hasEngine() && request.upstreams().swarm().isPresent();
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    return InspectedContainer.of(request.upstreams(), request.name())
        .thenCompose(found ->
            found
                .filter(container -> !container.isTask())
                .filter(one -> !one.endpoints().keySet().stream().allMatch(Attachment::isMode))
                .map(container ->
                    container.isRunning() ? restart(request, container) : start(request, container))
                .orElseGet(NextHop::unchanged));
  }

  private static CompletableFuture<NextHop> start(
      ApiRequest request, InspectedContainer container) {
    Attachment attachment = new Attachment(request.upstreams());
    NetworkSearch search = NetworkSearch.of(request);
    return attachment.releaseTicketsAfter(
        search
            .listEngine()
            .thenCombine(
                KnownOverlays.of(request.upstreams()),
                (onEngine, known) -> overlays(container, onEngine, known))
            .thenCompose(overlays -> joinAll(attachment, container, overlays))
            .thenCompose(_ ->
                attachment.hasTickets()
                    ? startWithDns(request, attachment, container)
                    : NextHop.unchanged()));
  }

  private static CompletableFuture<NextHop> startWithDns(
      ApiRequest request, Attachment attachment, InspectedContainer container) {
    Upstreams upstreams = request.upstreams();
    Optional<Starting> dnsSetup = container.pendingDnsSetup();
    CompletableFuture<?> ready =
        dnsSetup.isPresent()
            ? upstreams.agent(AgentSocket.STARTING, dnsSetup.get())
            : attachment.awaitDns();
    return ready
        .thenCompose(_ -> upstreams.engine(HttpMethod.POST, request.target(), request.body()))
        .whenComplete(
            (_, _) -> dnsSetup.ifPresent(start -> upstreams.agent(AgentSocket.STARTED, start)))
        .thenApply(NextHop.Answered::new);
  }

  /** Forwards a restart unchanged: stopping may outlast the timeout of the gate's own calls. */
  private static CompletableFuture<NextHop> restart(
      ApiRequest request, InspectedContainer container) {
    Optional<Starting> dnsSetup = container.pendingDnsSetup();
    if (dnsSetup.isEmpty() || !request.target().matches("[^?]*/restart(\\?.*)?")) {
      return NextHop.unchanged();
    }
    return NetworkSearch.of(request)
        .listEngine()
        .thenCompose(all ->
            all.stream()
                    .anyMatch(one -> one.isMesh() && container.endpoints().containsKey(one.name()))
                ? request
                    .upstreams()
                    .agent(AgentSocket.STARTING, dnsSetup.get())
                    .thenCompose(_ -> NextHop.unchanged())
                : NextHop.unchanged());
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

  private static CompletableFuture<?> joinAll(
      Attachment attachment,
      InspectedContainer container,
      Map<String, NetworkSearch.OfSwarm> overlays) {
    CompletableFuture<?> chain = completedFuture(container);
    for (Map.Entry<String, NetworkSearch.OfSwarm> overlay : overlays.entrySet()) {
      chain =
          chain
              .thenCompose(_ -> join(attachment, container, overlay.getKey(), overlay.getValue()))
              .thenCompose(binding -> updateEndpoint(container, overlay.getKey(), binding));
    }
    return chain;
  }

  /** Joins the overlay. Takes a new address if an auto-assigned one is taken or out of range. */
  private static CompletableFuture<Binding> join(
      Attachment attachment,
      InspectedContainer container,
      String name,
      NetworkSearch.OfSwarm overlay) {
    Map<String, @Nullable Object> settings = container.settingsOn(name);
    return attachment
        .join(overlay, Attachment.addressOf(settings), Step.START)
        .exceptionallyCompose(failure ->
            ChosenAddress.isMarked(settings)
                    && Set.of(400, 409).contains(NextHop.failed(failure).answer().status())
                ? attachment.join(overlay, Optional.empty(), Step.START)
                : CompletableFuture.<Binding>failedFuture(failure));
  }

  /** Reconnects the container if its address changed, or its network has a new engine id. */
  private static CompletableFuture<?> updateEndpoint(
      InspectedContainer container, String name, Binding binding) {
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
    return upToDate
        ? completedFuture(binding)
        : container
            .reconnect(
                name,
                binding.backingNetwork().name(),
                binding.settings(keepsAddress ? settings : ChosenAddress.withoutAddress(settings)))
            .thenApply(DockerAnswer::requireOk);
  }
}

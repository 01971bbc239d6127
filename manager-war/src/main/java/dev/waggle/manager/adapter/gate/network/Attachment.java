package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.node.AgentSocket;
import dev.waggle.node.AgentSocket.Attached;
import dev.waggle.protocol.network.Attach;
import dev.waggle.protocol.network.Attach.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Attaches a standalone container to swarm networks, for one request. The container joins each
 * network's backing network: the engine network that implements it. The agent issues a ticket,
 * which reserves the address until the container exists. Confined to the request's event loop.
 */
final class Attachment {
  private static final Set<String> MODES = Set.of("", "default", "bridge", "host", "none");
  private static final Duration POLL = Duration.ofMillis(200);

  /**
   * How long the agent may take to make a backing network; Docker waits as long for an attachment.
   */
  private static final Duration SETUP_TIMEOUT = Duration.ofSeconds(20);

  /** How long to wait for an unknown network: a worker cannot tell a new one from a typo. */
  private static final Duration UNKNOWN_NETWORK_WAIT = Duration.ofSeconds(3);

  private final Upstreams upstreams;
  private final Map<String, Binding> bindings = new HashMap<>();
  private final List<Attached> tickets = new ArrayList<>();

  /**
   * The engine network and the address that a container gets.
   *
   * @param ip empty if the engine is to choose
   */
  record Binding(ListedNetwork backingNetwork, Optional<String> ip) {
    Optional<String> ipv6() {
      return backingNetwork
          .pools()
          .flatMap(OverlayPools::ipv6)
          .flatMap(pool -> ip.filter(text -> Ipv4.parse(text).isPresent()).map(pool::address));
    }

    /** Returns a copy of the endpoint's settings with this address filled in. */
    Map<String, @Nullable Object> settings(@Nullable Object endpoint) {
      Map<String, @Nullable Object> settings = JsonTree.object(endpoint);
      settings.remove("NetworkID");
      ip.ifPresent(address -> {
        if (addressOf(settings).isEmpty() && PairedAddress.of(settings).isEmpty()) {
          ChosenAddress.mark(settings, address);
        }
        Map<String, @Nullable Object> ipam = JsonTree.object(settings.get("IPAMConfig"));
        ipam.put("IPv4Address", address);
        if (ChosenAddress.isMarked(settings)) {
          ipam.remove(PairedAddress.FIELD);
        }
        ipv6().ifPresent(paired -> ipam.put(PairedAddress.FIELD, paired));
        settings.put("IPAMConfig", ipam);
      });
      return settings;
    }
  }

  Attachment(Upstreams upstreams) {
    this.upstreams = upstreams;
  }

  /** Whether the reference is a network mode, such as host, and not a user's network. */
  static boolean isMode(String reference) {
    return MODES.contains(reference) || reference.startsWith("container:");
  }

  /** The address that the settings of an endpoint ask for. */
  static Optional<String> addressOf(@Nullable Object endpoint) {
    return Optional.of(JsonTree.text(endpoint, "IPAMConfig", "IPv4Address"))
        .filter(ip -> !ip.isEmpty());
  }

  /** Joins a swarm network; empty for other networks. Fails with {@link Refusal} if denied. */
  CompletableFuture<Optional<Binding>> admit(
      String reference, @Nullable Object endpoint, Step step) {
    return find(reference)
        .thenCompose(found ->
            found
                .map(network ->
                    join(network, PairedAddress.requestedIpv4(network.network(), endpoint), step)
                        .thenApply(Optional::of))
                .orElseGet(() -> completedFuture(Optional.empty())));
  }

  /** Like {@link #admit}, but only looks the network up. */
  CompletableFuture<Optional<NetworkSearch.OfSwarm>> find(String reference) {
    return isMode(reference) || upstreams.swarm().isEmpty() || !upstreams.hasEngine()
        ? completedFuture(Optional.empty())
        : find(reference, Duration.ZERO);
  }

  /** Gets an address on the network. A network that the request names twice gets only one. */
  CompletableFuture<Binding> join(NetworkSearch.OfSwarm found, Optional<String> ip, Step step) {
    NetworkInspect network = found.network();
    Binding cached = bindings.get(network.id());
    if (cached != null) {
      return completedFuture(cached);
    }
    CompletableFuture<Binding> binding =
        network.driver().equals(OverlayLabels.DRIVER)
            ? getTicket(found, ip, step, Duration.ZERO)
            : new LocalDriverNetworks(upstreams)
                .provide(network)
                .thenApply(backingNetwork -> new Binding(backingNetwork, ip));
    return binding.thenApply(joined -> {
      bindings.put(network.id(), joined);
      return joined;
    });
  }

  boolean hasTickets() {
    return !tickets.isEmpty();
  }

  /** Completes when containers can resolve swarm names, or after a timeout. */
  CompletableFuture<?> awaitDns() {
    return upstreams.agent(AgentSocket.NAMES, Map.of());
  }

  /**
   * Releases the tickets when the request completes. If the engine did not answer, they are left to
   * expire, because it may still create the container.
   */
  CompletableFuture<NextHop> releaseTicketsAfter(CompletableFuture<NextHop> request) {
    return request
        .exceptionally(NextHop::failed)
        .thenCompose(hop -> {
          boolean uncertain = hop instanceof NextHop.Answered own && own.answer().status() == 502;
          CompletableFuture<?> released = completedFuture(hop);
          for (Attached ticket : uncertain ? List.<Attached>of() : tickets) {
            released = released.thenCompose(_ -> upstreams.agent(AgentSocket.DONE, ticket));
          }
          return released.thenApply(_ -> hop);
        });
  }

  /**
   * Gets a ticket, retrying while the agent starts or does not know the network yet. After a while
   * an existing backing network is enough: the engine picks an address from this node's IP range.
   */
  private CompletableFuture<Binding> getTicket(
      NetworkSearch.OfSwarm found, Optional<String> ip, Step step, Duration waited) {
    NetworkInspect network = found.network();
    return upstreams
        .agent(AgentSocket.ATTACH, new Attach(network.id(), ip, step))
        .thenCompose(answer -> {
          if (answer.status() == 200) {
            Attached ticket = EngineJson.log().fromJson(answer.body(), Attached.class);
            tickets.add(ticket);
            return backingNetworkOf(network)
                .thenCompose(
                    backingNetwork -> awaitBackingNetwork(network, backingNetwork, Duration.ZERO))
                .thenApply(
                    backingNetwork -> new Binding(backingNetwork.orElseThrow(), ticket.ip()));
          }
          if (answer.status() != 404 && answer.status() != 502) {
            throw new Refusal(answer);
          }
          if (waited.compareTo(SETUP_TIMEOUT) >= 0) {
            throw notSetUp(network);
          }
          return upstreams
              .pause(POLL)
              .thenCompose(_ -> backingNetworkOf(network))
              .thenCompose(backingNetwork ->
                  backingNetwork.isPresent() && waited.compareTo(UNKNOWN_NETWORK_WAIT) >= 0
                      ? completedFuture(new Binding(backingNetwork.get(), ip))
                      : getTicket(found, ip, step, waited.plus(POLL)));
        });
  }

  private CompletableFuture<Optional<NetworkSearch.OfSwarm>> find(
      String reference, Duration waited) {
    return new NetworkSearch(upstreams, "")
        .find(reference)
        .thenCompose(match -> {
          if (match instanceof NetworkSearch.OfSwarm found) {
            requireAttachable(reference, found.network());
            return completedFuture(Optional.of(found));
          }
          if (match instanceof NetworkSearch.Unknown unknown) {
            if (!upstreams.isManager() && waited.compareTo(UNKNOWN_NETWORK_WAIT) < 0) {
              return upstreams.pause(POLL).thenCompose(_ -> find(reference, waited.plus(POLL)));
            }
            if (unknown.leftover().isPresent()) {
              // Not 404, because clients interpret that as a missing image.
              throw refusal(400, reference, "network " + reference + " not found");
            }
          }
          return completedFuture(Optional.empty());
        });
  }

  private CompletableFuture<Optional<ListedNetwork>> awaitBackingNetwork(
      NetworkInspect network, Optional<ListedNetwork> backingNetwork, Duration waited) {
    if (backingNetwork.isPresent()) {
      return completedFuture(backingNetwork);
    }
    if (waited.compareTo(SETUP_TIMEOUT) >= 0) {
      throw notSetUp(network);
    }
    return upstreams
        .pause(POLL)
        .thenCompose(_ -> backingNetworkOf(network))
        .thenCompose(found -> awaitBackingNetwork(network, found, waited.plus(POLL)));
  }

  private CompletableFuture<Optional<ListedNetwork>> backingNetworkOf(NetworkInspect network) {
    return new NetworkSearch(upstreams, "")
        .listEngine()
        .thenApply(all -> all.stream().filter(n -> n.swarmId().equals(network.id())).findFirst());
  }

  private static Refusal notSetUp(NetworkInspect network) {
    return refusal(
        503,
        network.name(),
        "this node has not set it up: docker node inspect self --pretty shows why");
  }

  private static void requireAttachable(String reference, NetworkInspect network) {
    if (!network.attachable()) {
      throw refusal(
          403,
          reference,
          "rpc error: code = PermissionDenied desc = network "
              + reference
              + " not manually attachable");
    }
  }

  private static Refusal refusal(int status, String network, String reason) {
    return new Refusal(status, "Could not attach to network " + network + ": " + reason);
  }
}

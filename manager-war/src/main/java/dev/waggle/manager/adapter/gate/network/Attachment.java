package dev.waggle.manager.adapter.gate.network;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.id.NetworkId;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Attaches a standalone container to swarm networks, for one request. The container joins each
 * network's backing network: the engine network that implements it. The agent issues a ticket,
 * which reserves the address until the container exists. Confined to the request's thread.
 */
final class Attachment {
  private static final Set<String> MODES = Set.of("", "default", "bridge", "host", "none");
  private static final Duration POLL = Duration.ofMillis(200);

  /**
   * How long the agent may take to make a backing network; Docker waits as long for an attachment.
   */
  private static final long SETUP_POLLS = Duration.ofSeconds(20).dividedBy(POLL);

  /** How long to wait for an unknown network: a worker cannot tell a new one from a typo. */
  private static final long UNKNOWN_POLLS = Duration.ofSeconds(3).dividedBy(POLL);

  /** How long it may take until the leader has told the agent about a new network. */
  private static final long PROPAGATION_POLLS = Duration.ofSeconds(5).dividedBy(POLL);

  private final Upstreams upstreams;
  private final NetworkSearch search;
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
    this.search = new NetworkSearch(upstreams, "");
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

  /** Joins a swarm network; empty for other networks. Throws a {@link Refusal} if denied. */
  Optional<Binding> admit(String reference, @Nullable Object endpoint, Step step) {
    return find(reference)
        .map(found -> join(found, PairedAddress.requestedIpv4(found.network(), endpoint), step));
  }

  /** Like {@link #admit}, but only looks the network up. */
  Optional<NetworkSearch.OfSwarm> find(String reference) {
    if (isMode(reference) || upstreams.swarm().isEmpty() || !upstreams.hasEngine()) {
      return Optional.empty();
    }
    NetworkSearch.NetworkMatch match = search.find(reference);
    long polls = upstreams.isManager() ? 0 : UNKNOWN_POLLS;
    while (match instanceof NetworkSearch.Unknown && polls-- > 0) {
      upstreams.pause(POLL);
      match = search.find(reference);
    }
    return switch (match) {
      case NetworkSearch.OfSwarm found -> {
        requireAttachable(reference, found.network());
        yield Optional.of(found);
      }
      // Not 404, because clients interpret that as a missing image.
      case NetworkSearch.Unknown(var leftover) when leftover.isPresent() ->
          throw refusal(400, reference, "network " + reference + " not found");
      case NetworkSearch.Unknown _, NetworkSearch.OfHost _ -> Optional.empty();
    };
  }

  /** Gets an address on the network. A network that the request names twice gets only one. */
  Binding join(NetworkSearch.OfSwarm found, Optional<String> ip, Step step) {
    NetworkInspect network = found.network();
    return bindings.computeIfAbsent(
        network.id(),
        _ ->
            network.driver().equals(OverlayLabels.DRIVER)
                ? getTicket(network, ip, step)
                : new Binding(provide(network), ip));
  }

  boolean hasTickets() {
    return !tickets.isEmpty();
  }

  /** Returns when containers can resolve swarm names, or after a timeout. */
  void awaitDns() {
    upstreams.agent(AgentSocket.NAMES, Map.of());
  }

  /**
   * Releases the tickets when the request completes. If the engine did not answer, they are left to
   * expire, because it may still create the container.
   */
  NextHop releaseTicketsAfter(Supplier<NextHop> request) {
    NextHop hop;
    try {
      hop = request.get();
    } catch (RuntimeException e) {
      hop = NextHop.failed(e);
    }
    if (!(hop instanceof NextHop.Answered own && own.answer().status() == 502)) {
      tickets.forEach(ticket -> upstreams.agent(AgentSocket.DONE, ticket));
    }
    return hop;
  }

  /**
   * Gets a ticket, retrying while the agent starts or does not know the network yet. After a while
   * an existing backing network is enough: the engine picks an address from this node's IP range.
   */
  private Binding getTicket(NetworkInspect network, Optional<String> ip, Step step) {
    for (int polls = 0; ; polls++) {
      DockerAnswer answer = upstreams.agent(AgentSocket.ATTACH, new Attach(network.id(), ip, step));
      if (answer.status() == 200) {
        Attached ticket = EngineJson.log().fromJson(answer.body(), Attached.class);
        tickets.add(ticket);
        return new Binding(awaitBackingNetwork(network), ticket.ip());
      }
      if (answer.status() != 404 && answer.status() != 502) {
        throw new Refusal(answer);
      }
      pauseForSetup(network, polls);
      Optional<ListedNetwork> backingNetwork = backingNetworkOf(network);
      if (backingNetwork.isPresent() && polls >= UNKNOWN_POLLS) {
        return new Binding(backingNetwork.get(), ip);
      }
    }
  }

  /**
   * Has the agent create a network with a local driver. Asks even if the engine has the network, so
   * that the agent does not remove it.
   */
  private ListedNetwork provide(NetworkInspect network) {
    for (int polls = 0; polls <= PROPAGATION_POLLS; polls++) {
      DockerAnswer answer =
          upstreams.agent(
              AgentSocket.PROVIDE, new AgentSocket.Provide(new NetworkId(network.id())));
      if (answer.status() == 500) {
        throw new Refusal(answer);
      }
      Optional<ListedNetwork> backingNetwork = backingNetworkOf(network);
      if (backingNetwork.isPresent()) {
        return backingNetwork.get();
      }
      upstreams.pause(POLL);
    }
    throw refusal(
        503,
        network.name(),
        "the leader has not told this node of it. Check that the leader is reachable and upgraded");
  }

  private ListedNetwork awaitBackingNetwork(NetworkInspect network) {
    for (int polls = 0; ; polls++) {
      Optional<ListedNetwork> backingNetwork = backingNetworkOf(network);
      if (backingNetwork.isPresent()) {
        return backingNetwork.get();
      }
      pauseForSetup(network, polls);
    }
  }

  private Optional<ListedNetwork> backingNetworkOf(NetworkInspect network) {
    return search.listEngine().stream().filter(n -> n.swarmId().equals(network.id())).findFirst();
  }

  private void pauseForSetup(NetworkInspect network, int polls) {
    if (polls >= SETUP_POLLS) {
      throw refusal(
          503,
          network.name(),
          "this node has not set it up: docker node inspect self --pretty shows why");
    }
    upstreams.pause(POLL);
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

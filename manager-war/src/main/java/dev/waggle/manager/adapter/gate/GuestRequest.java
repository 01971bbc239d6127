package dev.waggle.manager.adapter.gate;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.net.Subnet;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Puts a guest, a container that is no task, on the stand-ins of attachable networks. */
record GuestRequest(NetworkSources sources) {
  private static final Set<String> MODES = Set.of("", "default", "bridge", "host", "none");
  private static final Duration STEP = Duration.ofMillis(200);

  /** How long the agent may take to make a stand-in; Docker waits as long for an attachment. */
  private static final Duration KNOWN = Duration.ofSeconds(20);

  /** A worker cannot tell a network that is on its way from a typing error. */
  private static final Duration UNKNOWN = Duration.ofSeconds(3);

  /** Decides on {@code POST /containers/create}. Never fails: a refusal is an answer. */
  CompletableFuture<Onward> create(String target, byte[] body) {
    Map<String, @Nullable Object> container = Tree.parse(body);
    Map<String, @Nullable Object> endpoints = endpoints(container);
    Set<String> named = new LinkedHashSet<>();
    named.add(Tree.text(container, "HostConfig", "NetworkMode"));
    named.addAll(endpoints.keySet());
    Map<String, ListedNetwork> standIns = new LinkedHashMap<>();
    CompletableFuture<?> last = completedFuture(standIns);
    for (String reference : named) {
      last =
          last.thenCompose(before -> admit(reference, endpoints.get(reference)))
              .thenAccept(standIn -> standIn.ifPresent(found -> standIns.put(reference, found)));
    }
    return last.<Onward>thenApply(
            done ->
                new Onward.ToEngine(
                    target, standIns.isEmpty() ? body : rewritten(container, standIns)))
        .exceptionally(Onward::failed);
  }

  /**
   * The stand-in that a guest joins; empty if the reference is the engine's business. Fails with
   * {@link Onward.Stop} if the guest may not join.
   *
   * @param endpoint the settings that the guest asks for on that network
   */
  CompletableFuture<Optional<ListedNetwork>> admit(String reference, @Nullable Object endpoint) {
    if (MODES.contains(reference)
        || reference.startsWith("container:")
        || sources.swarm().isEmpty()
        || !sources.hasEngine()) {
      return completedFuture(Optional.empty());
    }
    return await(reference, Duration.ZERO)
        .thenApply(
            standIn -> {
              standIn
                  .filter(ListedNetwork::isMesh)
                  .ifPresent(
                      mesh -> checkAddress(mesh, Tree.text(endpoint, "IPAMConfig", "IPv4Address")));
              return standIn;
            });
  }

  private CompletableFuture<Optional<ListedNetwork>> await(String reference, Duration waited) {
    return new NetworkSearch(sources, "")
        .find(reference)
        .thenCompose(
            meant -> {
              if (meant instanceof NetworkSearch.OfSwarm found) {
                if (!found.network().attachable()) {
                  throw refusal(
                      403,
                      reference,
                      "rpc error: code = PermissionDenied desc = network "
                          + reference
                          + " not manually attachable");
                }
                return awaitStandIn(found.network(), found.standIn(), waited);
              }
              if (meant instanceof NetworkSearch.Unknown unknown) {
                if (unknown.leftover().isPresent()) {
                  throw refusal(403, reference, "the network was removed from the swarm");
                }
                if (!sources.isManager() && waited.compareTo(UNKNOWN) < 0) {
                  return sources
                      .pause(STEP)
                      .thenCompose(over -> await(reference, waited.plus(STEP)));
                }
              }
              return completedFuture(Optional.empty());
            });
  }

  private CompletableFuture<Optional<ListedNetwork>> awaitStandIn(
      NetworkInspect network, Optional<ListedNetwork> standIn, Duration waited) {
    if (standIn.isPresent()) {
      return completedFuture(standIn);
    }
    if (!network.driver().equals(OverlayLabels.DRIVER)) {
      throw refusal(
          501,
          network.name(),
          "a node has a "
              + network.driver()
              + " network of the swarm only while a task runs on it there");
    }
    if (waited.compareTo(KNOWN) >= 0) {
      throw refusal(
          503,
          network.name(),
          "this node has not set it up: docker node inspect self --pretty tells why");
    }
    return sources
        .pause(STEP)
        .thenCompose(over -> new NetworkSearch(sources, "").onEngine())
        .thenApply(all -> all.stream().filter(n -> n.swarmId().equals(network.id())).findFirst())
        .thenCompose(found -> awaitStandIn(network, found, waited.plus(STEP)));
  }

  /** Addresses outside this node's slice belong to tasks and to the guests of other nodes. */
  private static void checkAddress(ListedNetwork standIn, String asked) {
    Subnet slice =
        standIn
            .pool("IPRange")
            .flatMap(Subnet::parse)
            .filter(range -> range.size() > 1)
            .orElseThrow(
                () ->
                    refusal(
                        503,
                        standIn.swarmName(),
                        "it has no addresses left for this node: create it with a larger --subnet"));
    OptionalLong address = Ipv4.parse(asked);
    if (address.isPresent() && !slice.contains(address.getAsLong())) {
      throw refusal(
          400,
          standIn.swarmName(),
          "containers of this node take their addresses from "
              + slice
              + ": choose one of these, or leave out --ip");
    }
  }

  private static Onward.Stop refusal(int status, String network, String why) {
    return new Onward.Stop(status, "Could not attach to network " + network + ": " + why);
  }

  private static Map<String, @Nullable Object> endpoints(Map<String, @Nullable Object> container) {
    return Tree.object(Tree.object(container.get("NetworkingConfig")).get("EndpointsConfig"));
  }

  /** Names the stand-ins by name, which lasts when the agent has to make one anew. */
  private static byte[] rewritten(
      Map<String, @Nullable Object> container, Map<String, ListedNetwork> standIns) {
    Map<String, @Nullable Object> host = Tree.object(container.get("HostConfig"));
    Map<String, @Nullable Object> endpoints = endpoints(container);
    String mode = Tree.text(host, "NetworkMode");
    standIns.forEach(
        (reference, standIn) -> {
          if (reference.equals(mode)) {
            host.put("NetworkMode", standIn.name());
          }
          if (endpoints.containsKey(reference)) {
            Map<String, @Nullable Object> endpoint = Tree.object(endpoints.remove(reference));
            endpoint.remove("NetworkID");
            endpoints.put(standIn.name(), endpoint);
          }
          // The names of the swarm are answered at the gateway.
          if (standIn.isMesh() && Tree.list(host.get("Dns")).isEmpty()) {
            host.put("Dns", standIn.pool("Gateway").stream().toList());
          }
        });
    container.put("HostConfig", host);
    container.put("NetworkingConfig", Map.of("EndpointsConfig", endpoints));
    return EngineJson.api().toJsonBytes(container);
  }
}

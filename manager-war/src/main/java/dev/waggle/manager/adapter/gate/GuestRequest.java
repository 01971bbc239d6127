package dev.waggle.manager.adapter.gate;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.net.OverlayLabels;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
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
    String ip = Tree.text(endpoint, "IPAMConfig", "IPv4Address");
    return await(reference, ip, Duration.ZERO)
        .thenApply(
            standIn -> {
              // Without a slice the engine's range is the gateway alone.
              if (ip.isEmpty()
                  && standIn.flatMap(found -> found.pool("IPRange")).orElse("").endsWith("/32")) {
                throw refusal(
                    503,
                    reference,
                    "it has no addresses left for this node: create it with a larger --subnet");
              }
              return standIn;
            });
  }

  private CompletableFuture<Optional<ListedNetwork>> await(
      String reference, String ip, Duration waited) {
    return new NetworkSearch(sources, "")
        .find(reference, false, Boolean.toString(!ip.isEmpty()))
        .thenCompose(
            meant -> {
              if (meant instanceof NetworkSearch.OfSwarm found) {
                check(reference, found.network(), ip);
                return awaitStandIn(found.network(), found.standIn(), waited);
              }
              if (meant instanceof NetworkSearch.Unknown unknown) {
                if (!sources.isManager() && waited.compareTo(UNKNOWN) < 0) {
                  return sources
                      .pause(STEP)
                      .thenCompose(over -> await(reference, ip, waited.plus(STEP)));
                }
                if (unknown.leftover().isPresent()) {
                  // Clients take a 404 for a missing image.
                  throw refusal(400, reference, "network " + reference + " not found");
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
          403,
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

  private static void check(String reference, NetworkInspect network, String ip) {
    if (!network.attachable()) {
      throw refusal(
          403,
          reference,
          "rpc error: code = PermissionDenied desc = network "
              + reference
              + " not manually attachable");
    }
    String services = network.extra().fields().getOrDefault("Services", "{}");
    Tree.parse(services.getBytes(StandardCharsets.UTF_8))
        .forEach(
            (name, service) -> {
              if (hasAddress(service, ip)) {
                throw refusal(
                    409, reference, "Address already in use: service " + name + " has " + ip);
              }
            });
  }

  /** Reads a service as a verbose inspection shows it. */
  private static boolean hasAddress(@Nullable Object service, String ip) {
    return Tree.text(service, "VIP").equals(ip)
        || Tree.list(Tree.object(service).get("Tasks")).stream()
            .anyMatch(task -> Tree.text(task, "EndpointIP").equals(ip));
  }

  private static Onward.Stop refusal(int status, String network, String why) {
    return new Onward.Stop(status, "Could not attach to network " + network + ": " + why);
  }

  static Map<String, @Nullable Object> endpoints(Map<String, @Nullable Object> container) {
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

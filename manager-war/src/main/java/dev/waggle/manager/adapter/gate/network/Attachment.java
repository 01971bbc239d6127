package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.net.OverlayLabels;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The rules by which a standalone container joins an attachable network of the swarm. */
record Attachment(Upstreams upstreams) {
  private static final Set<String> MODES = Set.of("", "default", "bridge", "host", "none");
  private static final Duration STEP = Duration.ofMillis(200);

  /** How long the agent may take to make a stand-in; Docker waits as long for an attachment. */
  private static final Duration KNOWN = Duration.ofSeconds(20);

  /** A worker cannot tell a network that is on its way from a typing error. */
  private static final Duration UNKNOWN = Duration.ofSeconds(3);

  /**
   * The stand-in that a container joins; empty if the reference is the engine's business. Fails
   * with {@link Refusal} if the container may not join.
   *
   * @param endpoint the settings that the container asks for on that network
   */
  CompletableFuture<Optional<ListedNetwork>> admit(String reference, @Nullable Object endpoint) {
    if (MODES.contains(reference)
        || reference.startsWith("container:")
        || upstreams.swarm().isEmpty()
        || !upstreams.hasEngine()) {
      return completedFuture(Optional.empty());
    }
    String ip = JsonTree.text(endpoint, "IPAMConfig", "IPv4Address");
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
    return new NetworkSearch(upstreams, "")
        .find(reference, false, Boolean.toString(!ip.isEmpty()))
        .thenCompose(
            meant -> {
              if (meant instanceof NetworkSearch.OfSwarm found) {
                check(reference, found.network(), ip);
                return awaitStandIn(found.network(), found.standIn(), waited);
              }
              if (meant instanceof NetworkSearch.Unknown unknown) {
                if (!upstreams.isManager() && waited.compareTo(UNKNOWN) < 0) {
                  return upstreams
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
          "this node has not set it up: docker node inspect self --pretty shows why");
    }
    return upstreams
        .pause(STEP)
        .thenCompose(over -> new NetworkSearch(upstreams, "").onEngine())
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
    JsonTree.parse(services.getBytes(StandardCharsets.UTF_8))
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
    return JsonTree.text(service, "VIP").equals(ip)
        || JsonTree.list(JsonTree.object(service).get("Tasks")).stream()
            .anyMatch(task -> JsonTree.text(task, "EndpointIP").equals(ip));
  }

  private static Refusal refusal(int status, String network, String why) {
    return new Refusal(status, "Could not attach to network " + network + ": " + why);
  }
}

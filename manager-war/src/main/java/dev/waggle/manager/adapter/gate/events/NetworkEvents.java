package dev.waggle.manager.adapter.gate.events;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.network.AddedDns;
import dev.waggle.manager.adapter.gate.network.KnownNetworks;
import dev.waggle.manager.adapter.gate.network.SwarmNetwork;
import dev.waggle.manager.core.reading.dockerevents.EventQuery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the events of the engine's backing networks to show the swarm's id, name and driver. So
 * the gate, not the engine, must filter by these fields.
 */
final class NetworkEvents {
  private static final String NETWORK = "network";
  private static final String LABEL = "label";
  private static final Pattern REWRITTEN_ATTRIBUTE = Pattern.compile("(?s)(name|type)(=.*)?");

  private final KnownNetworks networks;
  private final ApiRequest request;
  private final Map<String, List<String>> engineFilters;
  private final Map<String, List<String>> gateFilters = new TreeMap<>();

  NetworkEvents(KnownNetworks networks, ApiRequest request) {
    this.networks = networks;
    this.request = request;
    this.engineFilters = new TreeMap<>(request.filters());
    if (engineFilters.containsKey(NETWORK)) {
      gateFilters.put(NETWORK, engineFilters.remove(NETWORK));
    }
    if (engineFilters.getOrDefault(LABEL, List.of()).stream()
        .anyMatch(REWRITTEN_ATTRIBUTE.asMatchPredicate())) {
      gateFilters.put(LABEL, engineFilters.remove(LABEL));
    }
  }

  /** Caches the engine's network ids, and returns the URI of the request to the engine. */
  String begin() {
    networks.lookup(request.upstreams()).warmCache();
    return gateFilters.isEmpty()
        ? request.target()
        : request.targetWith("filters", EngineJson.api().toJson(engineFilters));
  }

  /** Returns an engine event as the client sees it; empty if the client's filters exclude it. */
  CompletableFuture<Optional<String>> translate(String line) {
    boolean labelled = line.contains(AddedDns.LABEL);
    if (gateFilters.isEmpty() && !labelled && !line.contains("\"Type\":\"network\"")) {
      return completedFuture(Optional.of(line));
    }
    Map<String, @Nullable Object> event = JsonTree.parse(line.getBytes(UTF_8));
    CompletableFuture<Optional<SwarmNetwork>> match =
        JsonTree.text(event, "Type").equals(NETWORK)
            ? networks
                .lookup(request.upstreams())
                .find(
                    JsonTree.text(event, "Actor", "ID"),
                    JsonTree.text(event, "Actor", "Attributes", "name"))
            : completedFuture(Optional.empty());
    return match.thenApply(network -> {
      if (network.isEmpty() && !labelled) {
        return matchesFilters(event) ? Optional.of(line) : Optional.empty();
      }
      rewrite(event, network);
      return matchesFilters(event) ? Optional.of(EngineJson.api().toJson(event)) : Optional.empty();
    });
  }

  private static void rewrite(Map<String, @Nullable Object> event, Optional<SwarmNetwork> match) {
    Map<String, @Nullable Object> actor = JsonTree.object(event.get("Actor"));
    Map<String, @Nullable Object> attributes = JsonTree.object(actor.get("Attributes"));
    attributes.remove(AddedDns.LABEL);
    match.ifPresent(network -> {
      attributes.put("name", network.name());
      network.driver().ifPresent(driver -> attributes.put("type", driver));
      actor.put("ID", network.id());
    });
    actor.put("Attributes", attributes);
    event.put("Actor", actor);
  }

  private boolean matchesFilters(Map<String, @Nullable Object> event) {
    Map<String, String> attributes = new HashMap<>();
    JsonTree.object(JsonTree.at(event, "Actor", "Attributes"))
        .forEach((key, value) -> attributes.put(key, String.valueOf(value)));
    return new EventQuery(Optional.empty(), Optional.empty(), gateFilters)
        .matchesActor(JsonTree.text(event, "Actor", "ID"), attributes);
  }
}

package dev.waggle.manager.adapter.gate.network;

import dev.waggle.json.EngineJson;
import dev.waggle.json.FilterJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** {@code docker ps --filter network=}: adds the engine's names of swarm networks. */
public record ContainerList(KnownNetworks known) implements Handler {
  private static final String NETWORK = "network";

  @Override
  public boolean applies(ApiRequest request) {
    return request.target().contains(NETWORK) && request.upstreams().swarm().isPresent();
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    NetworkSearch search = new NetworkSearch(request.upstreams(), "");
    return search
        .onEngine()
        .thenCombine(
            known.all(request.upstreams()),
            (onEngine, ofSwarm) -> {
              // Include networks that the engine lacks: a stopped container may name one.
              Stream<SwarmNetwork> all =
                  Stream.concat(
                      search.standIns(onEngine).stream().map(SwarmNetwork::of), ofSwarm.stream());
              List<String> own =
                  search.hostsOwn(onEngine).stream().map(ListedNetwork::name).toList();
              return new NextHop.Rewritten(withStandIns(request, all, own), request.body());
            });
  }

  /** Extends the filter, whose values are ORed. A malformed filter is left to the engine. */
  private static String withStandIns(
      ApiRequest request, Stream<SwarmNetwork> networks, List<String> hostsOwn) {
    Map<String, List<String>> filters =
        new LinkedHashMap<>(FilterJson.parse(request.value("filters")).orElse(Map.of()));
    List<String> named = filters.getOrDefault(NETWORK, List.of());
    List<String> meant =
        networks
            .filter(it -> named.contains(it.name()) || named.stream().anyMatch(it.id()::startsWith))
            .flatMap(it -> it.onEngine().stream())
            .filter(name -> !hostsOwn.contains(name))
            .toList();
    if (meant.isEmpty()) {
      return request.target();
    }
    filters.put(NETWORK, Stream.concat(named.stream(), meant.stream()).distinct().toList());
    return request.targetWith("filters", EngineJson.api().toJson(filters));
  }
}

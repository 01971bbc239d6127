package dev.waggle.manager.adapter.gate.network;

import dev.waggle.json.EngineJson;
import dev.waggle.json.FilterJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.BlockingHandler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** {@code docker ps --filter network=}: adds the engine's names of swarm networks. */
public record ContainerList(KnownNetworks lookup) implements BlockingHandler {
  private static final String NETWORK = "network";

  @Override
  public boolean applies(ApiRequest request) {
    return request.target().contains(NETWORK) && request.upstreams().swarm().isPresent();
  }

  @Override
  public NextHop decide(ApiRequest request) {
    NetworkSearch search = new NetworkSearch(request.upstreams(), "");
    List<ListedNetwork> onEngine = search.listEngine();
    // Include networks that the engine lacks: a stopped container may name one.
    Stream<SwarmNetwork> all =
        Stream.concat(
            search.backingNetworks(onEngine).stream().map(SwarmNetwork::of),
            lookup.all(request.upstreams()).stream());
    List<String> local = search.hostNetworks(onEngine).stream().map(ListedNetwork::name).toList();
    return new NextHop.Rewritten(withBackingNetworks(request, all, local), request.body());
  }

  /** Extends the filter, whose values are ORed. A malformed filter is left to the engine. */
  private static String withBackingNetworks(
      ApiRequest request, Stream<SwarmNetwork> networks, List<String> hostNames) {
    Map<String, List<String>> filters =
        new LinkedHashMap<>(FilterJson.parse(request.value("filters")).orElse(Map.of()));
    List<String> values = filters.getOrDefault(NETWORK, List.of());
    List<String> engineNames =
        networks
            .filter(
                it -> values.contains(it.name()) || values.stream().anyMatch(it.id()::startsWith))
            .flatMap(it -> it.onEngine().stream())
            .filter(name -> !hostNames.contains(name))
            .toList();
    if (engineNames.isEmpty()) {
      return request.target();
    }
    filters.put(NETWORK, Stream.concat(values.stream(), engineNames.stream()).distinct().toList());
    return request.targetWith("filters", EngineJson.api().toJson(filters));
  }
}

package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.core.reading.lists.NetworkList;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.node.AgentSocket;
import io.netty.handler.codec.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** {@code docker network ls}: merges the host's and the swarm's networks, without duplicates. */
public final class NetworkListing implements Handler {
  @Override
  public boolean applies(ApiRequest request) {
    return request.upstreams().swarm().isPresent();
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    Map<String, List<String>> filters = request.filters();
    String target = request.version() + "/networks" + NetworkSearch.query(filters);
    NetworkSearch search = NetworkSearch.of(request);
    CompletableFuture<DockerAnswer> hostList = request.upstreams().engine(HttpMethod.GET, target);
    return request
        .upstreams()
        .read(target)
        .thenCompose(swarm -> hostList.thenCompose(host -> merged(search, host, swarm, filters)));
  }

  private static CompletableFuture<NextHop> merged(
      NetworkSearch search,
      DockerAnswer host,
      DockerAnswer swarm,
      Map<String, List<String>> filters) {
    // A manager must be able to deploy and remove stacks while its engine is down.
    if (host.status() != 200 && !(host.status() == 502 && swarm.status() == 200)) {
      throw new Refusal(host);
    }
    List<Object> result = new ArrayList<>();
    search
        .hostNetworks(ListedNetwork.parseAll(host))
        .forEach(network -> result.add(network.json()));
    if (swarm.status() == 200) {
      result.addAll(JsonTree.parseList(swarm));
      return completedFuture(NextHop.json(result));
    }
    return search
        .listEngine()
        .thenCombine(
            TableNetworks.of(search.upstreams(), AgentSocket.NETWORKS),
            (all, table) -> {
              List<NetworkInspect> inUse =
                  search.backingNetworks(all).stream()
                      .map(backingNetwork -> table.addDetails(backingNetwork.toInspect(), false))
                      .collect(Collectors.toCollection(ArrayList::new));
              // As in Docker, a worker lists only networks in use. But Compose looks unused ones up
              // by name.
              if (filters.containsKey("name")) {
                KnownOverlays.from(table).all().stream()
                    .filter(it -> inUse.stream().noneMatch(one -> one.id().equals(it.id())))
                    .toList()
                    .forEach(inUse::add);
              }
              result.addAll(NetworkList.of(inUse, filters, _ -> false).orThrow());
              return NextHop.json(result);
            });
  }
}

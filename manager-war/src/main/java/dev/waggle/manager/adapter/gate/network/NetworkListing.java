package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.BlockingHandler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.manager.core.reading.lists.NetworkList;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.node.AgentSocket;
import io.netty.handler.codec.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** {@code docker network ls}: merges the host's and the swarm's networks, without duplicates. */
public final class NetworkListing implements BlockingHandler {
  @Override
  public boolean applies(ApiRequest request) {
    return request.upstreams().swarm().isPresent();
  }

  @Override
  public NextHop decide(ApiRequest request) {
    Map<String, List<String>> filters = request.filters();
    String target = request.version() + "/networks" + NetworkSearch.query(filters);
    NetworkSearch search = NetworkSearch.of(request);
    Upstreams upstreams = request.upstreams();
    var hostList = upstreams.fork(() -> upstreams.engine(HttpMethod.GET, target));
    DockerAnswer swarm = upstreams.read(target);
    DockerAnswer host = hostList.join();
    // A manager must be able to deploy and remove stacks while its engine is down.
    if (host.status() != 200 && !(host.status() == 502 && swarm.status() == 200)) {
      throw new Refusal(host);
    }
    List<Object> result = new ArrayList<>();
    search.hostNetworks(ListedNetwork.parseAll(host)).forEach(it -> result.add(it.json()));
    result.addAll(swarm.status() == 200 ? JsonTree.parseList(swarm) : onThisNode(search, filters));
    return NextHop.json(result);
  }

  private static List<?> onThisNode(NetworkSearch search, Map<String, List<String>> filters) {
    TableNetworks table = TableNetworks.of(search.upstreams(), AgentSocket.NETWORKS);
    List<NetworkInspect> inUse =
        search.backingNetworks(search.listEngine()).stream()
            .map(backingNetwork -> table.addDetails(backingNetwork.toInspect(), false))
            .collect(Collectors.toCollection(ArrayList::new));
    // As in Docker, a worker lists only networks in use. But Compose looks unused ones up by name.
    if (filters.containsKey("name")) {
      inUse.addAll(
          KnownOverlays.from(table).all().stream()
              .filter(it -> inUse.stream().noneMatch(one -> one.id().equals(it.id())))
              .toList());
    }
    return NetworkList.of(inUse, filters, _ -> false).orThrow();
  }
}

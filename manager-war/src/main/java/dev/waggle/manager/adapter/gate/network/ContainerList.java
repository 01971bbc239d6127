package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.json.EngineJson;
import dev.waggle.json.FilterJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import io.netty.handler.codec.http.HttpMethod;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The lists of containers in which a network of the swarm must be taken for its stand-in: those
 * that are filtered by network, and Compose's. Compose replaces a container unless it shows the id
 * that its network has. All other lists pass as streams.
 */
public final class ContainerList implements Handler {
  private static final String PROJECT = "com.docker.compose.project";
  private static final String NETWORK = "network";

  @Override
  public boolean applies(ApiRequest request) {
    return request.target().contains(PROJECT) || request.target().contains(NETWORK);
  }

  @Override
  public CompletableFuture<NextHop> handle(ApiRequest request) {
    NetworkSearch search = new NetworkSearch(request.upstreams(), "");
    return search
        .onEngine()
        .thenApply(search::standIns)
        .thenCompose(
            standIns -> {
              String target = withStandIns(request, standIns);
              return standIns.isEmpty() || !target.contains(PROJECT)
                  ? completedFuture(new NextHop.Rewritten(target, request.body()))
                  : request
                      .upstreams()
                      .engine(HttpMethod.GET, target)
                      .thenApply(listed -> new NextHop.Answered(shown(listed, standIns)));
            });
  }

  /** The engine takes a container on any of the filter's networks, and refuses a faulty filter. */
  private static String withStandIns(ApiRequest request, List<ListedNetwork> standIns) {
    Map<String, List<String>> filters =
        new LinkedHashMap<>(FilterJson.parse(request.value("filters")).orElse(Map.of()));
    List<String> named = filters.getOrDefault(NETWORK, List.of());
    List<String> meant =
        standIns.stream()
            .filter(
                it ->
                    named.contains(it.swarmName())
                        || named.stream().anyMatch(it.swarmId()::startsWith))
            .map(ListedNetwork::id)
            .toList();
    if (meant.isEmpty()) {
      return request.target();
    }
    filters.put(NETWORK, Stream.concat(named.stream(), meant.stream()).toList());
    return request.targetWith("filters", EngineJson.api().toJson(filters));
  }

  static DockerAnswer shown(DockerAnswer listed, List<ListedNetwork> standIns) {
    String body = listed.body();
    for (ListedNetwork standIn : standIns) {
      body = body.replace(field(standIn.id()), field(standIn.swarmId()));
    }
    return new DockerAnswer(listed.status(), body);
  }

  private static String field(String id) {
    return "\"NetworkID\":\"" + id + "\"";
  }
}

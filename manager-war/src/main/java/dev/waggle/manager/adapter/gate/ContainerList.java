package dev.waggle.manager.adapter.gate;

import dev.waggle.json.EngineJson;
import dev.waggle.json.FilterJson;
import io.netty.handler.codec.http.HttpMethod;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The lists of containers in which a network of the swarm must be taken for its stand-in: those
 * that are filtered by network, and Compose's. Compose replaces a container unless it shows the id
 * that its network has. All other lists pass as streams.
 */
record ContainerList(NetworkSources sources) {
  private static final String PROJECT = "com.docker.compose.project";
  private static final String NETWORK = "network";
  private static final Pattern ASKED =
      Pattern.compile(
          "(/v[0-9.]+)?/containers/json\\?.*(%s|%s).*".formatted(Pattern.quote(PROJECT), NETWORK));

  static boolean isAsked(HttpMethod method, String target) {
    return method.equals(HttpMethod.GET) && ASKED.matcher(target).matches();
  }

  /** Never fails: a refusal is an answer. */
  CompletableFuture<Onward> answer(EngineRequest request) {
    NetworkSearch search = new NetworkSearch(sources, "");
    return search
        .onEngine()
        .thenApply(search::standIns)
        .<Onward>thenCompose(
            standIns -> {
              String target = withStandIns(request, standIns);
              return standIns.isEmpty() || !target.contains(PROJECT)
                  ? CompletableFuture.completedFuture(new Onward.ToEngine(target, new byte[0]))
                  : sources
                      .engine(HttpMethod.GET, target)
                      .thenApply(listed -> new Onward.Answered(shown(listed, standIns)));
            })
        .exceptionally(Onward::failed);
  }

  /** The engine takes a container on any of the filter's networks, and refuses a faulty filter. */
  private static String withStandIns(EngineRequest request, List<ListedNetwork> standIns) {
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
    return request.with("filters", EngineJson.api().toJson(filters));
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

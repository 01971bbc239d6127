package dev.waggle.manager.adapter.gate.network;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.manager.core.reading.lists.PruneFilter;
import dev.waggle.model.net.OverlayLabels;
import io.netty.handler.codec.http.HttpMethod;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One {@code docker network prune}. Prunes the host's networks, except those that implement a swarm
 * network (backing networks), then the swarm's. As in Docker, those are skipped without a leader.
 */
public final class NetworkPrune {
  private static final String DELETED = "NetworksDeleted";

  private final Upstreams upstreams;
  private final String basePath;
  private final List<Object> deleted = new ArrayList<>();

  private NetworkPrune(ApiRequest request) {
    this.upstreams = request.upstreams();
    this.basePath = request.version() + "/networks";
  }

  /** If the filters are malformed, nothing is removed. */
  public static CompletableFuture<NextHop> handle(ApiRequest request) {
    return new NetworkPrune(request).prune(request.filters());
  }

  private CompletableFuture<NextHop> prune(Map<String, List<String>> filters) {
    PruneFilter filter =
        PruneFilter.of(filters, OffsetDateTime.now(ZoneId.systemDefault())).orThrow();
    return pruneHost(filters, filter)
        .thenCompose(_ -> upstreams.leader(HttpMethod.POST, target(filters)))
        .thenApply(swarmReport -> {
          addDeleted(swarmReport);
          Map<String, @Nullable Object> report = new LinkedHashMap<>();
          report.put(DELETED, deleted.isEmpty() ? null : deleted);
          return NextHop.json(report);
        });
  }

  private CompletableFuture<?> pruneHost(Map<String, List<String>> filters, PruneFilter filter) {
    if (!upstreams.hasEngine()) {
      return completedFuture(deleted);
    }
    return new NetworkSearch(upstreams, "")
        .listEngine()
        .thenCompose(all -> pruneHost(filters, filter, all));
  }

  private CompletableFuture<?> pruneHost(
      Map<String, List<String>> filters, PruneFilter filter, List<ListedNetwork> all) {
    // Remove one by one if a "label!" filter cannot protect the backing networks: the engine
    // would AND it with the client's own, and one with ConfigFrom has no labels.
    if (filters.containsKey(PruneFilter.EXCLUDE_KEY)
        || all.stream().anyMatch(it -> !it.swarmId().isEmpty() && it.labels().isEmpty())) {
      return upstreams
          .engine(
              HttpMethod.GET,
              basePath
                  + NetworkSearch.query(
                      Map.of("dangling", List.of("true"), "scope", List.of("local"))))
          .thenCompose(unused -> removeEach(ListedNetwork.parseAll(unused.requireOk()), filter));
    }
    Map<String, List<String>> withExclusion = new LinkedHashMap<>(filters);
    withExclusion.put(PruneFilter.EXCLUDE_KEY, List.of(OverlayLabels.NETWORK));
    return upstreams
        .engine(HttpMethod.POST, target(withExclusion))
        .thenAccept(report -> addDeleted(report.requireOk()));
  }

  private CompletableFuture<?> removeEach(List<ListedNetwork> unused, PruneFilter filter) {
    CompletableFuture<?> chain = completedFuture(deleted);
    for (ListedNetwork network : unused) {
      if (network.swarmId().isEmpty()
          && !network.isSet("ConfigOnly")
          && filter.prunes(network.created(), network.labels())) {
        chain = chain.thenCompose(_ -> remove(network));
      }
    }
    return chain;
  }

  private CompletableFuture<?> remove(ListedNetwork network) {
    return upstreams
        .engine(HttpMethod.DELETE, basePath + "/" + network.id())
        .thenAccept(answer -> {
          if (answer.status() == 204) {
            deleted.add(network.name());
          }
        });
  }

  private String target(Map<String, List<String>> filters) {
    return basePath + "/prune" + NetworkSearch.query(filters);
  }

  private void addDeleted(DockerAnswer report) {
    deleted.addAll(JsonTree.list(JsonTree.parse(report).get(DELETED)));
  }
}

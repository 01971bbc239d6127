package dev.waggle.manager.adapter.gate.network;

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
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
  public static NextHop handle(ApiRequest request) {
    return new NetworkPrune(request).prune(request.filters());
  }

  private NextHop prune(Map<String, List<String>> filters) {
    PruneFilter filter =
        PruneFilter.of(filters, OffsetDateTime.now(ZoneId.systemDefault())).orThrow();
    if (upstreams.hasEngine()) {
      pruneHost(filters, filter);
    }
    addDeleted(upstreams.leader(HttpMethod.POST, target(filters)));
    return NextHop.json(Collections.singletonMap(DELETED, deleted.isEmpty() ? null : deleted));
  }

  private void pruneHost(Map<String, List<String>> filters, PruneFilter filter) {
    List<ListedNetwork> all = new NetworkSearch(upstreams, "").listEngine();
    // Remove one by one if a "label!" filter cannot protect the backing networks: the engine
    // would AND it with the client's own, and one with ConfigFrom has no labels.
    if (filters.containsKey(PruneFilter.EXCLUDE_KEY)
        || all.stream().anyMatch(it -> !it.swarmId().isEmpty() && it.labels().isEmpty())) {
      removeEach(filter);
      return;
    }
    Map<String, List<String>> withExclusion = new LinkedHashMap<>(filters);
    withExclusion.put(PruneFilter.EXCLUDE_KEY, List.of(OverlayLabels.NETWORK));
    addDeleted(upstreams.engine(HttpMethod.POST, target(withExclusion)).requireOk());
  }

  private void removeEach(PruneFilter filter) {
    String query =
        NetworkSearch.query(Map.of("dangling", List.of("true"), "scope", List.of("local")));
    DockerAnswer unused = upstreams.engine(HttpMethod.GET, basePath + query).requireOk();
    for (ListedNetwork network : ListedNetwork.parseAll(unused)) {
      if (network.swarmId().isEmpty()
          && !network.isSet("ConfigOnly")
          && filter.prunes(network.created(), network.labels())
          && upstreams.engine(HttpMethod.DELETE, basePath + "/" + network.id()).status() == 204) {
        deleted.add(network.name());
      }
    }
  }

  private String target(Map<String, List<String>> filters) {
    return basePath + "/prune" + NetworkSearch.query(filters);
  }

  private void addDeleted(DockerAnswer report) {
    deleted.addAll(JsonTree.list(JsonTree.parse(report).get(DELETED)));
  }
}

package dev.waggle.manager.adapter.gate.engine;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.manager.core.reading.lists.PruneFilter;
import dev.waggle.model.api.GoBoolean;
import dev.waggle.model.policy.AnonymousVolumes;
import io.netty.handler.codec.http.HttpMethod;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One {@code docker volume prune}. Since API 1.42 it spares named volumes unless the filter {@code
 * all} is set. An older engine would remove them, so the gate picks the anonymous ones itself.
 */
public final class VolumePrune {
  private static final String KEEPS_NAMED_API = "1.42";
  private static final String ALL = "all";
  private static final byte[] NO_BODY = {};
  private static final String UNUSED =
      "/volumes?filters=" + URLEncoder.encode("{\"dangling\":[\"true\"]}", StandardCharsets.UTF_8);

  private final ApiRequest request;
  private final Upstreams upstreams;

  private VolumePrune(ApiRequest request) {
    this.request = request;
    this.upstreams = request.upstreams();
  }

  /** If the filters are malformed, nothing is removed. */
  public static NextHop handle(ApiRequest request) {
    return new VolumePrune(request).prune();
  }

  private NextHop prune() {
    boolean olderClient = request.dialect().forcesAtLeast(request.target(), KEEPS_NAMED_API);
    if (!olderClient && !request.engineLacks(KEEPS_NAMED_API)) {
      return new NextHop.Unchanged();
    }
    Map<String, List<String>> filters = new LinkedHashMap<>(request.filters());
    if (olderClient) {
      filters.putIfAbsent(ALL, List.of("true"));
    } else if (!isTrue(filters.remove(ALL))) {
      return pruneAnonymous(filters);
    }
    return new NextHop.Rewritten(
        request.targetWith("filters", EngineJson.api().toJson(filters)), NO_BODY);
  }

  private static boolean isTrue(@Nullable List<String> all) {
    String value = all == null ? "false" : String.join(",", all);
    return GoBoolean.strict(value)
        .orElseThrow(() -> new Refusal(400, "invalid filter 'all=" + value + "'"));
  }

  private NextHop pruneAnonymous(Map<String, List<String>> filters) {
    if (filters.containsKey("until")) {
      throw new Refusal(400, "invalid filter 'until'");
    }
    Predicate<Map<String, String>> filter =
        matching(filters)
            .and(labels -> !labels.containsKey("com.docker.compose.volume"))
            .and(exclusionFilter(filters));
    return removeEach(
        volumes(upstreams.engine(HttpMethod.GET, UNUSED, NO_BODY).requireOk()).stream()
            .filter(volume -> isPrunable(volume, filter))
            .map(volume -> JsonTree.text(volume, "Name"))
            .toList());
  }

  /** Keeps a volume that has any of the {@code label!} labels. An empty list keeps all. */
  private static Predicate<Map<String, String>> exclusionFilter(Map<String, List<String>> filters) {
    return filters.getOrDefault(PruneFilter.EXCLUDE_KEY, List.of()).stream()
        .map(label -> matching(Map.of(PruneFilter.EXCLUDE_KEY, List.of(label))))
        .reduce(Predicate::and)
        .orElse(_ -> !filters.containsKey(PruneFilter.EXCLUDE_KEY));
  }

  private static Predicate<Map<String, String>> matching(Map<String, List<String>> filters) {
    PruneFilter filter =
        PruneFilter.of(filters, OffsetDateTime.now(ZoneId.systemDefault())).orThrow();
    return labels -> filter.prunes(Instant.EPOCH, labels);
  }

  private static List<?> volumes(DockerAnswer list) {
    return JsonTree.list(JsonTree.parse(list).get("Volumes"));
  }

  private static boolean isPrunable(Object volume, Predicate<Map<String, String>> filter) {
    Map<String, String> labels = new LinkedHashMap<>();
    JsonTree.object(JsonTree.at(volume, "Labels"))
        .forEach((key, value) -> labels.put(key, String.valueOf(value)));
    // Matches generated names, because an older engine does not label anonymous volumes.
    return AnonymousVolumes.isEngineName(JsonTree.text(volume, "Name"))
        && JsonTree.text(volume, "Driver").equals("local")
        && JsonTree.object(JsonTree.at(volume, "Options")).isEmpty()
        && filter.test(labels);
  }

  /** The engine refuses to remove a volume that a container has started to use meanwhile. */
  private NextHop removeEach(List<String> names) {
    Map<String, Long> sizes = names.isEmpty() ? Map.of() : fetchSizes();
    List<String> deleted = new ArrayList<>();
    long reclaimedBytes = 0;
    for (String name : names) {
      if (upstreams.engine(HttpMethod.DELETE, "/volumes/" + name).status() == 204) {
        deleted.add(name);
        reclaimedBytes += Math.max(0, sizes.getOrDefault(name, 0L));
      }
    }
    return NextHop.json(Map.of("VolumesDeleted", deleted, "SpaceReclaimed", reclaimedBytes));
  }

  /** Fetches the volumes' sizes. If the engine takes too long, they stay unknown. */
  private Map<String, Long> fetchSizes() {
    DockerAnswer usage = upstreams.engine(HttpMethod.GET, "/system/df");
    Map<String, Long> sizes = new LinkedHashMap<>();
    for (Object volume : usage.status() == 200 ? volumes(usage) : List.of()) {
      sizes.put(JsonTree.text(volume, "Name"), JsonTree.number(volume, "UsageData", "Size"));
    }
    return sizes;
  }
}

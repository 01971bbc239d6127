package dev.waggle.manager.adapter.gate.engine;

import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.NextHop;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.api.GoBoolean;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Translates an older engine's {@code GET /system/df}, which has no totals, for the client. */
public record DiskUsage(ApiRequest request) {
  /** Since this version a client can ask for some types only. */
  private static final String TYPES_API = "1.42";

  /** Since this version the response has totals, and a verbose one has no plain lists. */
  private static final String TOTALS_API = "1.52";

  private static final Set<String> LIVE = Set.of("running", "paused", "restarting");

  private enum Kind {
    IMAGE("image", "Images", "ImageUsage"),
    CONTAINER("container", "Containers", "ContainerUsage"),
    VOLUME("volume", "Volumes", "VolumeUsage"),
    CACHE("build-cache", "BuildCache", "BuildCacheUsage");

    final String type;
    final String list;
    final String sums;

    Kind(String type, String list, String sums) {
      this.type = type;
      this.list = list;
      this.sums = sums;
    }

    static Kind of(String type) {
      return Arrays.stream(values())
          .filter(kind -> kind.type.equals(type))
          .findFirst()
          .orElseThrow(() -> new Refusal(400, "unknown object type: " + type));
    }

    boolean isActive(Object item) {
      return switch (this) {
        case IMAGE -> JsonTree.number(item, "Containers") != 0;
        case CONTAINER -> LIVE.contains(JsonTree.text(item, "State"));
        case VOLUME -> JsonTree.number(item, "UsageData", "RefCount") > 0;
        case CACHE -> Boolean.TRUE.equals(JsonTree.at(item, "InUse"));
      };
    }

    /** Returns the bytes that the item shares with no other. The engine reports unknown as -1. */
    long ownBytes(Object item) {
      return Math.max(
          0,
          switch (this) {
            case IMAGE ->
                JsonTree.number(item, "Size") - Math.max(0, JsonTree.number(item, "SharedSize"));
            case CONTAINER -> JsonTree.number(item, "SizeRw");
            case VOLUME -> JsonTree.number(item, "UsageData", "Size");
            case CACHE ->
                Boolean.TRUE.equals(JsonTree.at(item, "Shared"))
                    ? 0
                    : JsonTree.number(item, "Size");
          });
    }
  }

  public static NextHop handle(ApiRequest request) {
    return request.engineLacks(TYPES_API)
            || request.engineLacks(TOTALS_API)
            || !request.upstreams().hasEngine()
        ? new DiskUsage(request).fetch()
        : new NextHop.Unchanged();
  }

  private NextHop fetch() {
    List<Kind> requested = request.values("type").stream().map(Kind::of).toList();
    List<Kind> kinds = requested.isEmpty() ? List.of(Kind.values()) : requested;
    DockerAnswer usage = request.upstreams().engine(HttpMethod.GET, request.target(), new byte[0]);
    return NextHop.json(convert(JsonTree.parse(usage.requireOk()), kinds));
  }

  private Map<String, Object> convert(Object usage, List<Kind> kinds) {
    boolean verbose = GoBoolean.lenient(request.value("verbose"));
    boolean withLists =
        !verbose || request.isApiBelow(TOTALS_API) || ApiVersion.split(request.target()).isEmpty();
    long layers = kinds.contains(Kind.IMAGE) ? JsonTree.number(usage, "LayersSize") : 0;
    Map<String, Object> result = new LinkedHashMap<>();
    if (withLists) {
      result.put("LayersSize", layers);
      Optional.ofNullable(JsonTree.at(usage, "BuilderSize"))
          .ifPresent(size -> result.put("BuilderSize", size));
    }
    for (Kind kind : kinds) {
      List<?> items = JsonTree.list(JsonTree.at(usage, kind.list));
      if (withLists) {
        result.put(kind.list, items);
      }
      if (!request.isApiBelow(TOTALS_API)) {
        result.put(kind.sums, sums(kind, items, layers, verbose));
      }
    }
    return result;
  }

  private static Map<String, Object> sums(Kind kind, List<?> items, long layers, boolean verbose) {
    Map<String, Object> sums = new LinkedHashMap<>();
    sums.put("ActiveCount", items.stream().filter(kind::isActive).count());
    sums.put("TotalCount", items.size());
    sums.put(
        "Reclaimable",
        items.stream().filter(item -> !kind.isActive(item)).mapToLong(kind::ownBytes).sum());
    sums.put(
        "TotalSize", kind == Kind.IMAGE ? layers : items.stream().mapToLong(kind::ownBytes).sum());
    if (verbose) {
      sums.put("Items", items);
    }
    return sums;
  }
}

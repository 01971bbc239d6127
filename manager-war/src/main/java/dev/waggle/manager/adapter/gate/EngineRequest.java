package dev.waggle.manager.adapter.gate;

import dev.waggle.model.api.ApiVersion;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.QueryStringEncoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The head of a client's request for the engine, beside what that engine speaks.
 *
 * @param call method and decoded path without a version, such as {@code POST /volumes/prune}
 * @param target as the client sent it
 */
record EngineRequest(String call, String target, EngineDialect dialect) {
  static EngineRequest of(HttpRequest request, EngineDialect dialect) {
    try {
      String path = String.join("/", RequestPath.of(request.uri()).segments());
      return new EngineRequest(request.method() + " /" + path, request.uri(), dialect);
    } catch (RequestPath.MalformedTarget e) {
      return new EngineRequest("", request.uri(), dialect);
    }
  }

  /** Whether the client counts on a change of that version, which the engine does not have. */
  boolean lacks(String change) {
    return dialect.lacks(target, change);
  }

  /** Whether the client names a version, and an older one than this. */
  boolean isBelow(String version) {
    return ApiVersion.split(target).filter(asked -> asked.version().isBelow(version)).isPresent();
  }

  /**
   * The values of a parameter that are not empty.
   *
   * @throws Onward.Stop if the query cannot be read
   */
  List<String> values(String name) {
    return parameters().getOrDefault(name, List.of()).stream()
        .filter(value -> !value.isEmpty())
        .toList();
  }

  String value(String name) {
    return values(name).stream().findFirst().orElse("");
  }

  /** The target with this as the parameter's only value. */
  String with(String name, String value) {
    Map<String, List<String>> parameters = new LinkedHashMap<>(parameters());
    parameters.put(name, List.of(value));
    QueryStringEncoder changed = new QueryStringEncoder(new QueryStringDecoder(target).rawPath());
    parameters.forEach((key, values) -> values.forEach(each -> changed.addParam(key, each)));
    return changed.toString();
  }

  private Map<String, List<String>> parameters() {
    try {
      return new QueryStringDecoder(target).parameters();
    } catch (IllegalArgumentException e) {
      throw new Onward.Stop(400, "the query has a broken percent-encoding");
    }
  }
}

package dev.waggle.manager.adapter.gate.handler;

import dev.waggle.json.FilterJson;
import dev.waggle.manager.adapter.gate.access.Caller;
import dev.waggle.manager.adapter.gate.access.GateHeaders;
import dev.waggle.manager.adapter.gate.access.Route;
import dev.waggle.manager.adapter.gate.http.EngineDialect;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.meta.Actor;
import dev.waggle.protocol.Headers;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.QueryStringEncoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A request as a {@link Handler} sees it.
 *
 * @param head as the client sent it
 * @param target path and query, as earlier handlers have rewritten them
 * @param name what the {@code *} in the handler's path pattern matched; empty if it has none
 * @param body empty unless the handler {@linkplain Handler#needsBody needs it}
 * @param dialect the API versions of the host's engine
 */
public record ApiRequest(
    HttpRequest head,
    Caller caller,
    Route route,
    String target,
    String name,
    byte[] body,
    EngineDialect dialect,
    Upstreams upstreams) {

  public static ApiRequest of(
      HttpRequest head, Caller caller, Route route, EngineDialect dialect, Upstreams upstreams) {
    return new ApiRequest(head, caller, route, head.uri(), "", new byte[0], dialect, upstreams);
  }

  ApiRequest withName(String matched) {
    return new ApiRequest(head, caller, route, target, matched, body, dialect, upstreams);
  }

  public ApiRequest with(String newTarget, byte[] newBody) {
    return new ApiRequest(head, caller, route, newTarget, name, newBody, dialect, upstreams);
  }

  /** Returns the original caller of a forwarded request, else the direct caller. */
  public Caller origin() {
    return caller.onBehalfOf(head.headers().get(Headers.FORWARDED_FOR));
  }

  /** Returns the direct caller's name for the history, or "". */
  public String actor() {
    return Actor.withPerson(caller.actor().orElse(""), head.headers().get(Headers.PERSON));
  }

  /** Whether another manager's gate has forwarded it, and has run its handlers already. */
  public boolean isForwarded() {
    return GateHeaders.isForwarded(head, caller);
  }

  /** Returns the path's version prefix, such as {@code /v1.41}; "" if there is none. */
  public String version() {
    return ApiVersion.split(target).map(it -> "/v" + it.version().text()).orElse("");
  }

  /** Whether the client's API version is at least {@code apiVersion}, but the engine's is older. */
  public boolean engineLacks(String apiVersion) {
    return dialect.lacks(target, apiVersion);
  }

  /** Whether the client names an API version that is older than the given one. */
  public boolean isApiBelow(String version) {
    return ApiVersion.split(target).filter(it -> it.version().isBelow(version)).isPresent();
  }

  /**
   * The values of a query parameter that are not empty.
   *
   * @throws Refusal if the query cannot be decoded
   */
  public List<String> values(String parameter) {
    return parameters().getOrDefault(parameter, List.of()).stream()
        .filter(value -> !value.isEmpty())
        .toList();
  }

  /** Returns the parameter's first value, or "". */
  public String value(String parameter) {
    return parameters().getOrDefault(parameter, List.of("")).getFirst();
  }

  /**
   * The parameter {@code filters}.
   *
   * @throws Refusal if it is malformed
   */
  public Map<String, List<String>> filters() {
    return FilterJson.parse(value("filters")).orElseThrow(() -> new Refusal(400, "invalid filter"));
  }

  /** Returns the target with the parameter set to this single value. */
  public String targetWith(String parameter, String value) {
    Map<String, List<String>> parameters = new LinkedHashMap<>(parameters());
    parameters.put(parameter, List.of(value));
    QueryStringEncoder changed = new QueryStringEncoder(new QueryStringDecoder(target).rawPath());
    parameters.forEach((key, values) -> values.forEach(each -> changed.addParam(key, each)));
    return changed.toString();
  }

  /**
   * All parameters of the query.
   *
   * @throws Refusal if it cannot be decoded
   */
  public Map<String, List<String>> parameters() {
    try {
      return new QueryStringDecoder(target).parameters();
    } catch (IllegalArgumentException _) {
      throw new Refusal(400, "the query has a broken percent-encoding");
    }
  }
}

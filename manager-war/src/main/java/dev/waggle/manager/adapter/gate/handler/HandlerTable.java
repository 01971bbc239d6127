package dev.waggle.manager.adapter.gate.handler;

import dev.waggle.manager.adapter.gate.access.Route;
import dev.waggle.manager.adapter.gate.http.RequestPath;
import java.util.ArrayList;
import java.util.List;

/** Rows of a path and a {@link Handler}. All rows that match a request run, in their order. */
public record HandlerTable(List<Row> rows) {

  /** A handler and its path. It grants no access: {@code Routes} must allow the request. */
  public record Row(boolean atEngine, PathPattern pattern, Handler handler) {
    /** For requests whose route is the host's engine. */
    public static Row engine(String pattern, Handler handler) {
      return new Row(true, PathPattern.of(pattern), handler);
    }

    /** For requests whose route is this node's server or the leader. */
    public static Row swarm(String pattern, Handler handler) {
      return new Row(false, PathPattern.of(pattern), handler);
    }
  }

  public HandlerTable {
    rows = List.copyOf(rows);
  }

  /** Returns the handlers for a request that {@code Routes} has allowed. */
  public HandlerChain match(ApiRequest request) {
    String method = request.head().method().name();
    List<String> segments = RequestPath.ofRouted(request.target()).segments();
    String path = "/" + String.join("/", segments);
    boolean atEngine = request.route() instanceof Route.AtEngine;
    if (!atEngine && segments.stream().anyMatch(segment -> segment.contains("/"))) {
      // With an encoded slash, a row would match another path than Routes has authorized.
      return new HandlerChain(request, List.of());
    }
    List<HandlerChain.Step> steps = new ArrayList<>();
    for (Row row : rows) {
      if (row.atEngine() == atEngine) {
        row.pattern()
            .match(method, path)
            .ifPresent(name -> steps.add(new HandlerChain.Step(row.handler(), name)));
      }
    }
    return new HandlerChain(request, steps);
  }
}

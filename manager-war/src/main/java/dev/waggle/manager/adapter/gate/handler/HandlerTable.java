package dev.waggle.manager.adapter.gate.handler;

import dev.waggle.manager.adapter.gate.access.Route;
import dev.waggle.manager.adapter.gate.http.RequestPath;
import java.util.ArrayList;
import java.util.List;

/** Rows of a path and a {@link Handler}. All rows that match a request run, in their order. */
public record HandlerTable(List<Row> rows) {

  /**
   * A row matches only requests that {@code Routes} has sent its way, so it opens nothing to a
   * caller that the table of routes does not.
   */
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

  /**
   * @param request one that {@code Routes} has not refused
   */
  public HandlerChain match(ApiRequest request) {
    String method = request.head().method().name();
    List<String> segments = RequestPath.ofRouted(request.target()).segments();
    String path = "/" + String.join("/", segments);
    boolean atEngine = request.route() instanceof Route.AtEngine;
    if (!atEngine && segments.stream().anyMatch(segment -> segment.contains("/"))) {
      // An encoded slash: Routes has judged another path than a row would match.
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

package dev.waggle.manager.adapter.rest.openapi;

import static dev.waggle.manager.adapter.rest.openapi.Shapes.object;

import dev.waggle.manager.core.reading.history.HistoryReach;
import dev.waggle.manager.core.reading.history.rewind.PastMoment;
import dev.waggle.protocol.Paths;
import java.util.Map;

/** The OpenAPI description of the console's views of the past. */
final class PastOperations {
  private PastOperations() {}

  static void addTo(OpenApi api) {
    api.section("Past", "The swarm at an earlier moment, as the manager that you query knows it.");
    api.get(
            Paths.PAST + "/reach",
            "showHistoryReach",
            "Shows how far this manager's history reaches.")
        .answers(HistoryReach.class);
    addAtParameter(
        api,
        api.get(
            Paths.PAST + "/{view}",
            "showPastView",
            "Shows a view as it was. It takes the view's parameters, and adds Past to its response."));
    addAtParameter(
        api,
        api.get(
            Paths.PAST + "/{view}/{id}",
            "showPastObject",
            "Shows the view of one service or network as it was."));
  }

  private static void addAtParameter(OpenApi api, Operation operation) {
    operation
        .text("at", "Required. The moment: RFC 3339 or a Unix timestamp.")
        .mayAnswer(400, "The history does not reach this moment, or a parameter is wrong.")
        .answers(200, object(Map.of("Past", api.schema(PastMoment.class))));
  }
}

package dev.waggle.manager.adapter.rest.openapi;

import dev.waggle.manager.core.reading.console.NetworkView;
import dev.waggle.manager.core.reading.console.ServiceReport;
import dev.waggle.manager.core.reading.console.ServiceView;
import dev.waggle.manager.core.reading.console.ViewKind;
import dev.waggle.manager.core.reading.console.ViewQuery;
import dev.waggle.manager.core.reading.policy.RebalanceReport;
import dev.waggle.model.api.VolumeListing;
import dev.waggle.model.usage.UsageAnswer;
import dev.waggle.protocol.Paths;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The OpenAPI description of the console's views. */
final class ViewOperations {
  private ViewOperations() {}

  static void addTo(OpenApi api) {
    api.section(
        "Views",
        "What the console shows: sorted, filtered, counted and explained. Each manager answers from its own state, also without a leader.");
    List<ViewKind> lists =
        Stream.of(ViewKind.values()).filter(kind -> !kind.path().contains("/")).toList();
    view(
        api.get(
            Paths.VIEW + "/{view}",
            "showView",
            "Shows one page of a view. The views, each with its keys for sort: "
                + lists.stream().map(ViewOperations::keys).collect(Collectors.joining("; "))
                + "."),
        Map.of("anyOf", lists.stream().map(ViewKind::answer).distinct().map(api::schema).toList()));
    view(
        api.get(
            Paths.VIEW + "/services/{id}",
            "showServiceView",
            "Shows a service. The rows are its tasks."),
        api.schema(ServiceView.class));
    view(
        api.get(
            Paths.VIEW + "/networks/{id}",
            "showNetworkView",
            "Shows a network. The rows are who is attached."),
        api.schema(NetworkView.class));
    api.get(
            Paths.EXPLAIN_SERVICE,
            "explainService",
            "Says why a service does not run as wanted, and what would help.")
        .answers(ServiceReport.class);
    api.get(
            Paths.REBALANCE,
            "explainRebalance",
            "Lists the next moves, and why other services stay; also while rebalancing is off.")
        .answers(RebalanceReport.class);
    api.get(
            Paths.USAGE,
            "showUsage",
            "Shows what services, nodes and tasks use. The leader answers. A figure older than 30 s is left out.")
        .text("service", "Only tasks of these services: up to 100 names or ids, with commas.")
        .text("node", "Only these nodes, and the tasks on them.")
        .text("stack", "Only tasks of this stack.")
        .text(
            "show",
            "Any of `services`, `nodes`, `tasks` and `charts`, with commas; by default the first two. The first 20 rows of a list get a chart.")
        .text("sort", "`cpu` (the default), `memory` or `name`.")
        .number("limit", "Rows of each list: 100 by default, 500 at most.")
        .answers(UsageAnswer.class);
    api.get(
            Paths.LOCAL_VOLUMES,
            "listLocalVolumes",
            "Lists the local volumes and pinned paths of all nodes, with their users: 1,000 rows at most. The leader asks the nodes, for one request at a time.")
        .text(
            "sizes",
            "With `true`, rows get their last `Size` at once, and the nodes measure again in the background. Repeat the request while one is `Measuring`.")
        .answers(VolumeListing.class);
  }

  private static String keys(ViewKind kind) {
    return "`"
        + kind.path()
        + "`"
        + (kind.sorts().isEmpty() ? "" : " (" + String.join(", ", kind.sorts()) + ")");
  }

  private static void view(Operation operation, Map<String, Object> schema) {
    operation
        .text("q", "Text in a name, or the beginning of an id.")
        .text("service", "Of this service. In `overview` and `topology` it marks the service.")
        .text("node", "On this node.")
        .text("stack", "Of this stack.")
        .number("slot", "Tasks of this slot.")
        .text(
            "state",
            "`bad`, `warn`, `busy`, `ok` or `idle`; `trouble` for the first three; `all` adds the tasks that have ended.")
        .text("sort", "A key of the view. A leading `-` reverses the order.")
        .number("page", "From 1. Beyond the end, the last page is sent.")
        .number("limit", "Rows of a page: " + ViewQuery.LARGEST_LIMIT + " at most.")
        .header(
            "Accept",
            "`text/event-stream` follows the view: an event `all` with the whole answer whenever it changes, at most twice a second, and an event `error` if it cannot go on. A manager serves 100 streams.")
        .answers(200, schema);
  }
}

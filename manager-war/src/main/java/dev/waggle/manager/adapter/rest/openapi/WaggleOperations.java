package dev.waggle.manager.adapter.rest.openapi;

import static dev.waggle.manager.adapter.rest.openapi.Operation.JSON;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.OBJECT;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.TEXT;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.listOrNull;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.object;

import dev.waggle.dispatch.JoinGrant;
import dev.waggle.dispatch.JoinRequest;
import dev.waggle.dispatch.ManagerLife;
import dev.waggle.dispatch.MovedDoors;
import dev.waggle.dispatch.Paths;
import dev.waggle.dispatch.ProbeAnswer;
import dev.waggle.dispatch.RaftSeat;
import dev.waggle.dispatch.RenewGrant;
import dev.waggle.dispatch.RenewRequest;
import dev.waggle.dispatch.RootAnswer;
import dev.waggle.manager.core.cluster.SettingsChange;
import dev.waggle.manager.core.history.HistoryPage;
import dev.waggle.manager.core.history.HistoryQuery;
import dev.waggle.manager.core.history.HistoryRow;
import dev.waggle.manager.core.schedule.PlacementReport;
import dev.waggle.model.api.ClientGrant;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.api.ClientSummary;
import dev.waggle.model.object.Cluster;
import java.util.List;
import java.util.Map;

/** The operations that Docker does not have. */
final class WaggleOperations {
  private WaggleOperations() {}

  static void addTo(OpenApi api) {
    api.section("Waggle", "What Waggle adds for operators.");
    history(api);
    operating(api);
    clients(api);
    api.section(
        "Internal", "What nodes ask of managers, with a node's certificate. Not for clients.");
    membership(api);
    sessions(api);
  }

  private static void history(OpenApi api) {
    rows(api.get(
            Paths.HISTORY,
            "readHistory",
            "Tells what changed and who asked for it, as this manager has written it down."))
        .text("since", "No rows before this time: RFC 3339, or seconds since 1970.")
        .text("until", "No rows after this time.")
        .text("swarm", "The id of a swarm that this node is or was in.")
        .text("cursor", "Next of the page before.")
        .number(
            "limit",
            "Rows of a page: %d if absent, %d at most."
                .formatted(HistoryQuery.DEFAULT_LIMIT, HistoryQuery.LARGEST_LIMIT))
        .answers(HistoryPage.class);
    rows(api.get(Paths.V1 + "/events", "followHistory", "Sends the history's rows as they come."))
        .number("since", "Begin after this index of the log.")
        .text("cursor", "Begin after the row with this Cursor, from any manager.")
        .mayAnswer(410, "Those rows are not kept any more.")
        .sends(
            "application/x-ndjson",
            Map.of("allOf", List.of(api.schema(HistoryRow.class), object(Map.of("Cursor", TEXT)))),
            "One row a line.");
  }

  private static Operation rows(Operation operation) {
    return operation
        .text("type", "Of this kind of object, such as `task`.")
        .text("id", "Of the object with this whole id.")
        .text("name", "Of objects with this name.")
        .text("service", "Of the service with this whole id, and its tasks.")
        .text("node", "Of the node with this whole id, and its tasks.");
  }

  private static void operating(OpenApi api) {
    api.get(Paths.EXPLAIN, "explainTask", "Says for each node why a task could run there or not.")
        .answers(PlacementReport.class);
    api.get(Paths.SETTINGS, "showSettings", "Shows the settings that Docker does not have.")
        .answers(Cluster.Settings.class);
    api.post(
            Paths.SETTINGS,
            "changeSettings",
            "Changes the settings that are named. Grace is how long a silent node is waited for while its machine answers.")
        .takes(SettingsChange.class)
        .answers(Cluster.Settings.class);
    api.get(Paths.OPENAPI, "describeApi", "Sends this document.").answers(200, OBJECT);
    api.get(
            "/health",
            "checkHealth",
            "Runs the node's checks (MicroProfile Health). /health/live, /health/ready and /health/started run those of one kind.")
        .mayAnswer(503, "A check has failed.")
        .answers(200, object(Map.of("status", TEXT, "checks", listOrNull(OBJECT))));
    api.get(
            "/openapi",
            "outlineResources",
            "Sends the server's own outline of its resources. It is incomplete: use this document.")
        .sends("text/plain", TEXT, "YAML.");
    api.get("/metrics", "readMetrics", "Sends the node's gauges and counters.")
        .sends("text/plain", TEXT, "Lines for Prometheus.");
  }

  private static void clients(OpenApi api) {
    api.get(Paths.CLIENTS, "listClients", "Lists who has got a certificate for the API.")
        .lists(ClientSummary.class);
    api.post(
            Paths.CLIENTS,
            "addClient",
            "Certifies a client's key. PublicKey is ECDSA P-256 in X.509 form, as base64. Hosts are further names of the managers. No client may ask this.")
        .takes(ClientRequest.class)
        .answers(ClientGrant.class);
    api.delete(
            Paths.CLIENTS + "/{name}",
            "revokeClient",
            "Takes a client's certificate back. Its connections end on all managers.")
        .answersNothing(204);
  }

  private static void membership(OpenApi api) {
    api.get(Paths.ROOT, "showRoot", "Shows the root certificate. Anybody may ask.")
        .answers(RootAnswer.class);
    api.post(Paths.JOIN, "admitNode", "Admits a machine. It shows a token, and no certificate.")
        .takes(JoinRequest.class)
        .answers(JoinGrant.class);
    api.post(Paths.RENEW, "renewNode", "Gives a node its next certificate.")
        .takes(RenewRequest.class)
        .answers(RenewGrant.class);
    api.post(Paths.TAKE_SEAT, "takeSeat", "Lets a manager vote that has caught up.")
        .answersNothing(200);
    api.post(Paths.LEAVE_SEAT, "leaveSeat", "Takes the asking manager out of the voters.")
        .answersNothing(200);
    api.post(Paths.SEAT_AGAIN, "seatAgain", "Admits a manager anew that has lost its log.")
        .answers(RaftSeat.class);
    api.post(Paths.SEAT_ADDRESS, "moveSeat", "Notes a manager's new address.")
        .takes(MovedDoors.class)
        .answersNothing(200);
    api.get(Paths.EPOCH, "showEpoch", "Tells which life of the swarm this manager is in.")
        .answers(ManagerLife.class);
    api.get(Paths.PROBE, "probeMachine", "Tells whether a machine answers this manager.")
        .text("address", "Host and port.")
        .answers(ProbeAnswer.class);
  }

  /** Their messages have the log's form, which is no part of the API. */
  private static void sessions(OpenApi api) {
    String session = Paths.SESSION + "/{session}/";
    api.post(Paths.SESSION, "openSession", "Opens an agent's session.")
        .takes(JSON, OBJECT)
        .mayAnswer(421, "Another manager leads.")
        .answers(200, OBJECT);
    api.post(session + Paths.HEARTBEAT, "sendHeartbeat", "Notes that the agent lives.")
        .takes(JSON, OBJECT)
        .answersNothing(204);
    api.post(session + Paths.STATUSES, "reportTasks", "Notes how its tasks are doing.")
        .takes(JSON, OBJECT)
        .answersNothing(204);
    api.get(session + Paths.ASSIGNMENTS, "followAssignments", "Sends what the node is to run.")
        .sends("text/event-stream", TEXT, "All of it first, then changes.");
    api.get(Paths.CALL, "offerCall", "Keeps the connection, to ask for logs or a container on it.")
        .mayAnswer(101, "The manager speaks first from here on.");
  }
}

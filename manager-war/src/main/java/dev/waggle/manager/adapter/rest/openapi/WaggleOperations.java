package dev.waggle.manager.adapter.rest.openapi;

import static dev.waggle.manager.adapter.rest.openapi.Operation.JSON;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.OBJECT;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.TEXT;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.listOrNull;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.object;

import dev.waggle.manager.core.agents.dispatch.LiveStatusAnswer;
import dev.waggle.manager.core.deciders.schedule.PlacementReport;
import dev.waggle.manager.core.membership.cluster.SettingsChange;
import dev.waggle.manager.core.reading.history.HistoryPage;
import dev.waggle.manager.core.reading.history.HistoryQuery;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.timeline.Story;
import dev.waggle.manager.core.rules.network.IngressExtensions;
import dev.waggle.model.api.BackupPart;
import dev.waggle.model.api.BackupRequest;
import dev.waggle.model.api.ClientGrant;
import dev.waggle.model.api.ClientRenewal;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.api.ClientSummary;
import dev.waggle.model.api.KeyGrant;
import dev.waggle.model.api.KeyRequest;
import dev.waggle.model.api.NodeReset;
import dev.waggle.model.api.Recovery;
import dev.waggle.model.api.RejoinRequest;
import dev.waggle.model.api.RestoreReport;
import dev.waggle.model.api.RestoreRequest;
import dev.waggle.model.api.VolumeRemoval;
import dev.waggle.model.api.VolumeReset;
import dev.waggle.model.image.ImageSummary;
import dev.waggle.model.image.UploadTerms;
import dev.waggle.protocol.AddressChange;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.Followed;
import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.JoinRequest;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.ProbeAnswer;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.RenewGrant;
import dev.waggle.protocol.RenewRequest;
import dev.waggle.protocol.RootAnswer;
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
    backups(api);
    images(api);
    moves(api);
    localData(api);
    api.section(
        "Internal", "Requests from nodes to managers, with a node certificate. Not for clients.");
    membership(api);
    sessions(api);
    imageCopies(api);
  }

  private static void history(OpenApi api) {
    rows(api.get(
            Paths.HISTORY,
            "readHistory",
            "Lists what changed and who requested it, as this manager has recorded it."))
        .text("since", "Only rows since this time: RFC 3339 or a Unix timestamp.")
        .text("until", "Only rows until this time.")
        .text("swarm", "The id of a swarm that this node is or was in.")
        .text("cursor", "The value of Next from the previous page.")
        .number(
            "limit",
            "Rows per page: %d by default, %d at most."
                .formatted(HistoryQuery.DEFAULT_LIMIT, HistoryQuery.LARGEST_LIMIT))
        .text("by", "Only what this caller requested: a part of its name, or of its node's.")
        .text("text", "Only rows with this text in their sentence, name, id or message.")
        .flag("fold", "One row for each event, with its sentence and the tasks that it moved.")
        .answers(
            200,
            Map.of(
                "anyOf",
                List.of(api.schema(HistoryPage.class), api.schema(Story.StoryPage.class))));
    rows(api.get(Paths.V1 + "/events", "followHistory", "Streams new rows of the history."))
        .number("since", "Start after this index of the Raft log.")
        .text("cursor", "Start after the row with this Cursor. It works on any manager.")
        .mayAnswer(410, "Those rows have been deleted.")
        .sends(
            "application/x-ndjson",
            Map.of("allOf", List.of(api.schema(HistoryRow.class), object(Map.of("Cursor", TEXT)))),
            "One row per line.");
  }

  private static Operation rows(Operation operation) {
    return operation
        .text("type", "Only this kind of object, such as `task`.")
        .text("id", "Only the object with this full id.")
        .text("name", "Only objects with this name.")
        .text("service", "Only the service with this full id, and its tasks.")
        .text("node", "Only the node with this full id, and its tasks.");
  }

  private static void operating(OpenApi api) {
    api.get(
            Paths.EXPLAIN,
            "explainTask",
            "Explains for each node why a task can or cannot run there.")
        .answers(PlacementReport.class);
    api.get(Paths.SETTINGS, "showSettings", "Shows the settings that Docker does not have.")
        .answers(SettingsChange.Settings.class);
    api.post(
            Paths.SETTINGS,
            "changeSettings",
            "Changes the settings in the body. Grace is how long the leader waits for a silent node whose machine is still reachable.")
        .takes(SettingsChange.class)
        .answers(SettingsChange.Settings.class);
    api.post(
            Paths.ENLARGE_INGRESS,
            "enlargeIngress",
            "Adds a network to ingress, for more nodes, services and tasks. Without a Subnet it gets a /20 of the swarm's address pools.")
        .takes(IngressExtensions.Enlargement.class)
        .answers(IngressExtensions.Extension.class);
    api.get(Paths.OPENAPI, "describeApi", "Sends this document.").answers(200, OBJECT);
    api.get("/health", "checkHealth", "Runs the node's checks (MicroProfile Health).")
        .mayAnswer(503, "A check has failed.")
        .answers(200, object(Map.of("status", TEXT, "checks", listOrNull(OBJECT))));
    api.get("/health/{kind}", "checkHealthOfKind", "Runs the checks of one kind.")
        .mayAnswer(503, "A check has failed.")
        .answers(200, object(Map.of("status", TEXT, "checks", listOrNull(OBJECT))));
    api.get("/openapi", "outlineResources", "Sends this document, at MicroProfile's path.")
        .answers(200, OBJECT);
    api.get("/metrics", "readMetrics", "Sends the node's metrics.")
        .sends("text/plain", TEXT, "Lines for Prometheus.");
  }

  private static void clients(OpenApi api) {
    api.get(Paths.CLIENTS, "listClients", "Lists the client certificates.")
        .lists(ClientSummary.class);
    api.post(
            Paths.CLIENTS,
            "addClient",
            "Issues a client certificate. PublicKey is an ECDSA P-256 key in X.509 format, as base64. Hosts are additional names of the managers. A client certificate does not permit this request.")
        .takes(ClientRequest.class)
        .answers(ClientGrant.class);
    api.post(
            Paths.CLIENTS + "/key",
            "addStackKey",
            "Issues a client certificate that may change what one stack runs, never what it reaches. A client certificate does not permit this request.")
        .takes(KeyRequest.class)
        .answers(KeyGrant.class);
    api.post(
            Paths.CLIENTS + "/{name}/renew",
            "renewClient",
            "Accepts a client certificate for longer. A client certificate does not permit this request.")
        .takes(ClientRenewal.class)
        .answers(ClientSummary.class);
    api.delete(
            Paths.CLIENTS + "/{name}",
            "revokeClient",
            "Revokes a client certificate. All managers close its connections.")
        .answersNothing(204);
  }

  private static void backups(OpenApi api) {
    api.post(
            Paths.BACKUP,
            "takeBackup",
            "Sends an encrypted backup of the swarm. Without a Passphrase it is encrypted with the unlock key. A client certificate does not permit this.")
        .takes(BackupRequest.class)
        .sends("application/octet-stream", Shapes.BYTES, "The file for waggle restore.");
    api.post(
            Paths.BACKUP_WRITTEN,
            "confirmBackup",
            "Reports that the last backup is on the disk. If it was requested with Confirms, backup alerts count it only after this call.")
        .answersNothing(204);
    api.post(
            Paths.RESTORE_PARTS,
            "sendBackup",
            "Sends the next part of a backup to a node that is in no swarm. It needs the API socket.")
        .takes(BackupPart.class)
        .answersNothing(204);
    api.post(
            Paths.RESTORE,
            "restoreBackup",
            "Restores the swarm from the parts that were sent. It needs the API socket.")
        .takes(RestoreRequest.class)
        .answers(RestoreReport.class);
    api.post(
            Paths.REHEARSE,
            "rehearseRestore",
            "Restores the parts that were sent as another swarm, which starts no task and calls no node. It needs the API socket.")
        .takes(RestoreRequest.class)
        .answers(RestoreReport.class);
    api.post(
            Paths.REJOIN,
            "rejoinSwarm",
            "Makes this node follow a restored manager, or return to its original swarm. It needs the API socket.")
        .takes(RejoinRequest.class)
        .answersNothing(204);
  }

  private static void moves(OpenApi api) {
    for (Operation move :
        List.of(
            api.get(
                Paths.VOLUME_MOVE,
                "planVolumeMove",
                "Plans a move of pinned data. It changes nothing."),
            api.post(
                Paths.VOLUME_MOVE,
                "moveVolume",
                "Moves pinned data to another node. Closing the connection takes the move back."))) {
      move.text("name", "The volume's name, or the directory's absolute path.")
          .text("node", "The target's hostname or id.")
          .mayAnswer(409, "The data cannot move there.")
          .sends(
              JSON,
              OBJECT,
              "Lines of progress, as in a push. The last has `aux` with the plan, or else the request has failed.");
    }
  }

  private static void localData(OpenApi api) {
    String name = "The volume's name, or the directory's absolute path.";
    for (Operation removal :
        List.of(
            api.get(
                Paths.VOLUME_REMOVAL,
                "planVolumeRemoval",
                "Finds the copy that a removal would delete."),
            api.post(
                Paths.VOLUME_REMOVAL,
                "removeLocalVolume",
                "Deletes an unused volume or pinned path on a node."))) {
      removal
          .text("name", name)
          .text("node", "Its hostname or id; needed if several nodes have the data.")
          .flag("current", "Allow any copy, and not only an old one.")
          .mayAnswer(409, "The copy is missing, in use, or not old.")
          .answers(VolumeRemoval.class);
    }
    api.get(Paths.VOLUME_RESET, "planVolumeReset", "Finds the services that a reset would stop.")
        .text("name", name)
        .mayAnswer(409, "The data is in use, or not pinned.")
        .answers(VolumeReset.class);
    api.post(
            Paths.VOLUME_RESET,
            "resetVolume",
            "Gives up a pin, and stops the services that would meet the empty data.")
        .text("name", name)
        .text("node", "The id of the node with the pin, from the plan.")
        .mayAnswer(409, "The data is in use, or not pinned to that node.")
        .answers(VolumeReset.class);
    api.get(Paths.NODE_RESET, "planNodeReset", "Plans the reset of all data of a lost node.")
        .text("node", "The node's name or id.")
        .mayAnswer(409, "The node is not Down, has no pins, or one cannot be given up.")
        .answers(NodeReset.class);
    api.post(Paths.NODE_RESET, "resetNode", "Gives up all pins of a lost node, or none.")
        .text("node", "The node's name or id.")
        .text("pins", "The value from the plan.")
        .mayAnswer(409, "As for the plan, or the pins have changed since.")
        .answers(NodeReset.class);
    api.get(
            Paths.RECOVERY,
            "getRecovery",
            "Plans the recovery of a lost node's data, or says how far it has come.")
        .text("node", "The node's name or id.")
        .mayAnswer(409, "The node is not Down, or some of its data could not come back.")
        .answers(Recovery.class);
    api.post(
            Paths.RECOVERY,
            "recoverNode",
            "Gives up all pins of a lost node, restores these snapshots, and starts the services. A repeat tries failed restores again.")
        .takes(Recovery.Request.class)
        .mayAnswer(
            409,
            "As for the plan, or the plan has changed, or data without a snapshot is not named.")
        .answersNothing(204);
    api.post(
            Paths.VOLUME_REUSE, "reuseVolume", "Lets tasks start on the old copy that has the pin.")
        .text("name", name)
        .mayAnswer(409, "The pinned copy is no old one.")
        .answersNothing(204);
  }

  private static void images(OpenApi api) {
    api.get(Paths.IMAGES, "listStoredImages", "Lists the images that the managers store.")
        .lists(ImageSummary.class);
    api.post(
            Paths.IMAGES,
            "addStoredImage",
            "Stores an image of this manager's engine. It ends when a majority of the managers has a copy.")
        .text("source", "The image's name or id in the engine.")
        .text("repository", "The repository in the stored name; by default that of the source.")
        .sends(
            JSON,
            OBJECT,
            "Lines of progress, as in a push. The last has `aux` with Name and Size, or else the add has failed.");
    api.get(Paths.IMAGE_UPLOAD, "showUploadTerms", "Shows what a client needs to upload an image.")
        .text("layers", "If set, also lists the layers that an upload to this manager may omit.")
        .answers(UploadTerms.class);
    api.post(
            Paths.IMAGE_UPLOAD,
            "uploadStoredImage",
            "Stores an image. The body has its config and its new layers in any order: each file's length in 8 bytes, big-endian, and then its bytes, plain or as gzip.")
        .text("repository", "The repository in the stored name. A key's gets keys/STACK/ in front.")
        .text("config", "The config's digest.")
        .text("size", "The bytes of all files in the body, unpacked.")
        .takes("application/octet-stream", Shapes.BYTES)
        .mayAnswer(429, "Too many uploads are running.")
        .sends(JSON, OBJECT, "Lines of progress, as for an image of the manager's engine.");
    api.delete(Paths.IMAGES, "removeStoredImage", "Removes a stored image.")
        .text("name", "The full stored name.")
        .mayAnswer(409, "A service, a task or a rollback needs it.")
        .answersNothing(204);
  }

  private static void imageCopies(OpenApi api) {
    api.get(
            Paths.AGENT_IMAGES + "/{hash}/" + Paths.MANIFEST,
            "readImageManifest",
            "Sends a stored image's OCI manifest. A worker needs a task of that image.")
        .sends("application/octet-stream", Shapes.BYTES, "The file.");
    api.get(
            Paths.AGENT_IMAGES + "/{hash}/{digest}",
            "readImageBlob",
            "Sends a stored image's config or layer. A worker needs a task of that image.")
        .header("Range", "`bytes=FIRST-` or `bytes=FIRST-LAST`.")
        .mayAnswer(206, "The range.")
        .mayAnswer(503, "This manager has no copy.")
        .sends("application/octet-stream", Shapes.BYTES, "The file.");
    api.get(
            Paths.IMAGE_COPY,
            "showImageCopy",
            "Shows how much of a stored image this manager has fetched.")
        .text("name", "The full stored name.")
        .answers(200, OBJECT);
    api.post(
            Paths.VOLUME_MOVE_CHANGES, "changeVolumeMove", "Begins, renews or ends a move of data.")
        .takes(JSON, OBJECT)
        .answers(200, OBJECT);
    api.post(Paths.IMAGE_CHANGES, "changeStoredImage", "Records a new image, or a manager's copy.")
        .takes(JSON, OBJECT)
        .answers(200, OBJECT);
  }

  private static void membership(OpenApi api) {
    api.get(Paths.ROOT, "showRoot", "Shows the root certificate. It needs no authentication.")
        .answers(RootAnswer.class);
    api.post(
            Paths.JOIN, "admitNode", "Admits a new node. It needs a join token, not a certificate.")
        .takes(JoinRequest.class)
        .answers(JoinGrant.class);
    api.post(Paths.RENEW, "renewNode", "Renews a node's certificate.")
        .takes(RenewRequest.class)
        .answers(RenewGrant.class);
    api.post(Paths.JOIN_VOTERS, "takeSeat", "Makes a manager a voter once it has caught up.")
        .answersNothing(200);
    api.post(Paths.LEAVE_VOTERS, "leaveSeat", "Removes the calling manager from the voters.")
        .answersNothing(200);
    api.post(Paths.READMIT, "seatAgain", "Readmits a manager that has lost its log.")
        .answers(RaftMembership.class);
    api.post(Paths.VOTER_ADDRESS, "moveSeat", "Records a manager's new address.")
        .takes(AddressChange.class)
        .answersNothing(200);
    api.get(
            Paths.EPOCH,
            "showEpoch",
            "Shows this manager's epoch, which --force-new-cluster changes.")
        .answers(EpochStatus.class);
    api.get(Paths.FOLLOWED, "showFollowed", "Shows which managers this node follows.")
        .answers(Followed.class);
    api.post(Paths.FOLLOWED, "followRestored", "Tells this node the address of a restored manager.")
        .takes(Followed.Call.class)
        .answersNothing(204);
    api.get(Paths.PROBE, "probeMachine", "Checks whether this manager can reach a machine.")
        .text("address", "Host and port.")
        .text("also", "Host and port of a further machine. May be repeated.")
        .answers(ProbeAnswer.class);
    api.get(
            Paths.LIVE_STATUS,
            "showRemarks",
            "Lists the live statuses of nodes, which only the leader knows.")
        .answers(LiveStatusAnswer.class);
  }

  /** Agent messages use the Raft log's JSON format, which is internal and has no schema here. */
  private static void sessions(OpenApi api) {
    String session = Paths.SESSION + "/{session}/";
    api.post(Paths.SESSION, "openSession", "Opens an agent's session.")
        .takes(JSON, OBJECT)
        .mayAnswer(421, "Another manager leads.")
        .answers(200, OBJECT);
    api.post(session + Paths.HEARTBEAT, "sendHeartbeat", "Records an agent's heartbeat.")
        .takes(JSON, OBJECT)
        .answersNothing(204);
    api.get(session + Paths.HEARTBEAT, "streamHeartbeats", "Opens an agent's heartbeat stream.")
        .mayAnswer(101, "The connection is upgraded. The agent sends a line for each heartbeat.");
    api.post(session + Paths.STATUSES, "reportTasks", "Records the status of an agent's tasks.")
        .takes(JSON, OBJECT)
        .answersNothing(204);
    api.get(session + Paths.ASSIGNMENTS, "followAssignments", "Streams a node's assignments.")
        .sends("text/event-stream", TEXT, "The full set first, then changes.");
    api.post(Paths.SECRET_VALUE, "getSecretValue", "Asks a secret's driver for a starting task.")
        .takes(JSON, OBJECT)
        .answers(200, OBJECT);
    api.get(Paths.CALL, "offerCall", "Offers a connection for log and container requests.")
        .mayAnswer(101, "The connection is upgraded. The manager sends the requests on it.");
  }
}

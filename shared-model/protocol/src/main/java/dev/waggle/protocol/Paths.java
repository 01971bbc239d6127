package dev.waggle.protocol;

/**
 * The API paths that Waggle adds to Docker's, for nodes and operators. The API proxy's route table
 * defines who may call each one, and which manager answers.
 */
public final class Paths {
  public static final String V1 = "/waggle/v1";

  // Joining, and renewing certificates.
  public static final String ROOT = V1 + "/ca";
  public static final String JOIN = V1 + "/join";
  public static final String RENEW = V1 + "/renew";

  // Requests of agents.
  public static final String AGENT = V1 + "/agent";

  /** Opens a session. Its sub-paths are the session id plus one of the next three names. */
  public static final String SESSION = AGENT + "/session";

  public static final String HEARTBEAT = "heartbeat";
  public static final String STATUSES = "statuses";
  public static final String ASSIGNMENTS = "assignments";

  /** Gets the value of a secret from its driver, for a task that is about to start. */
  public static final String SECRET_VALUE = AGENT + "/secret";

  /** Opens an idle connection on which a manager can later call the agent, for logs or exec. */
  public static final String CALL = AGENT + "/call";

  /** Serves stored images: {@code HASH/manifest} and {@code HASH/sha256:HEX}. */
  public static final String AGENT_IMAGES = AGENT + "/images";

  public static final String MANIFEST = "manifest";

  // Requests between managers.
  public static final String RAFT = V1 + "/raft";
  public static final String EPOCH = RAFT + "/epoch";
  public static final String PROBE = RAFT + "/probe";
  public static final String LIVE_STATUS = RAFT + "/shown";

  /** A restored manager calls this on every node. */
  public static final String FOLLOWED = V1 + "/followed";

  // Requests of a manager to the leader about its own Raft membership.
  public static final String VOTERS = V1 + "/seat";
  public static final String JOIN_VOTERS = VOTERS + "/take";
  public static final String LEAVE_VOTERS = VOTERS + "/leave";
  public static final String READMIT = VOTERS + "/again";
  public static final String VOTER_ADDRESS = VOTERS + "/address";

  // Requests of operators.
  public static final String HISTORY = V1 + "/history";
  public static final String PAST = V1 + "/past";
  public static final String VOLUMES = V1 + "/volumes";
  public static final String IMAGES = V1 + "/images";
  public static final String IMAGE_CHANGES = IMAGES + "/changes";
  public static final String IMAGE_UPLOAD = IMAGES + "/upload";
  public static final String IMAGE_COPY = IMAGES + "/copy";
  public static final String SETTINGS = V1 + "/settings";
  public static final String ENLARGE_INGRESS = V1 + "/ingress/enlarge";
  public static final String CLIENTS = V1 + "/clients";
  public static final String BACKUP = V1 + "/backup";

  /** Reports that the last backup is on the disk. */
  public static final String BACKUP_WRITTEN = BACKUP + "/written";

  public static final String RESTORE = V1 + "/local/restore";
  public static final String RESTORE_PARTS = RESTORE + "/parts";

  /** A test restore. Not a request field: an older node would ignore that, and really restore. */
  public static final String REHEARSE = RESTORE + "/rehearsal";

  public static final String REJOIN = V1 + "/local/rejoin";
  public static final String OPENAPI = V1 + "/openapi";
  public static final String EXPLAIN = V1 + "/tasks/{id}/explain";
  public static final String EXPLAIN_SERVICE = V1 + "/services/{id}/explain";
  public static final String COMPOSE_OF_SERVICE = V1 + "/services/{id}/compose";
  public static final String REBALANCE = V1 + "/rebalance";
  public static final String LOCAL_VOLUMES = V1 + "/local-volumes";
  public static final String LOCAL_DATA = V1 + "/local-data";
  public static final String VOLUME_REMOVAL = LOCAL_DATA + "/removal";
  public static final String VOLUME_RESET = LOCAL_DATA + "/reset";
  public static final String NODE_RESET = LOCAL_DATA + "/node-reset";
  public static final String RECOVERY = LOCAL_DATA + "/recovery";
  public static final String VOLUME_REUSE = LOCAL_DATA + "/reuse";
  public static final String VOLUME_MOVE = V1 + "/volume-move";
  public static final String VOLUME_MOVE_CHANGES = VOLUME_MOVE + "/changes";
  public static final String USAGE = V1 + "/usage";
  public static final String VIEW = V1 + "/view";

  // Writes that Docker does not have.
  public static final String APPLY = V1 + "/apply";
  public static final String SITES = V1 + "/sites";
  public static final String STACKS = V1 + "/stacks";

  /** The one-off jobs of {@code waggle stack run}, by name. */
  public static final String RUNS = V1 + "/runs";

  public static final String UPDATE_SERVICE = V1 + "/services/{id}/update";
  public static final String UPDATE_NODE = V1 + "/nodes/{id}/update";
  public static final String REPLACE_SECRET = V1 + "/secrets/{id}/replace";
  public static final String REPLACE_CONFIG = V1 + "/configs/{id}/replace";

  // The console's links and sessions.

  public static final String CONSOLE = V1 + "/console";
  public static final String CONSOLE_LINKS = CONSOLE + "/links";

  /** The caller's own session. */
  public static final String CONSOLE_SESSION = CONSOLE + "/session";

  public static final String CONSOLE_SESSIONS = CONSOLE + "/sessions";

  /** A manager calls this on the leader to store a change of the sessions. */
  public static final String CONSOLE_CHANGES = CONSOLE + "/changes";

  // Dry runs.
  public static final String PLAN = V1 + "/plan";
  public static final String WHAT_IF = V1 + "/what-if";
  public static final String OUTAGES = V1 + "/outages";

  private Paths() {}
}

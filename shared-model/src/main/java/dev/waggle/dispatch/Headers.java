package dev.waggle.dispatch;

/**
 * The headers that gates, servers and nodes write for each other. Each gate removes what its caller
 * may not say: the first group always, the second unless the caller is a manager.
 */
public final class Headers {
  // From a gate to the server behind it.

  /** The secret of this start of the node: the server believes no request without it. */
  public static final String GATE = "X-Waggle-Gate";

  /** The caller as the gate knows it, by its certificate or the local socket. */
  public static final String CALLER = "X-Waggle-Caller";

  /** The builder that the host's engine has; only on a ping. */
  public static final String BUILDER = "X-Waggle-Builder-Version";

  // From a manager's gate to the leader's, and from there to the server.

  /** The address from which the request came to the first gate. */
  public static final String PEER = "X-Waggle-Peer";

  /** The caller of the gate that hands the request on. */
  public static final String FORWARDED_FOR = "X-Waggle-Forwarded-For";

  /** How many gates have handed the request on. */
  public static final String HOPS = "X-Waggle-Hops";

  /** The request's id: each of its writes is carried out once, however often it is sent. */
  public static final String REQUEST = "X-Waggle-Request";

  /** The highest version of Docker's API that the client's node offers. */
  public static final String API_VERSION = "X-Waggle-Api-Version";

  /** The certificate with which a node has sent the request to the first gate, in base64. */
  public static final String CERTIFICATE = "X-Waggle-Certificate";

  // From any client.

  /** {@code stale}: show what this manager knows, without asking the leader. */
  public static final String READ = "X-Waggle-Read";

  /** {@code leader}: hand an agent's request on to the leader, which the agent cannot reach. */
  public static final String RELAY = "X-Waggle-Relay";

  /** The half of a console session that is not its cookie. It goes no further than the gate. */
  public static final String KEY = "X-Waggle-Key";

  // On answers.

  /** Tells the console's page that its session has lost the right to write. */
  public static final String VIEW_ONLY = "X-Waggle-View-Only";

  /** To the gate, below a context root: the manager has answered, and not the server. */
  public static final String SERVED = "X-Waggle-Served";

  /** This manager has decided nothing: the next leader may be asked. */
  public static final String UNDECIDED = "X-Waggle-Undecided";

  /** A network that a service names and the swarm does not have. The client's host may have it. */
  public static final String MISSING_NETWORK = "X-Waggle-Missing-Network";

  /** The index of the state that a stale read shows. */
  public static final String INDEX = "X-Waggle-Index";

  /** The logs that a gate is to send. On a request: the gate that hands it on will do that. */
  public static final String LOGS = "X-Waggle-Logs";

  private Headers() {}
}

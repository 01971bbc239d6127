package dev.waggle.protocol;

/**
 * Waggle's internal HTTP headers. A gate is the proxy in front of a node's application server. It
 * strips the first group from all requests, and the second unless the caller is a manager.
 */
public final class Headers {
  // From a gate to the server behind it.

  /** A secret generated at each start of the node. The server trusts no request without it. */
  public static final String GATE = "X-Waggle-Gate";

  /** The caller as the gate knows it, by its certificate or the local socket. */
  public static final String CALLER = "X-Waggle-Caller";

  /** The builder version of the host's engine. Set only on {@code /_ping}. */
  public static final String BUILDER = "X-Waggle-Builder-Version";

  // From a manager's gate to the leader's, and from there to the server.

  /** The address from which the request came to the first gate. */
  public static final String PEER = "X-Waggle-Peer";

  /** The original caller of a forwarded request. */
  public static final String FORWARDED_FOR = "X-Waggle-Forwarded-For";

  /** How many gates have forwarded the request. */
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

  /** {@code leader}: forward an agent's request to the leader, which the agent cannot reach. */
  public static final String RELAY = "X-Waggle-Relay";

  /** The second credential of a console session, beside its cookie. The gate removes it. */
  public static final String KEY = "X-Waggle-Key";

  /** Who runs the client, by its own word. It is only shown in the history. */
  public static final String PERSON = "X-Waggle-Person";

  // On answers.

  /** Tells the console's page that its session has lost the right to write. */
  public static final String VIEW_ONLY = "X-Waggle-View-Only";

  /**
   * Marks the manager's responses on a shared application server, so that the gate can distinguish
   * them from those of the server itself or of another application.
   */
  public static final String SERVED = "X-Waggle-Served";

  /** A line for the user of a client's certificate, such as that it expires soon. */
  public static final String WARNING = "X-Waggle-Warning";

  /** This manager did not execute the request, so it may be retried at the next leader. */
  public static final String UNDECIDED = "X-Waggle-Undecided";

  /** A network that a service names and the swarm does not have. The client's host may have it. */
  public static final String MISSING_NETWORK = "X-Waggle-Missing-Network";

  /** The index of the state that a stale read shows. */
  public static final String INDEX = "X-Waggle-Index";

  /**
   * On a response: JSON that tells the gate which task logs to stream. On a forwarded request: the
   * first gate will stream them, so the leader's gate passes the response back unchanged.
   */
  public static final String LOGS = "X-Waggle-Logs";

  private Headers() {}
}

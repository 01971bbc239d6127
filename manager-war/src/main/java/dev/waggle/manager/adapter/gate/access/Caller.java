package dev.waggle.manager.adapter.gate.access;

import dev.waggle.manager.core.state.decision.StackKey;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.meta.Sha256;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.model.object.RemoteClient;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** The identity of a connection's caller, as far as the gate could authenticate it. */
public sealed interface Caller {

  /** The value of {@code X-Waggle-Caller}: one line, readable back by {@link #parse}. */
  String text();

  /** A process on this host, known by the kernel through the unix socket. */
  record Local(int uid, int pid) implements Caller {
    private static final Pattern PATTERN = Pattern.compile("local uid=(\\d{1,10}) pid=(\\d{1,9})");
    private static final Pattern FORWARDED = Pattern.compile("uid \\d{1,10} @ [\\w.-]{1,64}");

    @Override
    public String text() {
      return "local uid=" + Integer.toUnsignedString(uid) + " pid=" + pid;
    }
  }

  /** A member of the swarm, known by a certificate that the swarm's CA signed. */
  record Node(String id, Role role, String cluster) implements Caller {
    private static final Pattern PATTERN =
        Pattern.compile("node ([\\w.-]{1,64}) (manager|worker) ([\\w.-]{1,64})");
    private static final Pattern NAME = Pattern.compile("[\\w.-]{1,64}");

    @Override
    public String text() {
      return "node " + id + " " + role.apiName + " " + cluster;
    }

    /**
     * The node that a certificate's subject names: {@code CN} is its id, {@code OU} its role and
     * {@code O} its cluster. Empty for every other subject.
     */
    static Optional<Node> of(X500Principal subject) {
      String id = "";
      String role = "";
      String cluster = "";
      try {
        for (Rdn rdn : new LdapName(subject.getName(X500Principal.RFC2253)).getRdns()) {
          String value = String.valueOf(rdn.getValue());
          switch (rdn.getType()) {
            case "CN" -> id = value;
            case "OU" -> role = value;
            case "O" -> cluster = value;
            default -> {}
          }
        }
      } catch (InvalidNameException _) {
        return Optional.empty();
      }
      if (!NAME.matcher(id).matches() || !NAME.matcher(cluster).matches()) {
        return Optional.empty();
      }
      for (Role candidate : Role.values()) {
        if (role.equals("swarm-" + candidate.apiName)) {
          return Optional.of(new Node(id, candidate, cluster));
        }
      }
      return Optional.empty();
    }
  }

  /**
   * A node whose certificate has expired. The application sees it as a worker, the role with the
   * fewest rights.
   *
   * @param mayRenew whether the node may renew its certificate, by this manager's current state
   */
  record Expired(String id, String cluster, BooleanSupplier mayRenew) implements Caller {
    boolean renewable() {
      return mayRenew.getAsBoolean();
    }

    @Override
    public String text() {
      return new Node(id, Role.WORKER, cluster).text();
    }
  }

  /**
   * A node with a valid certificate that this manager's state does not list. It gets the limits of
   * an unauthenticated caller. The application sees it as a worker.
   *
   * @param absent true if the node is unknown, false if only its key is. Such a node may ask for a
   *     session, to learn that it was removed
   */
  record Unlisted(String id, String cluster, boolean absent) implements Caller {
    @Override
    public String text() {
      return new Node(id, Role.WORKER, cluster).text();
    }
  }

  /** A person or a tool on another machine, known by a client's certificate. */
  sealed interface Remote extends Caller {
    String name();

    /** The {@link RemoteClient#key} that the swarm must have under that name. */
    String storedKey();
  }

  /** A client whose certificate is for one stack. */
  record Key(String name, String key, String stack) implements Remote {
    private static final Pattern PATTERN =
        Pattern.compile("key (" + RemoteClient.NAME + ") ([0-9a-f]{64}) ([\\w-]{1,61})");

    @Override
    public String text() {
      return "key " + name + " " + key + " " + stack;
    }

    @Override
    public String storedKey() {
      return RemoteClient.keyOf(key, stack);
    }

    public StackKey scope() {
      return new StackKey(stack, actor().orElseThrow());
    }
  }

  /**
   * A client that may use the whole API.
   *
   * @param key the digest of its key: a name may be given again after it was revoked
   */
  record Client(String name, String key) implements Remote {
    private static final Pattern PATTERN =
        Pattern.compile("client (" + RemoteClient.NAME + ") ([0-9a-f]{64})");
    private static final Pattern SUBJECT =
        Pattern.compile("CN=(" + RemoteClient.NAME + "),OU=" + RemoteClient.UNIT + ",O=\\w+");

    @Override
    public String text() {
      return "client " + name + " " + key;
    }

    @Override
    public String storedKey() {
      return key;
    }

    /** Returns the client that the certificate names; empty if it is no client certificate. */
    public static Optional<Caller> of(X509Certificate certificate) {
      Matcher subject = SUBJECT.matcher(certificate.getSubjectX500Principal().getName());
      return subject.matches()
          ? Optional.of(
              new Client(subject.group(1), Sha256.hex(certificate.getPublicKey().getEncoded())))
          : Optional.empty();
    }
  }

  /**
   * A console user, authenticated by the cookie and the key of a session.
   *
   * @param host the name of the manager that serves the user
   * @param local whether only that manager knows the session
   */
  record ConsoleUser(
      String name, ConsoleRole role, ConsoleSessionId session, String host, boolean local)
      implements Caller {
    private static final Pattern PATTERN =
        Pattern.compile(
            "person ("
                + ConsoleSession.NAME
                + ") (viewer|operator|administrator) ([0-9a-z]{25}) ([\\w.-]{1,64}) (local|stored)");

    /** Sanitizes the host name, so that the header can always be parsed. */
    public ConsoleUser {
      String safe = host.replaceAll("[^\\w.-]", "_");
      host = safe.isEmpty() ? "_" : safe.substring(0, Math.min(safe.length(), 64));
    }

    @Override
    public String text() {
      return String.join(
          " ", "person", name, role.apiName(), session.value(), host, local ? "local" : "stored");
    }

    ConsoleUser asViewer() {
      return new ConsoleUser(name, ConsoleRole.VIEWER, session, host, local);
    }
  }

  /**
   * A console caller without a valid session. The application sees it as anonymous.
   *
   * @param refusal the response to every request that needs a session
   */
  record Visitor(String address, Route.Refused refusal) implements Caller {
    @Override
    public String text() {
      return new Anonymous(address).text();
    }
  }

  /** A client that is not served: each of its requests gets this answer. */
  record Denied(int status, String message) implements Caller {
    @Override
    public String text() {
      return "barred";
    }
  }

  /** Anyone on the network who showed no certificate of the swarm. */
  record Anonymous(String address) implements Caller {
    private static final Pattern PATTERN = Pattern.compile("anonymous ([0-9A-Za-z.:%-]{1,64})");

    @Override
    public String text() {
      return "anonymous " + address;
    }
  }

  /** The role in a node's certificate. */
  enum Role {
    MANAGER("manager"),
    WORKER("worker");

    public final String apiName;

    Role(String apiName) {
      this.apiName = apiName;
    }
  }

  /** Returns the caller's name for the history; empty if the caller is anonymous. */
  default Optional<String> actor() {
    return switch (this) {
      case Local local -> Optional.of("uid " + Integer.toUnsignedString(local.uid()));
      case Remote client -> Optional.of("client " + client.name());
      case ConsoleUser user -> Optional.of(user.name() + " @ " + user.host());
      case Node _, Expired _, Unlisted _, Visitor _, Denied _, Anonymous _ ->
          nodeId().isEmpty() ? Optional.empty() : Optional.of("node " + nodeId());
    };
  }

  /** Returns the node id from the caller's certificate; "" if the caller is not a node. */
  default String nodeId() {
    return switch (this) {
      case Node node -> node.id();
      case Expired expired -> expired.id();
      case Unlisted unlisted -> unlisted.id();
      case Local _, Remote _, ConsoleUser _, Visitor _, Denied _, Anonymous _ -> "";
    };
  }

  /** Whether the caller gets the tighter limits for unauthenticated connections. */
  default boolean isUnauthenticated() {
    return this instanceof Anonymous
        || this instanceof Visitor
        || this instanceof Denied
        || this instanceof Unlisted
        || this instanceof Expired expired && !expired.renewable();
  }

  /** Whether the caller may use the whole Docker API: the swarm and the host's engine. */
  default boolean isOperator() {
    return this instanceof Local || this instanceof Client;
  }

  /** Whether the caller came through the console's port, here or on a forwarding manager. */
  default boolean isAtConsole() {
    return this instanceof ConsoleUser || this instanceof Visitor;
  }

  /** Whether the caller has the console role. Operators and managers have every role. */
  default boolean has(ConsoleRole role) {
    return this instanceof ConsoleUser consoleUser
        ? consoleUser.role().includes(role)
        : isOperator() || isManager();
  }

  default boolean isManager() {
    return this instanceof Node node && node.role() == Role.MANAGER;
  }

  /** Returns the caller with its current role: a former manager counts as a worker. */
  default Caller withCurrentRole(Managers managers) {
    return this instanceof Node node && node.isManager() && !managers.includes(node.id())
        ? new Node(node.id(), Role.WORKER, node.cluster())
        : this;
  }

  /**
   * Returns the original caller of a request that this manager forwards. Returns this caller if the
   * request is not forwarded, or came from the manager's own socket.
   *
   * @param forwardedFor the header's value, which is trusted only from a manager
   */
  default Caller onBehalfOf(@Nullable String forwardedFor) {
    return isManager() && forwardedFor != null
        ? parse(forwardedFor).filter(origin -> !(origin instanceof Local)).orElse(this)
        : this;
  }

  /** Whether the forwarded-for value names a process on the forwarding manager's host. */
  static boolean namesSocketOfManager(String forwardedFor) {
    return Local.FORWARDED.matcher(forwardedFor).matches();
  }

  /** The caller that {@link #text} wrote; empty for any other line. */
  static Optional<Caller> parse(String text) {
    Matcher local = Local.PATTERN.matcher(text);
    if (local.matches()) {
      return Optional.of(
          new Local(Integer.parseUnsignedInt(local.group(1)), Integer.parseInt(local.group(2))));
    }
    Matcher node = Node.PATTERN.matcher(text);
    if (node.matches()) {
      Role role = node.group(2).equals(Role.MANAGER.apiName) ? Role.MANAGER : Role.WORKER;
      return Optional.of(new Node(node.group(1), role, node.group(3)));
    }
    Matcher client = Client.PATTERN.matcher(text);
    if (client.matches()) {
      return Optional.of(new Client(client.group(1), client.group(2)));
    }
    Matcher key = Key.PATTERN.matcher(text);
    if (key.matches()) {
      return Optional.of(new Key(key.group(1), key.group(2), key.group(3)));
    }
    Matcher consoleUser = ConsoleUser.PATTERN.matcher(text);
    if (consoleUser.matches()) {
      return Optional.of(
          new ConsoleUser(
              consoleUser.group(1),
              ConsoleRole.fromApi(consoleUser.group(2)).orElseThrow(),
              new ConsoleSessionId(consoleUser.group(3)),
              consoleUser.group(4),
              consoleUser.group(5).equals("local")));
    }
    Matcher anonymous = Anonymous.PATTERN.matcher(text);
    return anonymous.matches() ? Optional.of(new Anonymous(anonymous.group(1))) : Optional.empty();
  }
}

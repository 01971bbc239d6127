package dev.waggle.manager.adapter.gate.access;

import dev.waggle.model.id.ConsoleSessionId;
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

/** Who is behind a connection, as far as the gate could prove it. */
public sealed interface Caller {

  /** The value of {@code X-Waggle-Caller}: one line, readable back by {@link #parse}. */
  String text();

  /** A process on this host, known by the kernel through the unix socket. */
  record Local(int uid, int pid) implements Caller {
    private static final Pattern FORM = Pattern.compile("local uid=(\\d{1,10}) pid=(\\d{1,9})");
    private static final Pattern FORWARDED = Pattern.compile("uid \\d{1,10} @ [\\w.-]{1,64}");

    @Override
    public String text() {
      return "local uid=" + Integer.toUnsignedString(uid) + " pid=" + pid;
    }
  }

  /** A member of the swarm, known by a certificate that the swarm's CA signed. */
  record Node(String id, Role role, String cluster) implements Caller {
    private static final Pattern FORM =
        Pattern.compile("node ([\\w.-]{1,64}) (manager|worker) ([\\w.-]{1,64})");
    private static final Pattern NAME = Pattern.compile("[\\w.-]{1,64}");

    @Override
    public String text() {
      return "node " + id + " " + role.word + " " + cluster;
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
      } catch (InvalidNameException e) {
        return Optional.empty();
      }
      if (!NAME.matcher(id).matches() || !NAME.matcher(cluster).matches()) {
        return Optional.empty();
      }
      for (Role known : Role.values()) {
        if (role.equals("swarm-" + known.word)) {
          return Optional.of(new Node(id, known, cluster));
        }
      }
      return Optional.empty();
    }
  }

  /**
   * A node whose certificate has expired. Behind the gate it is a worker, whose certificate opens
   * least.
   *
   * @param mayRenew whether it may have the next one, as this manager knows it when it is asked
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
   * A node with a valid certificate that this manager's state does not list. It has a stranger's
   * limits. Behind the gate it is a worker.
   *
   * @param absent whether the state lacks the node, and not only this key. Such a node may ask for
   *     a session, to learn that it was removed
   */
  record Unlisted(String id, String cluster, boolean absent) implements Caller {
    @Override
    public String text() {
      return new Node(id, Role.WORKER, cluster).text();
    }
  }

  /**
   * A person or a tool on another machine, known by a client's certificate.
   *
   * @param key the digest of its key: a name may be given again after it was revoked
   */
  record Client(String name, String key) implements Caller {
    private static final Pattern FORM =
        Pattern.compile("client (" + RemoteClient.NAME + ") ([0-9a-f]{64})");
    private static final Pattern SUBJECT =
        Pattern.compile("CN=(" + RemoteClient.NAME + "),OU=" + RemoteClient.UNIT + ",O=\\w+");

    @Override
    public String text() {
      return "client " + name + " " + key;
    }

    /** The client that a certificate names; empty for every other one. */
    public static Optional<Caller> of(X509Certificate shown) {
      Matcher subject = SUBJECT.matcher(shown.getSubjectX500Principal().getName());
      return subject.matches()
          ? Optional.of(
              new Client(subject.group(1), RemoteClient.digest(shown.getPublicKey().getEncoded())))
          : Optional.empty();
    }
  }

  /**
   * Somebody at the console, known by the cookie and the key of a session.
   *
   * @param host the name of the manager that serves them
   * @param local whether only that manager knows the session
   */
  record Person(String name, ConsoleRole role, ConsoleSessionId session, String host, boolean local)
      implements Caller {
    private static final Pattern FORM =
        Pattern.compile(
            "person ("
                + ConsoleSession.NAME
                + ") (viewer|operator|administrator) ([0-9a-z]{25}) ([\\w.-]{1,64}) (local|stored)");

    /** Any host name fits into the header: a line that cannot be read back would name nobody. */
    public Person {
      String plain = host.replaceAll("[^\\w.-]", "_");
      host = plain.isEmpty() ? "_" : plain.substring(0, Math.min(plain.length(), 64));
    }

    @Override
    public String text() {
      return String.join(
          " ", "person", name, role.apiName(), session.value(), host, local ? "local" : "stored");
    }

    Person asViewer() {
      return new Person(name, ConsoleRole.VIEWER, session, host, local);
    }
  }

  /**
   * Somebody at the console who has shown no session. Behind the gate that is anybody.
   *
   * @param refusal the answer to all that needs a session
   */
  record Visitor(String address, Route.Refused refusal) implements Caller {
    @Override
    public String text() {
      return new Anonymous(address).text();
    }
  }

  /** A client that is not served: each of its requests gets this answer. */
  record Barred(int status, String message) implements Caller {
    @Override
    public String text() {
      return "barred";
    }
  }

  /** Anyone on the network who showed no certificate of the swarm. */
  record Anonymous(String address) implements Caller {
    private static final Pattern FORM = Pattern.compile("anonymous ([0-9A-Za-z.:%-]{1,64})");

    @Override
    public String text() {
      return "anonymous " + address;
    }
  }

  /** What a node's certificate lets it do. */
  enum Role {
    MANAGER("manager"),
    WORKER("worker");

    public final String word;

    Role(String word) {
      this.word = word;
    }
  }

  /** Who that is to people who read it later; empty for somebody unknown. */
  default Optional<String> actor() {
    if (this instanceof Local local) {
      return Optional.of("uid " + Integer.toUnsignedString(local.uid()));
    }
    if (this instanceof Client client) {
      return Optional.of("client " + client.name());
    }
    if (this instanceof Person person) {
      return Optional.of(person.name() + " @ " + person.host());
    }
    return nodeId().isEmpty() ? Optional.empty() : Optional.of("node " + nodeId());
  }

  /** The node that its certificate names; empty for others. */
  default String nodeId() {
    if (this instanceof Expired expired) {
      return expired.id();
    }
    if (this instanceof Unlisted unlisted) {
      return unlisted.id();
    }
    return this instanceof Node node ? node.id() : "";
  }

  /** Whether it gets only what is left for those who are no members. */
  default boolean isStranger() {
    return this instanceof Anonymous
        || this instanceof Visitor
        || this instanceof Barred
        || this instanceof Unlisted
        || this instanceof Expired expired && !expired.renewable();
  }

  /**
   * Whether it uses the node as one uses a Docker Engine: the swarm, and the host's engine, too.
   */
  default boolean isOperator() {
    return this instanceof Local || this instanceof Client;
  }

  /** Whether it came through the console's listener, here or at the manager that forwards it. */
  default boolean isAtConsole() {
    return this instanceof Person || this instanceof Visitor;
  }

  /** Whether it may do what that role may. Those who may use the whole API have every role. */
  default boolean has(ConsoleRole role) {
    return this instanceof Person person
        ? person.role().includes(role)
        : isOperator() || isManager();
  }

  default boolean isManager() {
    return this instanceof Node node && node.role() == Role.MANAGER;
  }

  /**
   * The same as the managers know it now: what a former manager's certificate opens is a worker's.
   */
  default Caller amongst(Managers managers) {
    return this instanceof Node node && node.isManager() && !managers.includes(node.id())
        ? new Node(node.id(), Role.WORKER, node.cluster())
        : this;
  }

  /**
   * Who asks, where a manager forwards the request of another: that node.
   *
   * @param forwardedFor what the header says, which counts only if a manager wrote it
   */
  default Caller onBehalfOf(@Nullable String forwardedFor) {
    return isManager() && forwardedFor != null
        ? parse(forwardedFor).filter(origin -> !(origin instanceof Local)).orElse(this)
        : this;
  }

  /** Whether a forwarding manager names a process on its own host by this line. */
  static boolean namesSocketOfManager(String forwardedFor) {
    return Local.FORWARDED.matcher(forwardedFor).matches();
  }

  /** The caller that {@link #text} wrote; empty for any other line. */
  static Optional<Caller> parse(String text) {
    Matcher local = Local.FORM.matcher(text);
    if (local.matches()) {
      return Optional.of(
          new Local(Integer.parseUnsignedInt(local.group(1)), Integer.parseInt(local.group(2))));
    }
    Matcher node = Node.FORM.matcher(text);
    if (node.matches()) {
      Role role = node.group(2).equals(Role.MANAGER.word) ? Role.MANAGER : Role.WORKER;
      return Optional.of(new Node(node.group(1), role, node.group(3)));
    }
    Matcher client = Client.FORM.matcher(text);
    if (client.matches()) {
      return Optional.of(new Client(client.group(1), client.group(2)));
    }
    Matcher person = Person.FORM.matcher(text);
    if (person.matches()) {
      return Optional.of(
          new Person(
              person.group(1),
              ConsoleRole.fromApi(person.group(2)).orElseThrow(),
              new ConsoleSessionId(person.group(3)),
              person.group(4),
              person.group(5).equals("local")));
    }
    Matcher anonymous = Anonymous.FORM.matcher(text);
    return anonymous.matches() ? Optional.of(new Anonymous(anonymous.group(1))) : Optional.empty();
  }
}

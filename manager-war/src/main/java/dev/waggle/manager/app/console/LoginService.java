package dev.waggle.manager.app.console;

import dev.waggle.manager.adapter.gate.access.ConsoleUsers;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.core.commands.session.ConsoleLogins;
import dev.waggle.manager.core.commands.session.LinkCreators;
import dev.waggle.manager.core.commands.session.LinkTerms;
import dev.waggle.manager.core.commands.session.Requester;
import dev.waggle.manager.core.commands.session.SessionChange;
import dev.waggle.manager.core.commands.session.SessionCommands;
import dev.waggle.manager.core.commands.session.SessionSummary;
import dev.waggle.manager.core.commands.session.SignIn;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.LinkGrant;
import dev.waggle.model.api.LinkRequest;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Ipv6;
import dev.waggle.model.object.ConsoleSession;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Handles console logins. Generates the secrets of login links and sessions, and has the leader
 * store their hashes. One instance serves one request.
 */
public final class LoginService implements ConsoleLogins {
  /** How long to wait for a committed change to be applied on this manager. */
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration PAUSE = Duration.ofMillis(5);
  private static final String LOCAL_LINK_WARNING =
      "This link is view-only, and works on this manager until it stops, because no leader answers; start more than half of the managers, then ask for a new link";

  /**
   * The dependencies that all requests share.
   *
   * @param leader stores a change, or throws {@link RejectedException}
   * @param state as this manager has applied it; throws on a node that is no manager
   * @param self this node's membership status
   */
  public record Parts(
      KnownSessions sessions,
      ConsolePort port,
      Consumer<SessionChange> leader,
      Supplier<ClusterState> state,
      Supplier<LocalSwarm> self) {}

  private final Parts parts;
  private final KnownSessions sessions;
  private final Requester caller;
  private final Secrets secrets = new Secrets();

  public LoginService(Parts parts, Requester caller) {
    this.parts = parts;
    this.sessions = parts.sessions();
    this.caller = caller;
  }

  @Override
  public LinkGrant createLink(LinkRequest request) {
    LinkTerms terms = LinkTerms.of(request).orThrow();
    LocalSwarm self = parts.self().get();
    requireNoWorker(self);

    // Open the port first, so that a failure to bind leaves no link behind.
    parts.port().open();
    try {

      String code = secrets.code();
      ConsoleSessionId id = secrets.id();
      parts.leader().accept(new SessionChange.Link(id, terms, Secrets.hash(code), caller));
      return grant(awaitApplied(id, _ -> true), code, Optional.empty());
    } catch (RejectedException e) {
      if (!LeaderErrors.contains(e.rejection()) || caller.session().isPresent()) {
        throw e;
      }
      // Use a new code, since the leader may still store the first link.
      String code = secrets.code();
      return grant(
          sessions.addLocal(secrets.id(), terms, Secrets.hash(code), caller.actor()),
          code,
          Optional.of(LOCAL_LINK_WARNING));
    }
  }

  private static void requireNoWorker(LocalSwarm self) {
    if (self.state() == LocalSwarm.State.ACTIVE && !self.controlAvailable()) {
      String managers =
          self.managers().stream()
              .map(manager -> Addressing.host(manager.addr()))
              .distinct()
              .collect(Collectors.joining(", "));
      throw RejectedException.unavailable(
          "this node is a worker, and only managers serve the console: run \"waggle console\" on a manager"
              + (managers.isEmpty() ? "" : " (" + managers + ")"));
    }
  }

  private LinkGrant grant(ConsoleSession link, String code, Optional<String> warning) {
    ConsolePort.Listening listening = parts.port().open();
    InetSocketAddress bound = listening.address();
    // Use a new origin: the browser may have cached what another user served on this port.
    String site =
        listening.fingerprint().isPresent()
            ? "https://" + host(bound)
            : "http://" + secrets.name() + ".localhost";
    return new LinkGrant(
        site + ":" + bound.getPort() + "/ui/#" + code,
        code,
        link.name(),
        link.role(),
        link.expiresAt(),
        link.createdAt().plus(link.lifetime()),
        warning.isPresent(),
        sessions.hostname(),
        warning,
        listening.fingerprint());
  }

  private String host(InetSocketAddress bound) {
    String host =
        bound.getAddress().isAnyLocalAddress()
            ? parts.self().get().address()
            : bound.getHostString();
    return host.contains(":") ? "[" + Ipv6.canonical(host) + "]" : host;
  }

  @Override
  public Opened open(SignIn request) {
    String codeHash = Secrets.hash(request.code());
    // Check locally first, so that unauthenticated guesses cost the leader nothing.
    ConsoleSession link =
        sessions
            .all()
            .filter(one -> !one.isOpened() && one.codeHash().equals(codeHash))
            .findFirst()
            .orElseThrow(LoginService::noLink);
    String cookie = secrets.token();
    boolean secure = request.secure() || parts.port().open().fingerprint().isPresent();
    String key =
        request.loopback() && !secure
            ? sessions.pageKeys().withListenerId(secrets.token())
            : secrets.token();
    String proof = Secrets.proof(cookie, key);
    ConsoleSession session;
    if (sessions.isLocal(link.id())) {
      session = sessions.redeemLocal(link.id(), proof).orElseThrow(LoginService::noLink);
    } else {
      parts
          .leader()
          .accept(
              new SessionChange.Open(
                  link.id(), proof, sessions.consoleUser(link).actor().orElseThrow()));
      session = awaitApplied(link.id(), ConsoleSession::isOpened);
    }
    return new Opened(
        summary(session).withKey(Optional.of(key)), setCookie(cookie, session, secure));
  }

  /** The cookie is named after this node: cookies ignore ports, and nodes may share a host. */
  private String setCookie(String value, ConsoleSession session, boolean secure) {
    return (secure ? ConsoleUsers.SECURE_COOKIE : ConsoleUsers.COOKIE)
        + nodeId()
        + "="
        + value
        + "; Max-Age="
        + (session.lifetime().toSeconds() + 1)
        + "; Path=/; HttpOnly; SameSite=Strict"
        + (secure ? "; Secure" : "");
  }

  private static RejectedException noLink() {
    return new RejectedException(SessionCommands.NO_LINK);
  }

  private String nodeId() {
    return parts.self().get().nodeId().map(NodeId::value).orElse("");
  }

  @Override
  public SessionSummary callerSession() {
    return caller
        .session()
        .flatMap(sessions::find)
        .map(this::summary)
        .orElseThrow(() -> new RejectedException(SessionCommands.NO_SESSION));
  }

  @Override
  public List<SessionSummary> list() {
    ClusterState state = parts.state().get();
    return sessions
        .all()
        .sorted(Comparator.comparing(ConsoleSession::createdAt).reversed())
        .map(session -> SessionSummary.of(session, state, sessions.hostname()))
        .toList();
  }

  private SessionSummary summary(ConsoleSession session) {
    return SessionSummary.of(session, parts.state().get(), sessions.hostname());
  }

  @Override
  public void end(String id, boolean keepDerived) {
    ConsoleSessionId target =
        sessions
            .all()
            .flatMap(one -> Stream.concat(Stream.of(one.id()), LinkCreators.of(one).stream()))
            .filter(candidate -> candidate.value().equals(id))
            .findFirst()
            .orElseThrow(() -> new RejectedException(notFound(id)));
    if (sessions.isLocal(target)) {
      sessions.endLocal(target::equals);
      return;
    }
    // The target itself may have ended before, and left only those that it made.
    Stream<ConsoleSessionId> made =
        keepDerived
            ? Stream.empty()
            : LinkCreators.madeBy(
                    target, sessions.find(target), parts.state().get().consoleSessions().stream())
                .stream()
                .map(ConsoleSession::id);
    endStored(
        new SessionChange.End(Optional.of(target), caller, Optional.of(keepDerived)),
        Stream.concat(Stream.of(target), made).toList());
  }

  private Rejection notFound(String id) {
    Rejection plain = Rejection.notFound("session", id);
    return sessions.all().noneMatch(LinkCreators::hasUnknownMakers)
        ? plain
        : new Rejection.ByEngine(
            Rejection.EngineKind.NOT_FOUND,
            plain.message()
                + ", but it may have made sessions whose makers an older version did not store:"
                + " if it was stolen, run \"waggle console end all\"");
  }

  @Override
  public void endAll() {
    sessions.endLocal(_ -> true);
    endStored(
        new SessionChange.End(Optional.empty(), caller),
        parts.state().get().consoleSessions().stream().map(ConsoleSession::id).toList());
  }

  private void endStored(SessionChange.End end, List<ConsoleSessionId> ids) {
    parts.leader().accept(end);
    await(() -> ids.stream().allMatch(id -> sessions.find(id).isEmpty()));
  }

  /** Waits until the change is applied locally, where the caller's next request is checked. */
  private ConsoleSession awaitApplied(ConsoleSessionId id, Predicate<ConsoleSession> done) {
    await(() -> sessions.find(id).filter(done).isPresent());
    return sessions
        .find(id)
        .filter(done)
        .orElseThrow(() -> new RejectedException(LeaderErrors.DEADLINE));
  }

  private static void await(BooleanSupplier applied) {
    long start = System.nanoTime();
    while (!applied.getAsBoolean() && System.nanoTime() - start < APPLY_TIMEOUT.toNanos()) {
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }
}

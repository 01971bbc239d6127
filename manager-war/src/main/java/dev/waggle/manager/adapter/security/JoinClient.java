package dev.waggle.manager.adapter.security;

import static dev.waggle.manager.core.state.Rejection.EngineKind.SYSTEM;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.adapter.security.JoinOutcome.Granted;
import dev.waggle.manager.adapter.security.JoinOutcome.Refused;
import dev.waggle.manager.adapter.security.JoinOutcome.Unanswered;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.EngineKind;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.HttpCalls.Identified;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.JoinRequest;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.RenewGrant;
import dev.waggle.protocol.RenewRequest;
import dev.waggle.protocol.RootAnswer;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.KeyManager;

/**
 * The client that requests this node's certificate from a manager: the first with a join token,
 * later ones with the current certificate. Each call is one blocking attempt; the caller decides
 * whether to retry. The token's secret is sent only to a manager whose certificate leads to the
 * root CA that the token names.
 */
public final class JoinClient {

  /** Every manager answers this path locally, even without a leader. */
  private static final String PING_PATH = "/_ping";

  private static final EngineJson JSON = EngineJson.log();
  private static final KeyManager[] NO_KEYS = {};
  private static final int OK = 200;
  private static final int UNAVAILABLE = 503;

  /** Includes 500, which means no leader or a timed-out write, as in Docker. */
  private static final Set<Integer> RETRYABLE = Set.of(408, 429, 500, 502, UNAVAILABLE, 504);

  private final InstantSource clock;
  private final Duration timeout;

  /**
   * @param clock decides whether certificates are valid
   * @param timeout for each of the two requests of a join
   */
  public JoinClient(InstantSource clock, Duration timeout) {
    this.clock = clock;
    this.timeout = timeout;
  }

  /**
   * One attempt to join.
   *
   * @param manager host and port
   * @param key the key that {@code request} asks a certificate for
   */
  public JoinOutcome<JoinGrant> join(String manager, JoinRequest request, NodeKey key)
      throws InterruptedException {
    if (request.token().isEmpty()) {
      return new Refused<>(JoinToken.REFUSED);
    }
    Optional<JoinToken> token = JoinToken.parse(request.token());
    if (token.isEmpty()) {
      return new Refused<>(JoinToken.INVALID);
    }
    try {
      Identified peer = unverified(manager).getIdentified(Paths.ROOT);
      HttpAnswer answer = peer.answer();
      if (answer.status() != OK) {
        return notGranted(answer);
      }
      RootCertificate root = root(answer);
      Optional<String> mismatch = token.get().mismatch(root);
      if (mismatch.isPresent()) {
        return refused(mismatch.get());
      }
      requireManager(root, peer.chain());
      Optional<String> validityError = validityError(peer.chain().getFirst());
      return validityError.isEmpty()
          ? join(manager, request, key, root)
          : new Unanswered<>(manager + ": " + validityError.get());
    } catch (GeneralSecurityException e) {
      return refused(manager + ": " + e.getMessage());
    } catch (IOException | MalformedJsonException | IllegalArgumentException e) {
      return new Unanswered<>(manager + ": " + e.getMessage());
    }
  }

  private JoinOutcome<JoinGrant> join(
      String manager, JoinRequest request, NodeKey key, RootCertificate root)
      throws IOException, InterruptedException {
    ManagerCall call =
        new ManagerCall(
            ReloadableTls.context(NO_KEYS, new SwarmTrust(() -> root, PeerRule.MANAGER, clock)),
            manager,
            timeout);
    HttpAnswer answer = call.post(Paths.JOIN, JSON.toJsonBytes(request));
    if (answer.status() != OK) {
      return notGranted(answer);
    }
    JoinGrant grant = JSON.fromJson(answer.body(), JoinGrant.class);
    Identity expected = new Identity(grant.nodeId(), grant.role(), grant.clusterId());
    JoinOutcome<JoinGrant> outcome =
        checkGrant(grant, expected, key, grant.certificate(), root.pem());
    return outcome instanceof Granted<JoinGrant> granted
        ? validityError(granted.certificate().chain().getFirst())
            .<JoinOutcome<JoinGrant>>map(why -> new Unanswered<>(manager + ": " + why))
            .orElse(outcome)
        : outcome;
  }

  /**
   * Returns an error if the certificate is not valid now. A retry may succeed after a clock fix.
   */
  private Optional<String> validityError(X509Certificate certificate) {
    Instant now = clock.instant();
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    return now.isBefore(from) || now.isAfter(until)
        ? Optional.of(
            ("its certificate is valid from %s until %s, but this machine's clock is outside"
                        + " that period:")
                    .formatted(from, until)
                + " check the clocks of both machines")
        : Optional.empty();
  }

  /**
   * Makes one attempt to renew the certificate, with this node's current role in the swarm.
   *
   * @param current presents the node's current certificate
   * @param manager host and port
   * @param key the key of the new certificate
   * @param raftAddr this node's Raft address, used if it is a manager
   */
  public JoinOutcome<RenewGrant> renew(
      ReloadableTls current, String manager, NodeKey key, String raftAddr)
      throws InterruptedException {
    try {
      ManagerCall call = new ManagerCall(current.context(PeerRule.MANAGER), manager, timeout);
      RenewRequest request = request(current.certificate(), key, raftAddr);
      HttpAnswer answer = call.post(Paths.RENEW, JSON.toJsonBytes(request));
      return answer.status() == OK
          ? checkRenewal(current.certificate(), key, JSON.fromJson(answer.body(), RenewGrant.class))
          : notGranted(answer);
    } catch (IOException | MalformedJsonException | IllegalArgumentException e) {
      return new Unanswered<>(manager + ": " + e.getMessage());
    }
  }

  public static RenewRequest request(NodeCertificate current, NodeKey key, String raftAddr) {
    return new RenewRequest(key.request(), Optional.of(raftAddr), Optional.of(current.pem()));
  }

  public static JoinOutcome<RenewGrant> checkRenewal(
      NodeCertificate current, NodeKey key, RenewGrant grant) {
    Identity mine = current.identity();
    Identity expected = new Identity(mine.nodeId(), grant.role(), mine.clusterId());
    return checkGrant(grant, expected, key, grant.certificate(), grant.root());
  }

  /**
   * Asks a manager for its epoch, which counts swarm recreations; empty if it does not answer. Both
   * sides accept expired certificates. Otherwise managers that were off for long would see their
   * peers as unreachable, and miss that the swarm was recreated without them.
   *
   * @param current presents this manager's certificate
   */
  public Optional<EpochStatus> epochStatus(ReloadableTls current, String manager)
      throws InterruptedException {
    try {
      HttpAnswer answer =
          new ManagerCall(
                  current.context(PeerRule.MANAGER, ExpiredCertificateRule.ANYBODY),
                  manager,
                  timeout)
              .get(Paths.EPOCH);
      return answer.status() == OK
          ? Optional.of(JSON.fromJson(answer.body(), EpochStatus.class))
          : Optional.empty();
    } catch (IOException | MalformedJsonException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /**
   * Returns why a manager is unreachable at an address, or empty if it is reachable. The peer must
   * present that manager's certificate.
   *
   * @param current presents this manager's certificate
   * @param address host and port
   */
  public Optional<String> whyUnreachable(ReloadableTls current, NodeId manager, String address)
      throws InterruptedException {
    PeerRule sameNode =
        peer ->
            peer.nodeId().equals(manager)
                ? Optional.empty()
                : Optional.of("a different node (" + peer.nodeId() + ") answers at that address");
    try {
      // Any response proves that both sides accepted each other's certificate.
      new ManagerCall(current.context(PeerRule.MANAGER.and(sameNode)), address, timeout)
          .get(Paths.EPOCH);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Whether a manager accepts a certificate. It answers 503 to one that is expired or not yet
   * valid.
   *
   * @param next presents the certificate
   * @param address host and port
   */
  public boolean isAccepted(ReloadableTls next, String address) throws InterruptedException {
    try {
      return new ManagerCall(next.context(PeerRule.MANAGER), address, timeout)
              .get(PING_PATH)
              .status()
          != UNAVAILABLE;
    } catch (IOException _) {
      return false;
    }
  }

  private static <G> JoinOutcome<G> checkGrant(
      G grant, Identity expected, NodeKey key, String certificatePem, String rootPem) {
    try {
      NodeCertificate certificate = NodeCertificate.of(key.pem(), certificatePem, rootPem);
      if (certificate.identity().equals(expected)) {
        return new Granted<>(grant, certificate);
      }
      return refused("the certificate is for " + certificate.identity() + ", not for " + expected);
    } catch (GeneralSecurityException e) {
      return refused("the certificate cannot be used: " + e.getMessage());
    }
  }

  private ManagerCall unverified(String manager) {
    return new ManagerCall(ReloadableTls.context(NO_KEYS, new AnyCertificate()), manager, timeout);
  }

  /** Detects a peer that only relays a swarm's root, before the token is sent. Ignores dates. */
  private static void requireManager(RootCertificate root, List<X509Certificate> chain)
      throws CertificateException {
    InstantSource atExpiry = InstantSource.fixed(root.earliestExpiry(chain));
    new SwarmTrust(() -> root, PeerRule.MANAGER, atExpiry).check(chain);
  }

  private static RootCertificate root(HttpAnswer answer) throws GeneralSecurityException {
    return RootCertificate.parse(JSON.fromJson(answer.body(), RootAnswer.class).certificate());
  }

  private static <G> JoinOutcome<G> refused(String message) {
    return new Refused<>(new Rejection.ByEngine(SYSTEM, message));
  }

  private static <G> JoinOutcome<G> notGranted(HttpAnswer answer) {
    String message = message(answer);
    if (RETRYABLE.contains(answer.status())) {
      return new Unanswered<>(message, true);
    }
    EngineKind kind =
        switch (answer.status()) {
          case 400 -> EngineKind.BAD_PARAMETER;
          case 401 -> EngineKind.UNAUTHORIZED;
          case 403 -> EngineKind.FORBIDDEN;
          case 404 -> EngineKind.NOT_FOUND;
          case 409 -> EngineKind.CONFLICT;
          default -> SYSTEM;
        };
    return new Refused<>(new Rejection.ByEngine(kind, message));
  }

  /** The form of every error of the API. */
  private record ErrorAnswer(String message) {}

  static String message(HttpAnswer answer) {
    String error = "";
    try {
      error = JSON.fromJson(answer.body(), ErrorAnswer.class).message();
    } catch (MalformedJsonException _) {
      // Reported below: a manager would have sent an error message.
    }
    return error.isBlank()
        ? "the remote address is not a swarm manager: status "
            + answer.status()
            + ", "
            + answer.body().length
            + " bytes"
        : error;
  }
}

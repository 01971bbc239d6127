package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.JoinGrant;
import dev.waggle.dispatch.JoinRequest;
import dev.waggle.dispatch.LockSetting;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Listeners;
import dev.waggle.dispatch.NodeIdentity.Place;
import dev.waggle.dispatch.NodeIdentity.Stage;
import dev.waggle.manager.adapter.node.Addresses;
import dev.waggle.manager.adapter.node.Addresses.Resolved;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.node.PendingJoin;
import dev.waggle.manager.adapter.security.JoinClient;
import dev.waggle.manager.adapter.security.JoinOutcome;
import dev.waggle.manager.adapter.security.JoinToken;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.core.cluster.SwarmMembership;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.api.SwarmJoinRequest;
import dev.waggle.model.object.Cluster;
import dev.waggle.node.NodeCredentials;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * {@code swarm join}: a certificate for the token, then on a manager the log as a learner, then a
 * seat among the voters. Repeats until it succeeds, is refused or is cancelled.
 */
final class SwarmJoin {
  private static final Logger LOG = System.getLogger(SwarmJoin.class.getName());
  private static final Duration ATTEMPT = Duration.ofSeconds(5);

  /** A manager without an answer may be busy: each attempt waits twice as long, up to this. */
  private static final Duration LONGEST_ATTEMPT = Duration.ofSeconds(40);

  private static final long PAUSE_MILLIS = 500;

  /** Longer than lost packets, an election or a busy machine explain. */
  private static final Duration SUSPICIOUS = Duration.ofSeconds(30);

  private static final String STUCK =
      "WARNING: This node has not joined the swarm yet: %s. Check the addresses, and the firewalls"
          + " of both machines. The node keeps trying until you run \"docker swarm leave\".";

  private final NodeRuntime runtime;
  private final NodeAddresses addresses;
  private final LearnerPromotion seating;
  private volatile boolean cancelled;

  /** Why a manager has put the join off. */
  private volatile Optional<String> putOff = Optional.empty();

  SwarmJoin(NodeRuntime runtime, NodeAddresses addresses, LearnerPromotion seating) {
    this.runtime = runtime;
    this.addresses = addresses;
    this.seating = seating;
  }

  /** The join that a request asks for, checked as far as this machine can. */
  PendingJoin prepare(SwarmJoinRequest request) {
    Resolved resolved = addresses.forJoin(request);
    String remote = Addresses.remote(request.remoteAddrs().orElse(List.of())).toString();
    String token = request.joinToken().orElse("");
    if (!token.isEmpty() && JoinToken.parse(token).isEmpty()) {
      throw new RejectedException(JoinToken.INVALID);
    }
    NodeKey key = NodeKey.generate();
    return new PendingJoin(
        remote,
        token,
        key.pem(),
        key.request(),
        resolved.listen().toString(),
        resolved.advertise().map(Object::toString),
        resolved.dataPath(),
        request.availability().isEmpty()
            ? Optional.empty()
            : Optional.of(NodeAvailability.parse(request.availability())));
  }

  /**
   * Carries the join out, however long the other side needs.
   *
   * @return completes when this node is a member and, as a manager, votes
   * @throws RejectedException when it is refused; the node is in no swarm then
   * @throws CancellationException when it is cancelled, or this process ends; it is gone on with at
   *     the next start
   */
  CompletableFuture<Void> goOn(PendingJoin pending) {
    cancelled = false;
    runtime.status().joining(Optional.of(pending));
    try {
      JoinOutcome.Granted<JoinGrant> granted = askGreeting(pending);
      NodeIdentity identity = identity(pending, granted.grant());
      runtime
          .home()
          .install(
              identity,
              new NodeCredentials(
                  granted.grant().certificate(), pending.key(), granted.certificate().root().pem()),
              granted.grant().lock().orElse(LockSetting.NONE));
      runtime.done(Step.IDENTITY_KEPT);
      return settle(identity);
    } catch (CancellationException e) {
      throw e;
    } catch (RuntimeException e) {
      runtime.closeParts();
      runtime.home().wipe();
      throw e;
    } finally {
      runtime.status().joining(Optional.empty());
    }
  }

  /** What follows from the certificate. */
  CompletableFuture<Void> settle(NodeIdentity identity) {
    if (LearnerPromotion.isNeeded(identity)) {
      return seating.begin();
    }
    if (runtime.identity().isEmpty()) {
      runtime.open(identity);
    }
    if (identity.stage() == Stage.ISSUED) {
      runtime.settled(identity);
    }
    return CompletableFuture.completedFuture(null);
  }

  private JoinOutcome.Granted<JoinGrant> askGreeting(PendingJoin pending) {
    InetSocketAddress cluster = Addressing.socketAddress(pending.listen());
    InetSocketAddress raft =
        Addressing.socketAddress(addresses.raft(pending.listen(), pending.listen()));
    try (ReachabilityCheck greeter = ReachabilityCheck.open(cluster, raft, new SecureRandom())) {
      return ask(pending, greeter.greeting());
    } finally {
      putOff = Optional.empty();
    }
  }

  private JoinOutcome.Granted<JoinGrant> ask(PendingJoin pending, String greeting) {
    Duration limit = ATTEMPT;
    NodeKey key = new NodeKey(pending.key(), pending.certificateRequest());
    String said = "";
    long began = System.nanoTime();
    while (true) {
      JoinClient client = new JoinClient(runtime.clock(), limit);
      JoinOutcome<JoinGrant> outcome =
          attempt(client, request(pending, greeting, limit), pending, key);
      if (outcome instanceof JoinOutcome.Granted<JoinGrant> granted) {
        return granted;
      }
      if (outcome instanceof JoinOutcome.Refused<JoinGrant> refused) {
        throw new RejectedException(refused.rejection());
      }
      if (outcome instanceof JoinOutcome.Unanswered<JoinGrant> unanswered) {
        said = sayOnce(unanswered.why(), said);
        putOff = Optional.of(said).filter(any -> unanswered.reached());
        runtime.status().stuck(STUCK.formatted(said), began + SUSPICIOUS.toNanos());
      }
      pause();
      limit = limit.compareTo(LONGEST_ATTEMPT) < 0 ? limit.multipliedBy(2) : limit;
    }
  }

  private static JoinOutcome<JoinGrant> attempt(
      JoinClient client, JoinRequest request, PendingJoin pending, NodeKey key) {
    try {
      return client.join(pending.remote(), request, key);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the node stopped during the join");
    }
  }

  private JoinRequest request(PendingJoin pending, String greeting, Duration limit) {
    return new JoinRequest(
        pending.token(),
        pending.certificateRequest(),
        pending.availability(),
        Optional.of(pending.advertise().orElse(":" + Addressing.port(pending.listen()))),
        Optional.of(
            pending
                .advertise()
                .map(advertise -> addresses.raft(pending.listen(), advertise))
                .orElse(":" + Addressing.port(addresses.raft(pending.listen(), pending.listen())))),
        pending.dataPath(),
        Optional.of(greeting),
        OptionalLong.of(Cluster.FORMAT),
        OptionalLong.of(limit.toMillis()));
  }

  private NodeIdentity identity(PendingJoin pending, JoinGrant grant) {
    Listeners doors =
        addresses.doors(
            pending.listen(), grant.addr(), pending.dataPath(), pending.advertise().orElse(""));
    return new NodeIdentity(
        NodeIdentity.FORMAT,
        grant.nodeId(),
        grant.clusterId(),
        grant.role(),
        Stage.ISSUED,
        grant.epoch(),
        grant.managers(),
        grant.seat(),
        doors,
        Place.NONE);
  }

  private static String sayOnce(String why, String before) {
    if (!why.equals(before)) {
      LOG.log(Level.INFO, "this node has not joined the swarm yet, retrying: " + why);
    }
    return why;
  }

  private void pause() {
    if (cancelled) {
      throw new CancellationException("the join was cancelled");
    }
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the node stopped during the join");
    }
  }

  /** For a client that waits no longer: Docker's words, and the manager's if there are any. */
  Rejection timeout() {
    Rejection plain = SwarmMembership.JOIN_TIMEOUT;
    return putOff
        .map(why -> Rejection.unavailable(plain.message() + " The last answer was: " + why))
        .orElse(plain);
  }

  /** Ends a join that is under way at its next pause. */
  void cancel() {
    cancelled = true;
  }
}

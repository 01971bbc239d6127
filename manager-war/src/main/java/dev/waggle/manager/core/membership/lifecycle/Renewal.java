package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.cluster.RoleChange;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Learner;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Recovering;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Switching;
import dev.waggle.manager.core.membership.lifecycle.LocalStatus.Notice;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Close;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SaveRenewed;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SaveRole;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentFence;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentRole;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Issued;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReadCertificate;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.RoleHint;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Renews this node's certificate, and applies the role that comes with it. It renews by age
 * (monotonic clock, checked against the wall clock), and at once on a {@link RenewalTriggers
 * trigger} or in a root rotation. Only the leader's answer decides the role.
 */
final class Renewal implements Flows.Watch {
  private static final Duration PERIOD = Duration.ofMillis(250);
  private static final Duration MANAGER_PERIOD = Duration.ofSeconds(1);
  private static final Duration IDLE_PERIOD = Duration.ofSeconds(5);

  /** Poll faster for this long after a change, since the agent's role file lags the log. */
  private static final Duration AFTER_CHANGE = Duration.ofSeconds(30);

  private static final Duration FENCE_PERIOD = Duration.ofSeconds(2);

  /** Failed rounds (30 s) before an error is shown. Some are normal after a long downtime. */
  private static final int ROUNDS_BEFORE_ERROR = 10;

  private static final String EXPIRED =
      "This node's certificate has expired, and no manager has renewed it yet. The node"
          + " keeps trying. Start the managers if they are down. If they are running, leave"
          + " the swarm and join it again.";

  private final LocalNode node;
  private final RenewalTriggers triggers = new RenewalTriggers();
  private final RenewalTiming timing = new RenewalTiming();
  private Optional<Validity> current = Optional.empty();
  private Optional<NodeIdentity> lastIdentity = Optional.empty();
  private long fenceDueNanos;
  private long idleFromNanos;
  private double jitter;
  private int failedRounds;
  private long checkedPeriods;
  private Optional<String> handledTrigger = Optional.empty();
  private Optional<String> handledRotation = Optional.empty();

  Renewal(LocalNode node) {
    this.node = node;
    this.jitter = node.facts().random();
  }

  /** Workers poll fast, since users wait for promotions. Demotions take effect without a poll. */
  @Override
  public Duration period() {
    boolean isManager = node.status().identity().flatMap(NodeIdentity::raftMember).isPresent();
    if (!isManager || !timing.isFarOff(now())) {
      return PERIOD;
    }
    return node.isPast(idleFromNanos) && node.facts().hasLeader() ? IDLE_PERIOD : MANAGER_PERIOD;
  }

  /** A node or the cluster object has changed. Returns whether this watch must be woken for it. */
  boolean onStateChanged() {
    boolean wasIdle = node.isPast(idleFromNanos);
    idleFromNanos = node.deadlineIn(AFTER_CHANGE);
    return wasIdle;
  }

  /** Not during --force-new-cluster: the node would get its role from the former epoch. */
  private boolean mayRenew() {
    return !node.facts().isLocked()
        && node.facts()
            .identity()
            .filter(self -> self.stage() != Stage.LEAVING && self.stage() != Stage.FORCING)
            .filter(self -> !SwarmFounding.isUnfinished(self))
            .isPresent();
  }

  @Override
  public Flow poll() {
    if (!mayRenew()) {
      timing.cancel();
      current = Optional.empty();
      return flow();
    }
    NodeIdentity self = node.self();
    boolean changed = current.isEmpty() || !lastIdentity.equals(Optional.of(self));
    Flow read = changed ? flow().ask(new ReadCertificate(), this::onCertificate) : flow();
    if (changed || (self.raftMember().isEmpty() && node.isPast(fenceDueNanos))) {
      read = read.ask(new AgentFence(), fence -> onAgentFence(fence, self));
    }
    return read.ask(new AgentRole(), this::decide);
  }

  private Flow onCertificate(Validity certificate) {
    if (!current.equals(Optional.of(certificate))) {
      current = Optional.of(certificate);
      timing.onCertificate(now(), certificate.untilRenewal(node.facts().wallClock(), jitter));
    }
    return flow();
  }

  private Flow onAgentFence(Optional<Fence> fence, NodeIdentity self) {
    triggers.onAgentFence(fence, self);
    lastIdentity = Optional.of(self);
    fenceDueNanos = node.deadlineIn(FENCE_PERIOD);
    return flow();
  }

  private Flow decide(Optional<RoleHint> roleHint) {
    Validity certificate = current.orElseThrow();
    overdue(certificate).ifPresent(why -> timing.onOverdue(now(), why));
    Optional<String> trigger = triggers.of(node, roleHint);
    if (trigger.isEmpty()) {
      handledTrigger = trigger;
    } else if (!trigger.equals(handledTrigger)) {
      timing.markUrgent(now());
    }
    roleHint.ifPresent(hint -> followRotation(hint, certificate));
    if (!timing.isDue(now())) {
      return checkRole(certificate);
    }
    RenewalRound round =
        new RenewalRound(node, certificate, triggers, timing, RenewalRound.Purpose.RENEWAL);
    return round
        .request()
        .branch(
            () ->
                round
                    .result()
                    .map(next -> install(next, trigger))
                    .orElseGet(() -> reportExpiry(round)),
            this::retryLater);
  }

  /** Lets a stuck learner check its role. Without log or agent it would miss its demotion. */
  private Flow checkRole(Validity certificate) {
    boolean waits = node.state() instanceof Learner || node.state() instanceof Recovering;
    long before = checkedPeriods;
    checkedPeriods = waits ? node.status().overduePeriods(node.facts()) : 0;
    if (checkedPeriods <= before) {
      return flow();
    }
    // Use a separate timing, so that a failure does not schedule a renewal.
    RenewalRound round =
        new RenewalRound(
            node, certificate, triggers, new RenewalTiming(), RenewalRound.Purpose.ROLE_CHECK);
    return round
        .request()
        .then(() -> round.result().map(next -> install(next, handledTrigger)).orElse(flow()));
  }

  private Optional<RenewalTiming.Overdue> overdue(Validity certificate) {
    Instant now = node.facts().wallClock();
    if (now.isBefore(certificate.from())) {
      return Optional.of(RenewalTiming.Overdue.NOT_YET_VALID);
    }
    if (now.isAfter(certificate.until())) {
      return Optional.of(RenewalTiming.Overdue.EXPIRED);
    }
    return certificate.untilRenewal(now, jitter).isZero()
        ? Optional.of(RenewalTiming.Overdue.OLD)
        : Optional.empty();
  }

  /**
   * In a root CA rotation, renews once for each request of the leader, unless already up to date.
   */
  private void followRotation(RoleHint hint, Validity certificate) {
    Optional<String> wanted = hint.trust().filter(trust -> RenewalRound.mayTrust(node, trust));
    if (wanted.isPresent() && !handledRotation.equals(Optional.of(hint.stamp()))) {
      if (!wanted.get().equals(certificate.trust())) {
        timing.renewNow(now());
      }
      handledRotation = Optional.of(hint.stamp());
    }
  }

  /** Reports an expired certificate, but only on a worker: a manager shows "no leader" instead. */
  private Flow reportExpiry(RenewalRound round) {
    return round.hasExpired()
            && node.self().raftMember().isEmpty()
            && ++failedRounds >= ROUNDS_BEFORE_ERROR
        ? flow().show(Notice.EXPIRED, Optional.of(EXPIRED))
        : flow();
  }

  private Flow retryLater(RuntimeException failure) {
    timing.onFailure(now());
    return flow().log(Level.WARNING, "cannot renew the certificate yet", failure);
  }

  /** Stores the new certificate and switches roles if needed. Tasks keep running. */
  private Flow install(Issued next, Optional<String> trigger) {
    RoleChange change = RoleChange.of(node.self(), next.grant());
    return switch (change) {
      case RoleChange.SameRole same when mayRenew() ->
          flow()
              .run(new SaveRenewed(same.next(), next.credentials()))
              .branch(() -> onInstalled(next, trigger), this::retryLater);
      case RoleChange.NewRole switched when mayRenew() -> {
        NodeIdentity target = switched.next();
        yield flow()
            .log(Level.INFO, "this node is a " + target.role().apiName() + " now")
            .enter(new Switching(target))
            .run(new Close(target.raftMember().isPresent()))
            .mark(Step.CLOSED)
            .run(
                new SaveRole(
                    target, next.credentials(), next.grant().lock().orElse(LockSetting.NONE)))
            .branch(() -> onInstalled(next, trigger), failure -> retryLater(failure).fail(failure))
            .mark(Step.IDENTITY_KEPT)
            .then(() -> NodeStart.startCertified(node));
      }
      // The node has begun to leave meanwhile.
      case RoleChange.SameRole _, RoleChange.NewRole _, RoleChange.Foreign _ -> flow();
    };
  }

  private Flow onInstalled(Issued next, Optional<String> trigger) {
    handledTrigger = trigger;
    jitter = node.facts().random();
    current = Optional.of(next.validity());
    timing.onCertificate(now(), next.validity().ageAtRenewal(jitter));
    failedRounds = 0;
    return flow().show(Notice.EXPIRED, Optional.empty());
  }

  private long now() {
    return node.facts().nanos();
  }
}

package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Stage;
import dev.waggle.dispatch.RenewGrant;
import dev.waggle.manager.adapter.security.JoinOutcome;
import dev.waggle.manager.adapter.security.NodeCertificate;
import dev.waggle.manager.adapter.security.NodeKey;
import dev.waggle.manager.core.cluster.RoleChange;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.NodeCredentials;
import dev.waggle.node.RestoredManager;
import dev.waggle.node.Threads;
import dev.waggle.node.ToldRole;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The renewal of this node's certificate. It renews between half and four fifths of the lifetime,
 * measured on the monotonic clock and checked against the wall clock. It renews at once after a
 * role change, in a new epoch and in a root rotation. The leader decides the role; a change that
 * this node sees only triggers the request. The current certificate stays until the next one is
 * usable.
 */
final class Renewal implements AutoCloseable {
  private static final Logger LOG = System.getLogger(Renewal.class.getName());
  private static final long LOOK_MILLIS = 250;
  private static final long IDLE_MANAGER_MILLIS = 1_000;
  private static final Duration END = Duration.ofSeconds(3);

  /** Rounds in vain, half a minute: a swarm that starts after a long time needs some. */
  private static final int COMPLAINS = 10;

  private static final String ENDED =
      "This node's certificate has expired, and no manager has renewed it yet. The node"
          + " keeps trying. Start the managers if they are down. If they are running, leave"
          + " the swarm and join it again.";

  /** Whom to ask. Blocks for some seconds at most. */
  interface Issuer {
    JoinOutcome<RenewGrant> ask(ManagerAddress manager, NodeIdentity self, NodeKey key)
        throws InterruptedException;

    /** Whether that manager takes the certificate. */
    default boolean isTaken(NodeCertificate next, ManagerAddress by) throws InterruptedException {
      return true;
    }

    /** What a leader does about the certificates of all nodes; returns at once but now and then. */
    default void pollOthers() {}
  }

  /** What is done with a certificate; on the lifecycle's thread, and done when it returns. */
  interface Taker {
    void take(RenewGrant grant, NodeCredentials credentials) throws InterruptedException;
  }

  private final NodeRuntime runtime;
  private final Issuer issuer;
  private final Taker taker;
  private final RandomGenerator random;
  private final LongSupplier nanoTime;
  private final AgentDirectory agent;
  private final RenewalSigns signs;
  private final RenewalTiming timing = new RenewalTiming();
  private final Thread thread = Threads.daemon("waggle-renewal", this::run);
  private Optional<NodeCertificate> present = Optional.empty();
  private Optional<NodeIdentity> lastSelf = Optional.empty();
  private double chance;
  private int vain;
  private boolean manages;
  private Optional<String> settledSign = Optional.empty();
  private Optional<String> heardOfRotation = Optional.empty();
  private volatile boolean closed;

  Renewal(NodeRuntime runtime, Issuer issuer, Taker taker, RandomGenerator random) {
    this(runtime, issuer, taker, random, System::nanoTime);
  }

  /**
   * @param nanoTime a monotonic clock
   */
  Renewal(
      NodeRuntime runtime,
      Issuer issuer,
      Taker taker,
      RandomGenerator random,
      LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.runtime = runtime;
    this.issuer = issuer;
    this.taker = taker;
    this.random = random;
    this.agent = new AgentDirectory(runtime.home().directory());
    this.signs = new RenewalSigns(runtime, agent);
    this.chance = random.nextDouble();
  }

  void start() {
    thread.start();
  }

  private void run() {
    try {
      while (!closed) {
        try {
          look();
        } catch (RuntimeException | Error e) {
          String why = e instanceof Error ? e.toString() : String.valueOf(e.getMessage());
          LOG.log(Level.WARNING, "cannot renew the certificate yet: " + why);
          timing.failed(nanoTime.getAsLong());
        }
        Thread.sleep(pauseMillis());
      }
    } catch (InterruptedException e) {
      LOG.log(Level.DEBUG, "certificate renewal stopped");
    }
  }

  /** Somebody waits for a worker's promotion. A demotion takes effect at the leader first. */
  long pauseMillis() {
    return manages && timing.isFarOff(nanoTime.getAsLong()) ? IDLE_MANAGER_MILLIS : LOOK_MILLIS;
  }

  /** One that makes the swarm anew would be told what the swarm of before meant it to be. */
  private static boolean mayAsk(NodeIdentity identity) {
    return identity.stage().isMember() && identity.stage() != Stage.FORCING;
  }

  /** Renews what is due; for the thread of this, and tests in its place. */
  void look() throws InterruptedException {
    Optional<NodeIdentity> self = runtime.home().identity().filter(Renewal::mayAsk);
    manages = self.flatMap(NodeIdentity::seat).isPresent();
    if (self.isEmpty() || runtime.home().isLocked()) {
      timing.none();
      present = Optional.empty();
      return;
    }
    // The node may have left its swarm and entered another since the last look.
    if (!timing.isKnown() || !self.equals(lastSelf)) {
      runtime
          .home()
          .credentials()
          .map(NodeCertificate::of)
          .filter(held -> !isTimed(held))
          .ifPresent(held -> holds(held, untilRenewal(held)));
      lastSelf = self;
    }
    present.flatMap(this::overdue).ifPresent(why -> timing.overdue(nanoTime.getAsLong(), why));
    Optional<String> sign = signs.look(self.get(), nanoTime.getAsLong());
    if (sign.isEmpty()) {
      settledSign = sign;
    }
    if (sign.isPresent() && !sign.equals(settledSign)) {
      timing.urgent(nanoTime.getAsLong());
    }
    followRotation(self.get());
    if (timing.isDue(nanoTime.getAsLong())) {
      renew(self.get(), sign);
    }
    issuer.pollOthers();
  }

  /** Each time that the agent is told to fetch other credentials than this node has, it asks. */
  private void followRotation(NodeIdentity self) {
    Optional<String> wanted = signs.told().flatMap(ToldRole.Read::trust);
    Optional<String> stamp = signs.told().map(ToldRole.Read::stamp);
    if (wanted.isPresent() && !stamp.equals(heardOfRotation) && mayFollow(self, wanted.get())) {
      if (!wanted.equals(runtime.home().credentials().map(NodeCredentials::trust))) {
        timing.atOnce(nanoTime.getAsLong());
      }
      heardOfRotation = stamp;
    }
  }

  /** A manager stays behind its log: a swarm made anew from that must have the root in use. */
  private boolean mayFollow(NodeIdentity self, String trust) {
    return self.seat().isEmpty()
        || runtime
            .current()
            .known()
            .flatMap(ClusterState::cluster)
            .filter(cluster -> cluster.bookkeeping().trust().equals(trust))
            .isPresent();
  }

  /** Never with a certificate that is not valid: its log cannot go on without the next one. */
  private boolean isAheadOfLog(NodeIdentity self, NodeCredentials next) {
    return !mayFollow(self, next.trust())
        && runtime
            .home()
            .credentials()
            .filter(held -> !held.trust().equals(next.trust()))
            .filter(held -> NodeCertificate.of(held).isValidAt(runtime.clock().instant()))
            .isPresent();
  }

  private boolean isTimed(NodeCertificate held) {
    return present.map(NodeCertificate::validUntil).equals(Optional.of(held.validUntil()));
  }

  private void holds(NodeCertificate held, Duration untilRenewal) {
    present = Optional.of(held);
    timing.certified(nanoTime.getAsLong(), untilRenewal);
  }

  /** By the wall clock. */
  private Duration untilRenewal(NodeCertificate held) {
    return held.untilRenewal(runtime.clock().instant(), chance);
  }

  private Optional<RenewalTiming.Overdue> overdue(NodeCertificate held) {
    Instant now = runtime.clock().instant();
    if (now.isBefore(held.validFrom())) {
      return Optional.of(RenewalTiming.Overdue.FROM_THE_FUTURE);
    }
    if (now.isAfter(held.validUntil())) {
      return Optional.of(RenewalTiming.Overdue.ENDED);
    }
    return untilRenewal(held).isZero() ? Optional.of(RenewalTiming.Overdue.OLD) : Optional.empty();
  }

  private boolean hasEnded() {
    return present.flatMap(this::overdue).equals(Optional.of(RenewalTiming.Overdue.ENDED));
  }

  private void renew(NodeIdentity self, Optional<String> sign) throws InterruptedException {
    // With the key that the earlier epoch lists, a worker that followed by mistake can go back.
    NodeKey key =
        signs.followsLaterEpoch(self) ? NodeKey.of(runtime.certificate()) : NodeKey.generate();
    for (ManagerAddress manager : inTurn(self)) {
      JoinOutcome<RenewGrant> outcome = issuer.ask(manager, self, key);
      if (outcome instanceof JoinOutcome.Granted<RenewGrant> granted) {
        RenewGrant grant = granted.grant();
        if (isOfAnotherSwarm(self, grant)) {
          LOG.log(
              Level.DEBUG,
              "ignoring the certificate from {0}: that manager is in another swarm",
              manager.addr());
          continue;
        }
        if (RoleChange.of(self, grant) instanceof RoleChange.Foreign foreign) {
          LOG.log(
              Level.WARNING,
              "ignoring the certificate from {0}: {1}",
              manager.addr(),
              foreign.why());
          continue;
        }
        NodeCredentials next = new NodeCredentials(grant.certificate(), key.pem(), grant.root());
        if (RoleChange.of(self, grant) instanceof RoleChange.Keeps && isAheadOfLog(self, next)) {
          LOG.log(
              Level.INFO,
              "this manager keeps its current certificate until its Raft log has the new root CA");
          timing.failed(nanoTime.getAsLong());
          return;
        }
        Optional<String> useless = whyUseless(self, manager, granted.certificate());
        if (useless.isPresent()) {
          LOG.log(Level.WARNING, "this node keeps its current certificate: " + useless.get());
          timing.notTaken(nanoTime.getAsLong());
          return;
        }
        taker.take(grant, next);
        settledSign = sign;
        chance = random.nextDouble();
        holds(granted.certificate(), granted.certificate().untilRenewal(chance));
        if (vain >= COMPLAINS) {
          runtime.status().forgetError();
        }
        vain = 0;
        return;
      }
      LOG.log(Level.DEBUG, "no certificate from {0}: {1}", manager, outcome);
    }
    timing.failed(nanoTime.getAsLong());
    // A manager says why it has no leader.
    if (hasEnded() && self.seat().isEmpty() && ++vain >= COMPLAINS) {
      runtime.status().failedAgain(new IllegalStateException(ENDED));
    }
  }

  /**
   * Why the next certificate must not replace the present one yet; empty if it may. A manager whose
   * clock is fast gives one that only it takes, and with which this node would be cut off.
   */
  private Optional<String> whyUseless(NodeIdentity self, ManagerAddress from, NodeCertificate next)
      throws InterruptedException {
    if (next.validFrom().isAfter(runtime.clock().instant())) {
      return Optional.of(
          "the new one is not valid until "
              + next.validFrom()
              + " by this machine's clock; check the clocks of this machine and of the leader");
    }
    List<ManagerAddress> others =
        Stream.concat(Stream.of(from), self.otherManagers().stream())
            .filter(manager -> !manager.nodeId().equals(self.nodeId()))
            .distinct()
            .toList();
    for (ManagerAddress other : others) {
      if (issuer.isTaken(next, other)) {
        return Optional.empty();
      }
    }
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "no other manager accepts the new one, which is valid from "
                + next.validFrom()
                + "; if this lasts, compare the clocks of the managers");
  }

  /**
   * What another epoch says counts only for a node without a leader in its own. An agent whose
   * certificate has ended cannot find out whether there is one.
   */
  private boolean isOfAnotherSwarm(NodeIdentity self, RenewGrant grant) {
    if (grant.epoch().equals(self.epoch())) {
      return signs.followsLaterEpoch(self);
    }
    boolean led =
        self.seat().isPresent()
            ? runtime.current().leaderNode().isPresent()
            : agent.fence().filter(held -> held.epoch() < grant.epoch().count()).isPresent()
                && !(hasEnded() && timing.isLeftToOthers(nanoTime.getAsLong()));
    return led || self.notOurs().contains(grant.epoch());
  }

  /**
   * The other managers, then this node itself: it may be the leader. Others may reach it where it
   * does not reach itself. A worker's identity names the managers of its last renewal, which may
   * all be gone: its agent knows those of today. So does the agent of a manager of an earlier
   * epoch.
   */
  private List<ManagerAddress> inTurn(NodeIdentity self) {
    Optional<ManagerAddress> restored =
        RestoredManager.read(runtime.home().directory(), self.nodeId(), agent.fence())
            .map(RestoredManager::manager);
    Stream<ManagerAddress> today =
        Stream.concat(restored.stream(), agent.managers().stream())
            .filter(manager -> self.seat().isEmpty() && !manager.nodeId().equals(self.nodeId()));
    Stream<ManagerAddress> others = Stream.concat(today, self.otherManagers().stream()).distinct();
    Stream<ManagerAddress> own =
        self.seat().stream()
            .map(seat -> new ManagerAddress(self.nodeId(), self.listeners().fromHere()));
    return Stream.concat(others, own).toList();
  }

  @Override
  public void close() {
    closed = true;
    Threads.end(END, thread);
  }
}

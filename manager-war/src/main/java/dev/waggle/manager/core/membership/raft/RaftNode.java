package dev.waggle.manager.core.membership.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One member of a group, as its users see it: proposals, reads, changes of the voters and its
 * status. {@link Mandate} decides who leads, and the {@link Replicator} replicates. No thread, no
 * clock, no network: the caller delivers all events on one thread, with a time in milliseconds that
 * never goes back, and calls {@link #flush} after each batch of events ({@link RaftRules} R5, R6).
 */
public final class RaftNode {
  /** A learner that lacks more committed entries would hold up the group as a voter. */
  private static final int MOST_BEHIND = 1000;

  private final String me;
  private final Replica replica;
  private final RaftLog log;
  private final Replicator replicator;
  private final Mandate mandate;
  private final PendingProposals proposals = new PendingProposals();
  private Leadership announced = new Leadership.NoLeader();

  public RaftNode(Replica replica, Replicator replicator, Outbox outbox) {
    this.me = replica.member().raftId();
    this.replica = replica;
    this.log = replica.log();
    this.replicator = replicator;
    this.mandate = new Mandate(replica, replicator, outbox);
  }

  /** Loads the machine from snapshot and log; before any other event. */
  public void start(long now) {
    replica.load();
    replicator.load();
    mandate.start(now);
  }

  /** Makes this member the only voter (R11). Must be called before the first view. */
  public void forceAlone() {
    replica.history().force(log.lastAppended(), List.of(me));
  }

  /**
   * The members in the view changed.
   *
   * @param reachable raft ids of all others in it
   * @param duplicate whether a raft id is in it twice: then nobody leads (R15)
   */
  public void view(long now, Set<String> reachable, boolean duplicate) {
    mandate.view(now, reachable, duplicate);
    settle(now);
  }

  public void receive(long now, String from, RaftMessage message) {
    mandate.receive(now, from, message);
    settle(now);
  }

  /** Returns until when no tick is needed, unless an event arrives. May be in the past. */
  public long restsUntil() {
    return mandate.restsUntil();
  }

  /** Checks timeouts. Call it at least every 50 ms, except before {@link #restsUntil}. */
  public void tick(long now) {
    proposals.tick(now, this::answersIn);
    mandate.tick(now);
    settle(now);
  }

  /** Queues a proposal for the next flush. It is answered once it is applied here. */
  public void propose(long now, long term, byte[] payload, Callback<CommittedEntry> done) {
    if (answersIn(term)) {
      draft(now, new LogEntry(term, payload), done);
    } else {
      done.failed(mandate.notLeading());
    }
  }

  private void draft(long now, LogEntry entry, Callback<CommittedEntry> done) {
    proposals.draft(entry, now + replica.member().tuning().proposalTimeout().toMillis(), done);
  }

  public void read(Callback<Long> done) {
    read(term(), done);
  }

  /** Like a read, but fails in a later term, where the caller's state may be outdated. */
  public void read(long term, Callback<Long> done) {
    if (answersIn(term)) {
      mandate.read(done);
    } else {
      done.failed(mandate.notLeading());
    }
  }

  /** Adds a caught-up member of the view, or removes one (R10); done when applied here. */
  public void changeVoter(long now, String raftId, boolean add, Callback<CommittedEntry> done) {
    if (!leads()) {
      done.failed(mandate.notLeading());
      return;
    }
    if (voters().contains(raftId) == add && replica.seated().contains(raftId) == add) {
      done.done(new CommittedEntry(replica.applied(), term()));
      return;
    }
    Optional<String> refusal =
        replica
            .rules()
            .refusesChange(mandate.answers(), replica.votersIndex(), log.commitIndex())
            .or(() -> add ? refusesNewVoter(raftId) : refusesRemoval());
    if (refusal.isPresent()) {
      done.failed(new MembershipRefusedException(refusal.get()));
      return;
    }
    List<String> next = new ArrayList<>(voters());
    if (add) {
      next.add(raftId);
    } else {
      next.remove(raftId);
    }
    draft(now, VoterHistory.entry(term(), next), done);
    flush(now); // the next request must see this change in the log
  }

  private Optional<String> refusesRemoval() {
    return voters().size() > 1
        ? Optional.empty()
        : Optional.of(
            "the last manager cannot be removed: use \"docker swarm leave --force\" instead");
  }

  private Optional<String> refusesNewVoter(String raftId) {
    if (!mandate.elections().others().contains(raftId)) {
      return Optional.of(raftId + " is not connected: start it and try again");
    }
    long held = replicator.held(raftId);
    return held >= mandate.firstOfTerm() && held >= log.commitIndex() - MOST_BEHIND
        ? Optional.empty()
        : Optional.of(
            "%s has not caught up (%d of %d entries): try again"
                .formatted(raftId, held, log.lastAppended()));
  }

  /** Gives up leadership so that another member may take it. */
  public void resign(long now) {
    mandate.resign(now);
    announce();
  }

  /** Ends a batch of events: appends all its proposals with a single fsync. */
  public void flush(long now) {
    proposals.failDrafts(
        term -> !replica.rules().appends(term, term(), leads()), mandate::notLeading);
    if (proposals.hasDrafts()) {
      mandate.append(now, proposals.take(log.lastAppended() + 1));
      settle(now);
    }
    mandate.confirmReads(now);
  }

  /** Stops leading, and fails all waiting requests. */
  public void close() {
    mandate.stopLeading();
    proposals.failDrafts(term -> true, mandate::notLeading);
    proposals.close();
    announce();
  }

  /** Makes a snapshot now if there is anything new; {@code written} runs when it is on disk. */
  public void snapshot(Runnable written) {
    replica.snapshot(written);
  }

  /** After each event, announces leadership changes and answers the applied proposals. */
  private void settle(long now) {
    announce(); // before the answers: a caller that waited may propose at once
    proposals.applied(replica.applied(), log);
    if (mandate.answers() && !replica.seated().contains(me)) {
      resign(now); // removed, and the removal is committed
    }
  }

  private void announce() {
    Leadership is = leadership();
    if (!is.equals(announced)) {
      announced = is;
      replica.machine().leadership(is);
    }
  }

  private Leadership leadership() {
    if (leads()) {
      return mandate.answers() ? new Leadership.Leading(term()) : new Leadership.NoLeader();
    }
    return leader().isPresent() ? new Leadership.Following(leader()) : new Leadership.NoLeader();
  }

  boolean leads() {
    return mandate.leads();
  }

  long term() {
    return log.currentTerm();
  }

  Optional<String> leader() {
    return mandate.elections().leader();
  }

  List<String> voters() {
    return replica.voters();
  }

  private boolean answersIn(long term) {
    return mandate.answers() && term == term();
  }

  public RaftStatus status(Duration longestStall, Optional<String> failure) {
    return new RaftStatus(
        term(),
        role(),
        leader(),
        log.commitIndex(),
        replica.applied(),
        log.lastAppended(),
        log.termAt(log.lastAppended()),
        voters(),
        replica.seated(),
        mandate.elections().present(),
        held(),
        mandate.elections().lost(),
        Duration.ofMillis(mandate.timeout().limit()),
        longestStall,
        mandate.informed().at(),
        failure);
  }

  private Map<String, Long> held() {
    return leads()
        ? mandate.elections().others().stream()
            .collect(Collectors.toMap(id -> id, replicator::held))
        : Map.of();
  }

  private RaftStatus.Role role() {
    if (leads()) {
      return RaftStatus.Role.LEADER;
    }
    if (!voters().contains(me)) {
      return RaftStatus.Role.LEARNER;
    }
    return mandate.elections().stands() ? RaftStatus.Role.CANDIDATE : RaftStatus.Role.FOLLOWER;
  }
}

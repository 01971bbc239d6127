package dev.waggle.manager.core.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One member of a group, as its users see it: proposals, reads, changes of the voters and its
 * status. {@link RaftRole} decides who leads, and the {@link Replicator} replicates. No thread, no
 * clock, no network: the caller delivers all events on one thread, with a time in milliseconds that
 * never goes back, and calls {@link #flush} after each batch of events ({@link RaftRules} R5, R6).
 */
public final class RaftNode {
  /** A member that lacks more committed entries may not become a voter: it would delay commits. */
  private static final int MAX_BEHIND = 1000;

  private final String me;
  private final Replica replica;
  private final RaftLog log;
  private final Replicator replicator;
  private final RaftRole raftRole;
  private final PendingProposals proposals = new PendingProposals();
  private Leadership announced = new Leadership.NoLeader();

  public RaftNode(Replica replica, Replicator replicator, Outbox outbox) {
    this.me = replica.member().raftId();
    this.replica = replica;
    this.log = replica.log();
    this.replicator = replicator;
    this.raftRole = new RaftRole(replica, replicator, outbox);
  }

  /** Loads the machine from snapshot and log; before any other event. */
  public void start(long now) {
    replica.load();
    replicator.load();
    raftRole.start(now);
  }

  /** Makes this member the only voter (R11). Must be called before the first view. */
  public void forceSoleVoter() {
    replica.history().force(log.lastAppended(), List.of(me));
  }

  /**
   * The members in the view changed.
   *
   * @param reachable raft ids of all others in it
   * @param duplicate whether a raft id is in it twice: then nobody leads (R15)
   */
  public void onView(long now, Set<String> reachable, boolean duplicate) {
    raftRole.onView(now, reachable, duplicate);
    afterEvent(now);
  }

  public void receive(long now, String from, RaftMessage message) {
    raftRole.receive(now, from, message);
    afterEvent(now);
  }

  /** Returns until when no tick is needed, unless an event arrives. May be in the past. */
  public long idleUntil() {
    return raftRole.idleUntil();
  }

  /** Checks timeouts. Call it at least every 50 ms, except before {@link #idleUntil}. */
  public void tick(long now) {
    proposals.tick(now, this::isServingIn);
    raftRole.tick(now);
    afterEvent(now);
  }

  /** Queues a proposal for the next flush. It is answered once it is applied here. */
  public void propose(long now, long term, byte[] payload, Callback<CommittedEntry> done) {
    if (isServingIn(term)) {
      addDraft(now, new LogEntry(term, payload), done);
    } else {
      done.failed(raftRole.notLeading());
    }
  }

  private void addDraft(long now, LogEntry entry, Callback<CommittedEntry> done) {
    proposals.addDraft(entry, now + replica.member().tuning().proposalTimeout().toMillis(), done);
  }

  public void read(Callback<Long> done) {
    read(term(), done);
  }

  /** Like a read, but fails in a later term, where the caller's state may be outdated. */
  public void read(long term, Callback<Long> done) {
    if (isServingIn(term)) {
      raftRole.read(done);
    } else {
      done.failed(raftRole.notLeading());
    }
  }

  /** Adds a caught-up member of the view, or removes one (R10); done when applied here. */
  public void changeVoter(long now, String raftId, boolean add, Callback<CommittedEntry> done) {
    if (!leads()) {
      done.failed(raftRole.notLeading());
      return;
    }
    if (voters().contains(raftId) == add && replica.committedVoters().contains(raftId) == add) {
      done.done(new CommittedEntry(replica.applied(), term()));
      return;
    }
    Optional<String> refusal =
        replica
            .rules()
            .refusesChange(raftRole.isServing(), replica.votersIndex(), log.commitIndex())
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
    addDraft(now, VoterHistory.entry(term(), next), done);
    flush(now); // the next request must see this change in the log
  }

  private Optional<String> refusesRemoval() {
    return voters().size() > 1
        ? Optional.empty()
        : Optional.of(
            "the last manager cannot be removed: use \"docker swarm leave --force\" instead");
  }

  private Optional<String> refusesNewVoter(String raftId) {
    if (!raftRole.elections().others().contains(raftId)) {
      return Optional.of(raftId + " is not connected: start it and try again");
    }
    long match = replicator.matchIndex(raftId);
    return match >= raftRole.firstOfTerm() && match >= log.commitIndex() - MAX_BEHIND
        ? Optional.empty()
        : Optional.of(
            "%s has not caught up (%d of %d entries): try again"
                .formatted(raftId, match, log.lastAppended()));
  }

  /** Gives up leadership so that another member may take it. */
  public void resign(long now) {
    raftRole.resign(now);
    announce();
  }

  /** Ends a batch of events: appends all its proposals with a single fsync. */
  public void flush(long now) {
    proposals.failDrafts(
        term -> !replica.rules().mayAppend(term, term(), leads()), raftRole::notLeading);
    if (proposals.hasDrafts()) {
      raftRole.append(now, proposals.drainDrafts(log.lastAppended() + 1));
      afterEvent(now);
    }
    raftRole.confirmReads(now);
  }

  /** Stops leading, and fails all waiting requests. */
  public void close() {
    raftRole.stopLeading();
    proposals.failDrafts(_ -> true, raftRole::notLeading);
    proposals.close();
    announce();
  }

  /** Makes a snapshot now if there is anything new; {@code onWritten} runs when it is on disk. */
  public void snapshot(Runnable onWritten) {
    replica.snapshot(onWritten);
  }

  /** After each event, announces leadership changes and answers the applied proposals. */
  private void afterEvent(long now) {
    announce(); // before the answers: a caller that waited may propose at once
    proposals.onApplied(replica.applied(), log);
    if (raftRole.isServing() && !replica.committedVoters().contains(me)) {
      resign(now); // removed, and the removal is committed
    }
  }

  private void announce() {
    Leadership current = leadership();
    if (!current.equals(announced)) {
      announced = current;
      replica.machine().leadership(current);
    }
  }

  private Leadership leadership() {
    if (leads()) {
      return raftRole.isServing() ? new Leadership.Leading(term()) : new Leadership.NoLeader();
    }
    return leader().isPresent() ? new Leadership.Following(leader()) : new Leadership.NoLeader();
  }

  boolean leads() {
    return raftRole.leads();
  }

  long term() {
    return log.currentTerm();
  }

  Optional<String> leader() {
    return raftRole.elections().leader();
  }

  List<String> voters() {
    return replica.voters();
  }

  private boolean isServingIn(long term) {
    return raftRole.isServing() && term == term();
  }

  public RaftStatus status(Optional<String> failure) {
    return new RaftStatus(
        term(),
        role(),
        leader(),
        log.commitIndex(),
        replica.applied(),
        log.lastAppended(),
        log.termAt(log.lastAppended()),
        voters(),
        replica.committedVoters(),
        raftRole.elections().allReachable(),
        matchIndexes(),
        raftRole.elections().lostRecords(),
        Duration.ofMillis(raftRole.timeout().limit()),
        raftRole.caughtUp().caughtUpAt(),
        failure);
  }

  private Map<String, Long> matchIndexes() {
    return leads()
        ? raftRole.elections().others().stream()
            .collect(Collectors.toMap(id -> id, replicator::matchIndex))
        : Map.of();
  }

  private RaftStatus.Role role() {
    if (leads()) {
      return RaftStatus.Role.LEADER;
    }
    if (!voters().contains(me)) {
      return RaftStatus.Role.LEARNER;
    }
    return raftRole.elections().isCandidate()
        ? RaftStatus.Role.CANDIDATE
        : RaftStatus.Role.FOLLOWER;
  }
}

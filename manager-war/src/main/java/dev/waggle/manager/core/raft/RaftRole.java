package dev.waggle.manager.core.raft;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Manages a member's Raft role: elections and, on the leader, heartbeats and the reads that they
 * confirm. Tells the {@link Replicator} its role, and passes it the messages of the present term.
 * Confined to the node's thread.
 *
 * <pre>
 * follower  --no leader, may stand, time is up-->  pre-vote  --majority-->  candidate (term + 1)
 * candidate --majority-->  leader  --its first entry applied-->  answers proposals and reads
 * any       --higher term-->  follower        leader --majority silent, not reachable-->  follower
 * </pre>
 */
final class RaftRole {
  private final String me;
  private final Replica replica;
  private final RaftLog log;
  private final RaftRules rules;
  private final Replicator replicator;
  private final Outbox outbox;
  private final AdaptiveTimeout timeout;
  private final AwakeClock clock;
  private final SilenceMeter silences;
  private final SlowLeaderDetector slowLeader;
  private final Elections elections;
  private final ReadRounds reads = new ReadRounds();
  private final CaughtUpTracker caughtUp = new CaughtUpTracker();

  /** Present while this member leads. */
  private Optional<Heartbeats> heartbeats = Optional.empty();

  private long firstOfTerm;

  /** When the leader's last message arrived, in real time. */
  private long leaderContactAt;

  /** Real time, in the node's milliseconds. */
  private long time;

  /** The {@link AwakeClock}'s time, for elections and heartbeats. */
  private long now;

  RaftRole(Replica replica, Replicator replicator, Outbox outbox) {
    this.me = replica.member().raftId();
    this.replica = replica;
    this.log = replica.log();
    this.rules = replica.rules();
    this.replicator = replicator;
    this.outbox = outbox;
    this.timeout = new AdaptiveTimeout(replica.member().tuning().leaderTimeout().toMillis());
    this.clock = new AwakeClock(timeout);
    this.silences = new SilenceMeter(timeout);
    this.slowLeader = new SlowLeaderDetector(replica.member().tuning());
    ElectionTimer timer = new ElectionTimer(me, timeout, rules, () -> time);
    this.elections =
        new Elections(
            replica,
            outbox,
            timeout,
            timer,
            new Elections.Callbacks(this::becomeLeader, this::enterTerm));
  }

  void start(long time) {
    clock.start(time);
    setTime(time);
    elections.onNoLeader(now);
  }

  private void setTime(long time) {
    this.time = time;
    now = clock.at(time);
  }

  void onView(long time, Set<String> reachable, boolean duplicate) {
    setTime(time);
    elections.onView(now, reachable, duplicate);
    reachabilityChanged();
    silences.onView(time, reachable);
  }

  private void reachabilityChanged() {
    if (leads() && !elections.quorumIsReachable()) {
      loseQuorum();
    }
    heartbeats.ifPresent(this::updateReachable);
    elections.dropUnreachableLeader(now);
  }

  private void updateReachable(Heartbeats tracker) {
    tracker.setReachable(now, elections.others());
    replicator.setReachable(time, elections.others());
  }

  void receive(long time, String from, RaftMessage message) {
    setTime(time);
    silences.onMessage(time, from);
    if (elections.onMessage(now, from)) {
      reachabilityChanged();
    }
    if (message instanceof RaftMessage.VoteRequest m) {
      elections.onVoteRequest(now, from, m);
    } else if (message instanceof RaftMessage.VoteAnswer m) {
      elections.onVoteAnswer(now, from, m);
    } else if (message.term() >= log.currentTerm()) {
      enterTerm(message.term(), Optional.empty());
      receiveInTerm(from, message);
    } else if (message instanceof RaftMessage.Append
        || message instanceof RaftMessage.InstallSnapshot) {
      // Tell the old leader of the new term, which jgroups-raft does not do.
      outbox.send(
          from, new RaftMessage.AppendAnswer(log.currentTerm(), false, log.lastAppended(), 0));
    }
  }

  private void receiveInTerm(String from, RaftMessage message) {
    switch (message) {
      case RaftMessage.Append m -> follow(from, m);
      case RaftMessage.InstallSnapshot m -> {
        onLeaderMessage(from, m.snapshot().index());
        replicator.install(from, m.snapshot());
      }
      case RaftMessage.AppendAnswer m ->
          heartbeats
              .filter(tracker -> tracker.isReachable(from))
              .ifPresent(tracker -> onAnswer(tracker, from, m));
      case RaftMessage.Unreached m ->
          heartbeats.ifPresent(
              tracker -> tracker.onCutOffReport(new Heartbeats.CutOff(m.voter(), from, now)));
      case RaftMessage.Resigned _ when elections.leader().equals(Optional.of(from)) ->
          elections.loseLeader(now);
      case RaftMessage.VoteRequest _, RaftMessage.VoteAnswer _, RaftMessage.Resigned _ -> {}
    }
  }

  private void onLeaderMessage(String leader, long commit) {
    leaderContactAt = time;
    slowLeader.onLeaderMessage(log.currentTerm(), commit);
    elections.follow(now, leader);
    silences.start(List.of(leader), time);
  }

  private void follow(String leader, RaftMessage.Append m) {
    onLeaderMessage(leader, m.commit());
    if (replicator.onAppend(leader, m)) {
      elections.onMatch(m.prevIndex() + m.entries().size());
    }
    if (replica.applied() >= m.commit()) {
      caughtUp.markCaughtUp(time, clock.sinceTick(time));
    }
  }

  private void onAnswer(Heartbeats tracker, String from, RaftMessage.AppendAnswer m) {
    long before = tracker.majorityAnsweredAt();
    // Ignore a refusal's read round: earlier releases echo it even for an older term's heartbeat.
    tracker.onAnswer(now, from, m.accepted() ? m.round() : 0);
    if (tracker.majorityAnsweredAt() > before) {
      timeout.onMessageGap(time, now - before); // measure the majority, not one slow member
    }
    caughtUp.onAnswer(time, from);
    replicator.onAnswer(time, from, m);
  }

  void tick(long time) {
    setTime(time);
    timeout.setExpectedPause(replica.pauseMillis());
    long sinceTick = clock.sinceTick(time);
    timeout.onOwnPause(time, sinceTick);
    caughtUp.onOwnPause(time, sinceTick);
    clock.tick(time);
    if (elections.updateReachable(now)) {
      reachabilityChanged();
    }
    heartbeats.ifPresentOrElse(this::tickAsLeader, () -> tickAsFollower(sinceTick));
  }

  /** See {@link RaftNode#idleUntil}. A follower counts on a heartbeat to wake it before that. */
  long idleUntil() {
    if (heartbeats.isPresent()) {
      return time + heartbeats.get().idleMillis(now);
    }
    boolean idle = elections.leader().isPresent() && log.commitIndex() == log.lastAppended();
    return idle
        ? leaderContactAt + replica.member().tuning().idleIntervalMillis() + ElectionTimer.TICK
        : time;
  }

  private void tickAsFollower(long sinceTick) {
    if (slowLeader.tick(sinceTick)
        && elections.leader().filter(elections::hasQuorumWithout).isPresent()) {
      elections.loseLeader(now);
    }
    elections.tick(now);
  }

  private void tickAsLeader(Heartbeats tracker) {
    replicator.resend(time);
    tracker.tick(now);
    if (isServing()) {
      caughtUp.onLeaderTick(time, replica);
    }
    if (rules.lostMajority(me, replica.voters(), tracker.answeredAt(), now, timeout.limit())) {
      loseQuorum();
    } else if (tracker.takeCutOff(now).filter(voter -> shouldYield(tracker, voter)).isPresent()) {
      resign(time);
    } else if (!isServing() && tracker.hasLedForMaxTimeout(now) && elections.hasQuorumWithout(me)) {
      resign(time); // it cannot commit, and no other timeout covers the first entry
    }
  }

  /**
   * Returns whether to step down for a member that reaches the cut-off voter ({@link RaftRules}
   * R18).
   */
  private boolean shouldYield(Heartbeats tracker, Heartbeats.CutOff voter) {
    return replica.voters().containsAll(List.of(voter.reportedBy(), voter.raftId()))
        && replicator.matchIndex(voter.reportedBy()) >= log.commitIndex()
        && isServing()
        && rules.shouldYield(now, tracker.answeredAt().get(voter.raftId()), timeout.limit());
  }

  /** Queues a read. Requires {@link #isServing}. */
  void read(Callback<Long> done) {
    reads.add(done);
  }

  /** Answers the reads that a quorum has confirmed, and starts one round for all that wait. */
  void confirmReads(long time) {
    setTime(time);
    heartbeats.ifPresent(tracker -> {
      endRoundIfConfirmed(tracker);
      reads.start(log.commitIndex(), () -> tracker.startRound(now));
      endRoundIfConfirmed(tracker); // the only voter waits for nobody
    });
  }

  private void endRoundIfConfirmed(Heartbeats tracker) {
    if (reads.isInFlight()
        && rules.confirmsRead(replica.voters(), tracker.confirmedBy(reads.round()))) {
      reads.onConfirmed();
    }
  }

  void resign(long time) {
    setTime(time);
    if (leads()) {
      RaftMessage resigned = new RaftMessage.Resigned(log.currentTerm());
      elections.others().forEach(id -> outbox.send(id, resigned));
      stepDown();
      elections.onResigned(now);
    }
  }

  private void becomeLeader() {
    elections.onElected();
    Heartbeats tracker = new Heartbeats(now, replica, outbox, replicator::matchIndex);
    heartbeats = Optional.of(tracker);
    firstOfTerm = log.lastAppended() + 1;
    replicator.becomeLeader();
    append(time, List.of(VoterHistory.entry(log.currentTerm(), replica.voters())));
    updateReachable(tracker);
  }

  /** Updates the voters first, as jgroups-raft counts the leader's ack before appending (R9). */
  void append(long time, List<LogEntry> entries) {
    replica.history().onAppend(log.lastAppended() + 1, entries);
    replicator.append(time, entries);
  }

  private void loseQuorum() {
    heartbeats.ifPresent(
        tracker -> silences.start(tracker.silentVoters(), time - tracker.silence(now)));
    stepDown();
    elections.onQuorumLost();
  }

  private void stepDown() {
    stopLeading();
    elections.onNoLeader(now);
  }

  void stopLeading() {
    heartbeats = Optional.empty();
    replicator.stepDown();
    elections.reset();
    reads.fail(this::notLeading);
  }

  private void enterTerm(long term, Optional<String> vote) {
    if (term <= log.currentTerm()) {
      return;
    }
    boolean wasLeader = leads();
    stopLeading();
    log.vote(term, vote);
    if (wasLeader) {
      elections.scheduleCampaign(now); // its challenger may be unable to win
    }
  }

  boolean leads() {
    return heartbeats.isPresent();
  }

  /** Returns whether this member leads and has applied the first entry of its term. */
  boolean isServing() {
    return leads() && replica.applied() >= firstOfTerm;
  }

  long firstOfTerm() {
    return firstOfTerm;
  }

  Elections elections() {
    return elections;
  }

  AdaptiveTimeout timeout() {
    return timeout;
  }

  CaughtUpTracker caughtUp() {
    return caughtUp;
  }

  NotLeaderException notLeading() {
    Optional<String> leader = elections.leader();
    String who = leader.map(l -> l + " is the leader").orElse("there is no leader at the moment");
    return new NotLeaderException(me + " is not the leader in this term: " + who);
  }
}

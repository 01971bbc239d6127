package dev.waggle.manager.core.raft;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The elections of one member: its leader, the reachable members and its votes ({@link RaftRules}
 * R3, R4, R12, R14, R15, R17 to R22). Confined to the node's thread; "now" is the time of its
 * {@link AwakeClock}.
 */
final class Elections {
  /**
   * The callbacks by which elections change the node.
   *
   * @param elected called when this member has won the current term
   * @param higherTerm called with a higher term, and this member's vote in it, if any
   */
  record Callbacks(Runnable elected, BiConsumer<Long, Optional<String>> higherTerm) {}

  private final String me;
  private final Replica replica;
  private final RaftLog log;
  private final VoterHistory voters;
  private final Outbox outbox;
  private final RaftRules rules;
  private final AdaptiveTimeout timeout;
  private final ElectionTimer timer;
  private final CutOffVoters cutOffVoters;
  private final LossRecovery loss;
  private final Callbacks callbacks;
  private Optional<String> leader = Optional.empty();
  private Optional<Ballot> ballot = Optional.empty();

  /** This term's binding vote, kept because a late answer still counts during a new pre-vote. */
  private Optional<Ballot> candidacy = Optional.empty();

  private SortedSet<String> others = Collections.emptySortedSet();
  private Set<String> inView = Set.of();
  private final Map<String, Long> contactAt = new HashMap<>();
  private boolean hasView;

  /** Whether this member stepped down for lack of a quorum, and has seen no leader since. */
  private boolean lostQuorum;

  private OptionalLong challengedAt = OptionalLong.empty();
  private boolean duplicateInView;

  Elections(
      Replica replica,
      Outbox outbox,
      AdaptiveTimeout timeout,
      ElectionTimer timer,
      Callbacks callbacks) {
    this.me = replica.member().raftId();
    this.replica = replica;
    this.log = replica.log();
    this.voters = replica.history();
    this.outbox = outbox;
    this.rules = replica.rules();
    this.timeout = timeout;
    this.timer = timer;
    this.cutOffVoters = new CutOffVoters(timeout);
    this.loss = new LossRecovery(me, log, rules);
    this.callbacks = callbacks;
  }

  Optional<String> leader() {
    return leader;
  }

  boolean leads() {
    return leader.equals(Optional.of(me));
  }

  boolean isCandidate() {
    return ballot.isPresent();
  }

  /** The other reachable members, sorted so that simulations are reproducible. */
  SortedSet<String> others() {
    return others;
  }

  void onView(long now, Set<String> reachable, boolean duplicate) {
    // A member that left the view is unreachable until its next message.
    contactAt.keySet().removeIf(id -> inView.contains(id) && !reachable.contains(id));
    inView = Set.copyOf(reachable);
    hasView = true;
    duplicateInView = rules.forbidsLeaders(duplicate);
    updateReachable(now);
  }

  /** Records a message from a member. Returns whether the reachable set has changed. */
  boolean onMessage(long now, String from) {
    contactAt.put(from, now);
    return !others.contains(from) && updateReachable(now);
  }

  /**
   * Recomputes the reachable set: the view, plus voters that sent a message recently (R17).
   *
   * @return whether the set has changed
   */
  boolean updateReachable(long now) {
    SortedSet<String> reachable = new TreeSet<>(inView);
    contactAt.values().removeIf(at -> !rules.reachable(now, at, timeout.limit()));
    replica.voters().stream()
        .filter(v -> !v.equals(me) && contactAt.containsKey(v))
        .forEach(reachable::add);
    if (reachable.equals(others)) {
      return false;
    }
    boolean hasNewMember = !others.containsAll(reachable);
    others = Collections.unmodifiableSortedSet(reachable);
    if (hasNewMember) {
      timer.onMoreReachable(now, rank(others));
    }
    return true;
  }

  /** All reachable members, this one included. */
  Set<String> allReachable() {
    Set<String> allReachable = new TreeSet<>(others);
    allReachable.add(me);
    return allReachable;
  }

  /** Whether the reachable members are enough for a leader. */
  boolean quorumIsReachable() {
    return !duplicateInView && rules.isQuorum(replica.voters(), allReachable());
  }

  /** Whether the reachable members could elect and keep a leader without that one. */
  boolean hasQuorumWithout(String raftId) {
    Set<String> rest = allReachable();
    rest.remove(raftId);
    return rules.isQuorum(replica.voters(), rest);
  }

  void onElected() {
    setLeader(me);
  }

  private void setLeader(String raftId) {
    reset();
    leader = Optional.of(raftId);
    loss.onLeaderFound();
    lostQuorum = false;
  }

  void follow(long now, String from) {
    if (leads()) {
      throw new AssertionError(
          "two leaders in term " + log.currentTerm() + ": " + me + " and " + from);
    }
    setLeader(from);
    timer.onLeaderMessage(now);
  }

  /** Records that this member's log matches the leader's up to the index. */
  void onMatch(long index) {
    loss.onMatch(index);
  }

  /** Clears the leader and any election in progress. */
  void reset() {
    leader = Optional.empty();
    ballot = Optional.empty();
    candidacy = Optional.empty();
  }

  /** Clears the leader, and schedules this member's candidacy. */
  void onNoLeader(long now) {
    reset();
    timer.onLeaderLost(now, rank(others));
  }

  /** Records that this member stepped down only because it lost its quorum. */
  void onQuorumLost() {
    lostQuorum = true;
    challengedAt = OptionalLong.empty();
  }

  /** A leader that lost its quorum gets priority (R22), but not over a member with a newer log. */
  private boolean hasPriority(long now, RaftMessage.VoteRequest m) {
    boolean sameLog =
        m.lastIndex() == log.lastAppended() && m.lastTerm() == log.termAt(log.lastAppended());
    if (!m.preVote() || !sameLog || !lostQuorum || !mayCampaign()) {
      return false;
    }
    challengedAt = OptionalLong.of(challengedAt.orElse(now));
    return rules.hasPriority(now, challengedAt.getAsLong(), timeout.limit());
  }

  /** Delays this member's next candidacy, because its longer log would win again. */
  void onResigned(long now) {
    timer.setCampaignAt(now + (replica.voters().size() == 1 ? 0 : timeout.limit()));
    if (hasQuorumWithout(me)) {
      timer.yieldUntil(now + 2 * timeout.limit()); // they may have to time out first
    }
  }

  void scheduleCampaign(long time) {
    timer.setCampaignAt(time);
  }

  /** Called when the leader is unreachable, has timed out or has resigned. */
  void loseLeader(long now) {
    Set<String> remaining = new TreeSet<>(others);
    leader.ifPresent(remaining::remove);
    reset();
    timer.onLeaderLost(now, rank(remaining));
    if (cutOffVoters.reportedRecently(now)) {
      timer.setCampaignAt(now);
    }
    campaignIfDue(now);
  }

  void dropUnreachableLeader(long now) {
    if (leader.filter(l -> !l.equals(me) && !others.contains(l)).isPresent()) {
      loseLeader(now);
    }
  }

  void tick(long now) {
    timer.tick(now);
    if (leader.isPresent() && timer.leaderSilent(now, rank(others))) {
      loseLeader(now);
    }
    campaignIfDue(now);
  }

  private void campaignIfDue(long now) {
    if (leader.isPresent() || !timer.isCampaignDue(now) || !mayRequestVotes()) {
      return;
    }
    timer.roundStarted(now, rank(others));
    if (loss.forbidsCampaign()) {
      loss.logEndProbe(asVoter()).ifPresent(probe -> send(probe, recentVoters()));
    } else {
      requestVotes(now, new Ballot(log.currentTerm() + 1, true, me, rules));
    }
  }

  /** Returns the voters, including those whose removal may not be committed. */
  private Set<String> recentVoters() {
    return voters.since(log.commitIndex());
  }

  /**
   * Checked both before requesting votes and when counting them. Even a sole voter waits for a
   * view, because a copy of its disk may be running (R15).
   */
  private boolean mayCampaign() {
    return mayRequestVotes() && !loss.forbidsCampaign();
  }

  private boolean mayRequestVotes() {
    return hasView
        && hasUsableVoterList()
        && rules.mayCampaign(
            me, replica.voters(), voters.inLogAt(log.commitIndex()), duplicateInView);
  }

  /** Voters from the identity file, not from the log, count only if this member is the only one. */
  private boolean hasUsableVoterList() {
    return voters.newestIndex() > 0 || replica.voters().equals(List.of(me));
  }

  private void requestVotes(long now, Ballot next) {
    ballot = Optional.of(next);
    candidacy = next.preVote() ? candidacy : ballot;
    RaftMessage.VoteRequest request =
        new RaftMessage.VoteRequest(
            next.term(), log.termAt(log.lastAppended()), log.lastAppended(), next.preVote());
    send(request, replica.voters());
    countVotes(now, next);
  }

  private void send(RaftMessage.VoteRequest request, Collection<String> to) {
    to.stream()
        .filter(voter -> !voter.equals(me) && rules.requestsVoteFrom(voter, others))
        .sorted(Comparator.comparing(voter -> !others.contains(voter))) // connected voters first
        .forEach(voter -> outbox.send(voter, request));
  }

  private void countVotes(long now, Ballot round) {
    if (!mayCampaign() || !rules.isQuorum(replica.voters(), round.granted())) {
      return; // a new view may have made this member ineligible
    }
    if (round.preVote()) {
      log.vote(round.term(), Optional.of(me));
      timer.onVotesRequested(now, rank(others));
      requestVotes(now, new Ballot(round.term(), false, me, rules));
    } else {
      callbacks.elected().run();
    }
  }

  void onVoteRequest(long now, String from, RaftMessage.VoteRequest m) {
    loss.onVoteRequest(from, m, recentVoters());
    if (leader.equals(Optional.of(from)) && m.term() > log.currentTerm()) {
      // The leader has stepped down, even if its older heartbeats have only just arrived (R22).
      reset();
      timer.waitForRound(now, rank(others));
    }
    RaftRules.Voter self = asVoter();
    RaftRules.VoteReply reply =
        rules.vote(
            self,
            new RaftRules.Candidacy(from, m.term(), m.lastTerm(), m.lastIndex(), m.preVote()));
    if (reply == RaftRules.VoteReply.GRANT && hasPriority(now, m)) {
      reply = RaftRules.VoteReply.REFUSE_AND_RUN;
    }
    boolean granted = reply == RaftRules.VoteReply.GRANT;
    if (!m.preVote() && m.term() > self.term() && !self.hasLeader()) {
      // Store term and vote with one write.
      callbacks.higherTerm().accept(m.term(), granted ? Optional.of(from) : Optional.empty());
    }
    if (granted && !m.preVote()) {
      log.vote(m.term(), Optional.of(from));
      timer.onVoteGranted(now, rank(others));
    }
    boolean sendsLogEnd = m.preVote() && hasView && !self.barred() && !self.hasLeader();
    outbox.send(
        from,
        new RaftMessage.VoteAnswer(
            log.currentTerm(),
            m.term(),
            granted,
            m.preVote(),
            loss.name(),
            sendsLogEnd ? loss.logEnd() : Optional.empty()));
    if (self.hasLeader() && !leads() && cutOffVoters.onVoteRequest(now, from)) {
      reportToLeader(from);
    }
    if (reply == RaftRules.VoteReply.REFUSE_AND_RUN && leader.isEmpty() && ballot.isEmpty()) {
      timer.setCampaignAt(now);
      campaignIfDue(now);
    }
  }

  private void reportToLeader(String voter) {
    if (allReachable().containsAll(replica.voters())) {
      leader.ifPresent(l -> outbox.send(l, new RaftMessage.Unreached(log.currentTerm(), voter)));
    }
  }

  private RaftRules.Voter asVoter() {
    boolean hasLiveLeader = leads() || (leader.isPresent() && timer.hasRecentContact());
    return loss.withLostRecord(
        new RaftRules.Voter(
            log.currentTerm(),
            log.vote(),
            log.termAt(log.lastAppended()),
            log.lastAppended(),
            hasLiveLeader,
            duplicateInView));
  }

  Map<String, String> lostRecords() {
    return loss.lostRecords();
  }

  void onVoteAnswer(long now, String from, RaftMessage.VoteAnswer m) {
    loss.onVoteAnswer(from, m, recentVoters());
    if (m.term() > log.currentTerm()) {
      callbacks.higherTerm().accept(m.term(), Optional.empty());
      return;
    }
    Optional<Ballot> current = m.preVote() ? ballot : candidacy.or(() -> ballot);
    current.ifPresent(round -> {
      round.onAnswer(from, log.currentTerm(), m);
      countVotes(now, round);
    });
  }

  /** Returns this member's rank among the reachable voters. Lower ranks become candidates first. */
  private int rank(Set<String> among) {
    return (int)
        replica.voters().stream().filter(among::contains).filter(v -> v.compareTo(me) < 0).count();
  }
}

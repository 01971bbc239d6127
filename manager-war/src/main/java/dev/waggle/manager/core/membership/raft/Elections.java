package dev.waggle.manager.core.membership.raft;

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
  record Consequences(Runnable elected, BiConsumer<Long, Optional<String>> higherTerm) {}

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
  private final Consequences consequences;
  private Optional<String> leader = Optional.empty();
  private Optional<Ballot> ballot = Optional.empty();

  /** This term's binding vote, kept because a late answer still counts during a new pre-vote. */
  private Optional<Ballot> candidacy = Optional.empty();

  private SortedSet<String> others = Collections.emptySortedSet();
  private Set<String> inView = Set.of();
  private final Map<String, Long> contactAt = new HashMap<>();
  private boolean hasView;

  /** Whether this member stepped down for lack of a quorum, and has seen no leader since. */
  private boolean stoodDown;

  private OptionalLong challengedAt = OptionalLong.empty();
  private boolean duplicateInView;

  Elections(
      Replica replica,
      Outbox outbox,
      AdaptiveTimeout timeout,
      ElectionTimer timer,
      Consequences consequences) {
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
    this.consequences = consequences;
  }

  Optional<String> leader() {
    return leader;
  }

  boolean leads() {
    return leader.equals(Optional.of(me));
  }

  boolean stands() {
    return ballot.isPresent();
  }

  /** The other reachable members, sorted so that simulations are reproducible. */
  SortedSet<String> others() {
    return others;
  }

  void view(long now, Set<String> reachable, boolean duplicate) {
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
    boolean found = !others.containsAll(reachable);
    others = Collections.unmodifiableSortedSet(reachable);
    if (found) {
      timer.othersFound(now, place(others));
    }
    return true;
  }

  /** All reachable members, this one included. */
  Set<String> present() {
    Set<String> present = new TreeSet<>(others);
    present.add(me);
    return present;
  }

  /** Whether the reachable members are enough for a leader. */
  boolean quorumIsReachable() {
    return !duplicateInView && rules.isQuorum(replica.voters(), present());
  }

  /** Whether the reachable members could elect and keep a leader without that one. */
  boolean hasQuorumWithout(String raftId) {
    Set<String> rest = present();
    rest.remove(raftId);
    return rules.isQuorum(replica.voters(), rest);
  }

  void won() {
    leaderIs(me);
  }

  private void leaderIs(String raftId) {
    forget();
    leader = Optional.of(raftId);
    loss.leaderFound();
    stoodDown = false;
  }

  void follow(long now, String from) {
    if (leads()) {
      throw new AssertionError(
          "two leaders in term " + log.currentTerm() + ": " + me + " and " + from);
    }
    leaderIs(from);
    timer.onLeaderMessage(now);
  }

  /** Records that this member's log matches the leader's up to the index. */
  void matched(long index) {
    loss.matched(index);
  }

  /** Clears the leader and any election in progress. */
  void forget() {
    leader = Optional.empty();
    ballot = Optional.empty();
    candidacy = Optional.empty();
  }

  /** Clears the leader, and schedules this member's candidacy. */
  void vacant(long now) {
    forget();
    timer.leaderGone(now, place(others));
  }

  /** Records that this member stepped down only because it lost its quorum. */
  void quorumLost() {
    stoodDown = true;
    challengedAt = OptionalLong.empty();
  }

  /** A leader that lost its quorum gets priority (R22), but not over a member with a newer log. */
  private boolean keepsOffice(long now, RaftMessage.VoteRequest m) {
    boolean sameLog =
        m.lastIndex() == log.lastAppended() && m.lastTerm() == log.termAt(log.lastAppended());
    if (!m.preVote() || !sameLog || !stoodDown || !mayStand()) {
      return false;
    }
    challengedAt = OptionalLong.of(challengedAt.orElse(now));
    return rules.keepsOffice(now, challengedAt.getAsLong(), timeout.limit());
  }

  /** Delays this member's next candidacy, because its longer log would win again. */
  void resigned(long now) {
    timer.standAt(now + (replica.voters().size() == 1 ? 0 : timeout.limit()));
    if (hasQuorumWithout(me)) {
      timer.yieldUntil(now + 2 * timeout.limit()); // they may have to time out first
    }
  }

  void standNoEarlierThan(long time) {
    timer.standAt(time);
  }

  /** Called when the leader is unreachable, has timed out or has resigned. */
  void loseLeader(long now) {
    Set<String> left = new TreeSet<>(others);
    leader.ifPresent(left::remove);
    forget();
    timer.leaderGone(now, place(left));
    if (cutOffVoters.reportedRecently(now)) {
      timer.standAt(now);
    }
    standIfDue(now);
  }

  void loseUnseenLeader(long now) {
    if (leader.filter(l -> !l.equals(me) && !others.contains(l)).isPresent()) {
      loseLeader(now);
    }
  }

  void tick(long now) {
    timer.tick(now);
    if (leader.isPresent() && timer.leaderSilent(now, place(others))) {
      loseLeader(now);
    }
    standIfDue(now);
  }

  private void standIfDue(long now) {
    if (leader.isPresent() || !timer.standsNow(now) || !mayAsk()) {
      return;
    }
    timer.roundStarted(now, place(others));
    if (loss.forbidsToStand()) {
      loss.question(asVoter()).ifPresent(question -> send(question, recentVoters()));
    } else {
      ask(now, new Ballot(log.currentTerm() + 1, true, me, rules));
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
  private boolean mayStand() {
    return mayAsk() && !loss.forbidsToStand();
  }

  private boolean mayAsk() {
    return hasView
        && hasUsableVoterList()
        && rules.mayStand(me, replica.voters(), voters.inLogAt(log.commitIndex()), duplicateInView);
  }

  /** Voters from the identity file, not from the log, count only if this member is the only one. */
  private boolean hasUsableVoterList() {
    return voters.newestIndex() > 0 || replica.voters().equals(List.of(me));
  }

  private void ask(long now, Ballot next) {
    ballot = Optional.of(next);
    candidacy = next.preVote() ? candidacy : ballot;
    RaftMessage.VoteRequest request =
        new RaftMessage.VoteRequest(
            next.term(), log.termAt(log.lastAppended()), log.lastAppended(), next.preVote());
    send(request, replica.voters());
    count(now, next);
  }

  private void send(RaftMessage.VoteRequest request, Collection<String> to) {
    to.stream()
        .filter(voter -> !voter.equals(me) && rules.asks(voter, others))
        .sorted(Comparator.comparing(voter -> !others.contains(voter))) // connected voters first
        .forEach(voter -> outbox.send(voter, request));
  }

  private void count(long now, Ballot round) {
    if (!mayStand() || !rules.isQuorum(replica.voters(), round.granted())) {
      return; // a new view may have made this member ineligible
    }
    if (round.preVote()) {
      log.vote(round.term(), Optional.of(me));
      timer.votesAsked(now, place(others));
      ask(now, new Ballot(round.term(), false, me, rules));
    } else {
      consequences.elected().run();
    }
  }

  void requested(long now, String from, RaftMessage.VoteRequest m) {
    loss.asked(from, m, recentVoters());
    if (leader.equals(Optional.of(from)) && m.term() > log.currentTerm()) {
      // The leader has stepped down, even if its older heartbeats have only just arrived (R22).
      forget();
      timer.waitForRound(now, place(others));
    }
    RaftRules.Voter mine = asVoter();
    RaftRules.VoteReply reply =
        rules.vote(
            mine,
            new RaftRules.Candidacy(from, m.term(), m.lastTerm(), m.lastIndex(), m.preVote()));
    if (reply == RaftRules.VoteReply.GRANT && keepsOffice(now, m)) {
      reply = RaftRules.VoteReply.REFUSE_AND_STAND;
    }
    boolean granted = reply == RaftRules.VoteReply.GRANT;
    if (!m.preVote() && m.term() > mine.term() && !mine.heardLeader()) {
      // Store term and vote with one write.
      consequences.higherTerm().accept(m.term(), granted ? Optional.of(from) : Optional.empty());
    }
    if (granted && !m.preVote()) {
      log.vote(m.term(), Optional.of(from));
      timer.voteGiven(now, place(others));
    }
    boolean tellsEnd = m.preVote() && hasView && !mine.barred() && !mine.heardLeader();
    outbox.send(
        from,
        new RaftMessage.VoteAnswer(
            log.currentTerm(),
            m.term(),
            granted,
            m.preVote(),
            loss.name(),
            tellsEnd ? loss.end() : Optional.empty()));
    if (mine.heardLeader() && !leads() && cutOffVoters.asked(now, from)) {
      reportToLeader(from);
    }
    if (reply == RaftRules.VoteReply.REFUSE_AND_STAND && leader.isEmpty() && ballot.isEmpty()) {
      timer.standAt(now);
      standIfDue(now);
    }
  }

  private void reportToLeader(String voter) {
    if (present().containsAll(replica.voters())) {
      leader.ifPresent(l -> outbox.send(l, new RaftMessage.Unreached(log.currentTerm(), voter)));
    }
  }

  private RaftRules.Voter asVoter() {
    boolean heard = leads() || (leader.isPresent() && timer.hasRecentContact());
    return loss.complete(
        new RaftRules.Voter(
            log.currentTerm(),
            log.vote(),
            log.termAt(log.lastAppended()),
            log.lastAppended(),
            heard,
            duplicateInView));
  }

  Map<String, String> lost() {
    return loss.known();
  }

  void answered(long now, String from, RaftMessage.VoteAnswer m) {
    loss.answered(from, m, recentVoters());
    if (m.term() > log.currentTerm()) {
      consequences.higherTerm().accept(m.term(), Optional.empty());
      return;
    }
    Optional<Ballot> asked = m.preVote() ? ballot : candidacy.or(() -> ballot);
    asked.ifPresent(
        round -> {
          round.answered(from, log.currentTerm(), m);
          count(now, round);
        });
  }

  /** Returns this member's rank among the reachable voters. Lower ranks become candidates first. */
  private int place(Set<String> among) {
    return (int)
        replica.voters().stream().filter(among::contains).filter(v -> v.compareTo(me) < 0).count();
  }
}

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
 * The elections of one member: its leader, the reachable members and its votes (R3, R4, R12, R14,
 * R15, R17 to R22). Confined to the node's thread; "now" is the time of its {@link AwakeClock}.
 */
final class Elections {
  /**
   * What elections do to the node.
   *
   * @param elected this member has won the present term
   * @param higherTerm a higher term was seen, and perhaps voted in: everything of the old one ends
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

  /**
   * Its candidacy in the present term. A slow voter's vote counts during the next pre-vote, too.
   */
  private Optional<Ballot> candidacy = Optional.empty();

  private SortedSet<String> others = Collections.emptySortedSet();
  private Set<String> inView = Set.of();
  private final Map<String, Long> heardAt = new HashMap<>();
  private boolean hasView;

  /** Whether this member stood down for want of a quorum, and has known no leader since. */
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

  /**
   * All other reachable members, in the same order everywhere, so that a seed fixes the order of
   * messages.
   */
  SortedSet<String> others() {
    return others;
  }

  void view(long now, Set<String> reachable, boolean duplicate) {
    // A member that left the view counts as silent until it is heard again.
    heardAt.keySet().removeIf(id -> inView.contains(id) && !reachable.contains(id));
    inView = Set.copyOf(reachable);
    hasView = true;
    duplicateInView = rules.forbidsLeaders(duplicate);
    updateReachable(now);
  }

  /**
   * Something came from that member.
   *
   * @return whether others are reachable now
   */
  boolean heard(long now, String from) {
    heardAt.put(from, now);
    return !others.contains(from) && updateReachable(now);
  }

  /**
   * Reachable are the members of the view and each voter that was heard lately (R17).
   *
   * @return whether others are reachable now
   */
  boolean updateReachable(long now) {
    SortedSet<String> reachable = new TreeSet<>(inView);
    heardAt.values().removeIf(at -> !rules.reachable(now, at, timeout.limit()));
    replica.voters().stream()
        .filter(v -> !v.equals(me) && heardAt.containsKey(v))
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
    timer.heard(now);
  }

  /** This member's log matches its leader's up to that index. */
  void matched(long index) {
    loss.matched(index);
  }

  /** There is no leader and no round of votes. */
  void forget() {
    leader = Optional.empty();
    ballot = Optional.empty();
    candidacy = Optional.empty();
  }

  /** As {@link #forget}; this member may stand when its turn has come. */
  void vacant(long now) {
    forget();
    timer.leaderGone(now, place(others));
  }

  /** This member has stopped leading, though it would go on. */
  void quorumLost() {
    stoodDown = true;
    challengedAt = OptionalLong.empty();
  }

  /** R22. A candidate with a newer log is not kept waiting: this member could not get its vote. */
  private boolean keepsOffice(long now, RaftMessage.VoteRequest m) {
    boolean sameLog =
        m.lastIndex() == log.lastAppended() && m.lastTerm() == log.termAt(log.lastAppended());
    if (!m.preVote() || !sameLog || !stoodDown || !mayStand()) {
      return false;
    }
    challengedAt = OptionalLong.of(challengedAt.orElse(now));
    return rules.keepsOffice(now, challengedAt.getAsLong(), timeout.limit());
  }

  /** Its log may be the longest, with entries that it cannot replicate: the others go first. */
  void resigned(long now) {
    timer.standAt(now + (replica.voters().size() == 1 ? 0 : timeout.limit()));
    if (hasQuorumWithout(me)) {
      timer.yieldUntil(now + 2 * timeout.limit()); // they may only notice its silence
    }
  }

  void standNoEarlierThan(long time) {
    timer.standAt(time);
  }

  /** The leader is unreachable, fell silent or resigned. */
  void loseLeader(long now) {
    Set<String> left = new TreeSet<>(others);
    leader.ifPresent(left::remove);
    forget();
    timer.leaderGone(now, place(left));
    if (cutOffVoters.leaderWasTold(now)) {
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
      loss.question(asVoter()).ifPresent(question -> send(question, votersOfLate()));
    } else {
      ask(now, new Ballot(log.currentTerm() + 1, true, me, rules));
    }
  }

  /** Also those whose removal may not be committed. */
  private Set<String> votersOfLate() {
    return voters.since(log.commitIndex());
  }

  /**
   * When it asks as well as when it is answered. Also the only voter waits for a view: a copy of
   * its disk may run beside it (R15).
   */
  private boolean mayStand() {
    return mayAsk() && !loss.forbidsToStand();
  }

  private boolean mayAsk() {
    return hasView
        && listIsMine()
        && rules.mayStand(me, replica.voters(), voters.inLogAt(log.commitIndex()), duplicateInView);
  }

  /**
   * A list that stands only in the identity file makes nobody a voter, unless it names me alone.
   */
  private boolean listIsMine() {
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
        .sorted(Comparator.comparing(voter -> !others.contains(voter))) // no dial before these
        .forEach(voter -> outbox.send(voter, request));
  }

  private void count(long now, Ballot round) {
    if (!mayStand() || !rules.isQuorum(replica.voters(), round.granted())) {
      return; // a view may have barred this member since it asked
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
    loss.asked(from, m, votersOfLate());
    if (leader.equals(Optional.of(from)) && m.term() > log.currentTerm()) {
      // It has stood down, whatever its heartbeats said that waited in the same queue (R22).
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
      // Term and vote in one write.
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
      tellLeaderOf(from);
    }
    if (reply == RaftRules.VoteReply.REFUSE_AND_STAND && leader.isEmpty() && ballot.isEmpty()) {
      timer.standAt(now);
      standIfDue(now);
    }
  }

  private void tellLeaderOf(String voter) {
    if (present().containsAll(replica.voters())) {
      leader.ifPresent(l -> outbox.send(l, new RaftMessage.Unreached(log.currentTerm(), voter)));
    }
  }

  private RaftRules.Voter asVoter() {
    boolean heard = leads() || (leader.isPresent() && timer.heardRecently());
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
    loss.answered(from, m, votersOfLate());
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

  /** This member's place among the reachable voters: the first one stands first. */
  private int place(Set<String> among) {
    return (int)
        replica.voters().stream().filter(among::contains).filter(v -> v.compareTo(me) < 0).count();
  }
}

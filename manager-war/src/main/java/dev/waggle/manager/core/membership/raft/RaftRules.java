package dev.waggle.manager.core.membership.raft;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rules of Raft as pure functions of a member's state and a request. The numbers are those of
 * the rules that the design keeps (docs/design/raft-rules.md); "the paper" is Ongaro's
 * dissertation. Each is a method of its own so that a test can switch it off by overriding it and
 * see what goes wrong.
 */
public class RaftRules {
  /** All rules, as they are kept outside of tests. */
  public static final RaftRules ALL = new RaftRules();

  RaftRules() {}

  /** What the rules need to know of a log; indexes from 1, term -1 where it is not known. */
  public interface LogView {
    /** The log begins behind this index, whose term it still knows. */
    long base();

    long lastAppended();

    long commitIndex();

    long termAt(long index);
  }

  /**
   * What a follower makes of an append (R1).
   *
   * @param accepted whether the entry before the first one matched
   * @param index accepted: exactly prev + count, all that may be claimed; refused: the highest
   *     index that may still match
   * @param firstNew position of the first sent entry that the log does not hold; the count if there
   *     is none. What the log has from there on is cut
   * @param commit the commit index afterwards
   */
  public record AppendPlan(boolean accepted, long index, int firstNew, long commit) {}

  /** R1: entry by entry; a conflict cuts, what is there stays, and no more is claimed than sent. */
  public AppendPlan append(
      LogView log, long prevIndex, long prevTerm, List<Long> terms, long leaderCommit) {
    if (prevIndex > log.lastAppended()) {
      return refused(log, log.lastAppended());
    }
    if (prevIndex >= log.base() && log.termAt(prevIndex) != prevTerm) {
      requireUncommitted(log, prevIndex);
      return refused(log, beforeTermOf(log, prevIndex));
    }
    int firstNew = 0;
    while (firstNew < terms.size() && holds(log, prevIndex + 1 + firstNew, terms.get(firstNew))) {
      firstNew++;
    }
    if (firstNew < terms.size()) {
      requireUncommitted(log, prevIndex + 1 + firstNew);
    }
    long claim = prevIndex + terms.size();
    long commit = Math.max(log.commitIndex(), Math.min(leaderCommit, claim));
    return new AppendPlan(true, claim, firstNew, commit);
  }

  /** What lies at or below the base is committed, so every leader has the same there. */
  private static boolean holds(LogView log, long index, long term) {
    return index <= log.base() || log.termAt(index) == term;
  }

  private static AppendPlan refused(LogView log, long hint) {
    return new AppendPlan(false, hint, 0, log.commitIndex());
  }

  private static long beforeTermOf(LogView log, long index) {
    long term = log.termAt(index);
    long first = index;
    while (first - 1 > log.commitIndex() && log.termAt(first - 1) == term) {
      first--;
    }
    return first - 1;
  }

  private static void requireUncommitted(LogView log, long index) {
    if (index <= log.commitIndex()) {
      throw new AssertionError(
          "a leader contradicts entry %d, committed here with term %d (commit index %d)"
              .formatted(index, log.termAt(index), log.commitIndex()));
    }
  }

  /**
   * R2: whether a leader commits an entry that a majority holds: none before the newest list of
   * voters. Each term begins with a list, so no entry of an older term is committed by counting
   * (figure 8 of the paper), and none by the acknowledgements of former voters.
   */
  public boolean commits(long index, long newestList) {
    return index >= newestList;
  }

  /**
   * R9: how many must hold an entry, if the leader is always counted. One that has removed itself
   * goes on until that is committed, and is no part of the majority.
   */
  public int acknowledgementsNeeded(String leader, Collection<String> voters) {
    return majority(voters) + (voters.contains(leader) ? 0 : 1);
  }

  static int majority(Collection<String> voters) {
    return voters.size() / 2 + 1;
  }

  /**
   * R9: the configuration that counts is the newest in the log, committed or not.
   *
   * @param commit the commit index
   */
  List<String> configuration(VoterHistory history, long commit) {
    return history.newest();
  }

  /** Whether those named are a majority of the voters; each raft id counts once (R15). */
  boolean isQuorum(Collection<String> voters, Collection<String> named) {
    return voters.stream().filter(named::contains).count() >= majority(voters);
  }

  /** What a candidate shows: the term it stands for and where its log ends. */
  record Candidacy(String raftId, long term, long lastTerm, long lastIndex, boolean preVote) {}

  /**
   * What a voter knows when it is asked.
   *
   * @param heardLeader whether it leads or heard its leader recently (R12)
   * @param barred whether it may not vote at all (R15)
   */
  record Voter(
      long term,
      Optional<String> vote,
      long lastTerm,
      long lastIndex,
      boolean heardLeader,
      boolean barred) {}

  enum VoteReply {
    GRANT,
    REFUSE,
    /** My log is the higher one: refuse and stand myself. */
    REFUSE_AND_STAND
  }

  /** R3, R12: the paper's RequestVote, and its pre-vote, which binds nobody. */
  VoteReply vote(Voter mine, Candidacy asked) {
    if (mine.barred() || mine.heardLeader() || asked.term() < mine.term()) {
      return VoteReply.REFUSE;
    }
    if (isHigher(mine, asked)) {
      return VoteReply.REFUSE_AND_STAND;
    }
    boolean votedForAnother =
        asked.term() == mine.term()
            && mine.vote().filter(v -> !v.equals(asked.raftId())).isPresent();
    return votedForAnother && !asked.preVote() ? VoteReply.REFUSE : VoteReply.GRANT;
  }

  private static boolean isHigher(Voter mine, Candidacy asked) {
    return mine.lastTerm() > asked.lastTerm()
        || (mine.lastTerm() == asked.lastTerm() && mine.lastIndex() > asked.lastIndex());
  }

  /** R4: an answer counts only for the very round that asked, while nothing else happened since. */
  boolean countsVote(
      long roundTerm, boolean roundIsPreVote, long currentTerm, long answeredTerm, boolean pre) {
    long expected = roundIsPreVote ? roundTerm - 1 : roundTerm;
    return answeredTerm == roundTerm && pre == roundIsPreVote && currentTerm == expected;
  }

  /**
   * Whether a member may stand: a voter by its log may (R10 to R15). If its removal is in its log
   * but not committed, it may be needed to commit that, and stands as well, without counting itself
   * (4.2.2 of the paper).
   */
  boolean mayStand(
      String me, Collection<String> newest, Collection<String> committed, boolean barred) {
    return !barred && (newest.contains(me) || committed.contains(me));
  }

  /**
   * R19: whether a candidate asks that voter: it asks each one, reachable or not. Two that are well
   * may not see each other yet when the leader between them fails; the answer makes them reachable.
   */
  boolean asks(String voter, Collection<String> reachable) {
    return true;
  }

  /**
   * R7: never backwards, and not if the log has the snapshot's last entry: what follows that may be
   * acknowledged.
   */
  public boolean installs(LogView log, long index, long term) {
    return index > log.commitIndex() && log.termAt(index) != term;
  }

  /** R8: entries are applied one by one; a gap is a broken invariant. */
  boolean appliesNext(long applied, long index) {
    if (index > applied + 1) {
      throw new AssertionError("entry " + index + " after " + applied + " was applied");
    }
    return index == applied + 1;
  }

  /** R6: a proposal is appended by the leader of the term that it was made in, or not at all. */
  boolean appends(long proposedIn, long term, boolean leads) {
    return leads && proposedIn == term;
  }

  /** R10: why membership cannot change now; empty if it can. */
  Optional<String> refusesChange(boolean ownEntryApplied, long newestChange, long commit) {
    if (!ownEntryApplied) {
      return Optional.of("the leader has not committed an entry of its term yet: try again");
    }
    if (newestChange > commit) {
      return Optional.of("another change of the managers is not committed yet: try again");
    }
    return Optional.empty();
  }

  /** R12: a follower stops believing in a leader that it has not heard for so long. */
  boolean leaderSilent(long now, long heardAt, long silence, int place, long stagger) {
    return now - heardAt > silence + place * stagger;
  }

  /** R12: a leader stops leading when no majority, itself included, has answered for so long. */
  boolean lostMajority(
      String me, Collection<String> voters, Map<String, Long> answeredAt, long now, long silence) {
    List<String> heard =
        voters.stream()
            .filter(v -> v.equals(me) || isRecent(answeredAt.get(v), now, silence))
            .toList();
    return !isQuorum(voters, heard);
  }

  /**
   * R13: a leader's read is answered by a round that a majority of voters has answered.
   *
   * @param answered those who answered that round or a later one, the leader included
   */
  boolean confirmsRead(Collection<String> voters, Collection<String> answered) {
    return isQuorum(voters, answered);
  }

  /** R14: a member that lost a record does not stand: others may have that record. */
  boolean lacksRecord(Optional<LostRecord> lost) {
    return lost.isPresent();
  }

  /** R14: it votes as if it still had the record, which may be acknowledged. */
  Voter votesWith(LostRecord lost, Voter mine) {
    return lost.isBehind(mine.lastTerm(), mine.lastIndex())
        ? new Voter(
            mine.term(), mine.vote(), lost.term(), lost.index(), mine.heardLeader(), mine.barred())
        : mine;
  }

  /**
   * R14: a loss is settled once an entry of the present leader's own term is committed here, and
   * the log reaches to the record again or that leader is of a later term: whatever was
   * acknowledged before is then contained.
   */
  boolean settlesLoss(LostRecord lost, long claimed, long termOfCommit, long leaderTerm) {
    return termOfCommit == leaderTerm && (claimed >= lost.index() || leaderTerm > lost.term());
  }

  /**
   * R20: what the file's end or zeros cut short was never complete, so that nobody was told of it.
   */
  public boolean wasNeverComplete(boolean cutShort) {
    return cutShort;
  }

  /**
   * R21: a lost record that none of the other voters has was never acknowledged. A lost list of
   * voters is different: nobody can tell whom to ask.
   *
   * @param lacking those whose undamaged log ends before it
   */
  boolean nobodyHas(LostRecord lost, Collection<String> others, Collection<String> lacking) {
    return !lost.voters() && !others.isEmpty() && lacking.containsAll(others);
  }

  /** R15: with a raft id twice in the view nobody leads, stands or votes. */
  boolean forbidsLeaders(boolean idTwiceInView) {
    return idTwiceInView;
  }

  /**
   * R17: a member that was heard within the time of silence is reachable, also if no view shows it:
   * the views come from a coordinator that may be cut off from one of two who hear each other.
   */
  boolean reachable(long now, long heardAt, long silence) {
    return isRecent(heardAt, now, silence);
  }

  /**
   * R18: a leader that does not hear a voter steps down for a member that reaches all others: then
   * every voter has a leader.
   *
   * @param answeredAt when the voter last answered this leader, if it ever did
   */
  boolean cedes(long now, @Nullable Long answeredAt, long silence) {
    return !isRecent(answeredAt, now, silence);
  }

  /**
   * R22: a leader that lost its quorum for a while is elected again. It refuses the pre-votes of
   * others for one silence from the first of them, in whatever term, and stands itself. With two
   * voters each pause of one ends the term, and a manager that has just joined pauses often.
   *
   * @param firstAskedAt when the first pre-vote came since it stood down
   */
  boolean keepsOffice(long now, long firstAskedAt, long silence) {
    return isRecent(firstAskedAt, now, silence);
  }

  private static boolean isRecent(@Nullable Long at, long now, long silence) {
    return at != null && now - at <= silence;
  }
}

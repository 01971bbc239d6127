package dev.waggle.manager.core.raft;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rules of Raft as pure functions of a member's state and a request. The numbers R1 to R22
 * refer to docs/design/raft-rules.md; "the paper" is Ongaro's dissertation. Each is a method of its
 * own so that a test can switch it off by overriding it and see what goes wrong.
 */
public class RaftRules {
  /** The production rules. */
  public static final RaftRules ALL = new RaftRules();

  RaftRules() {}

  /** What the rules need to know of a log; indexes from 1, term -1 where it is not known. */
  public interface LogView {
    /** Returns the index just before the first entry. Its term is still known. */
    long base();

    long lastAppended();

    long commitIndex();

    long termAt(long index);
  }

  /**
   * How a follower handles an append (R1).
   *
   * @param accepted whether the entry before the first one matched
   * @param index accepted: exactly prev + count, the most that may be acknowledged; refused: the
   *     highest index that may still match
   * @param firstNew position of the first sent entry that the log does not hold; the count if there
   *     is none. The log is truncated from there
   * @param commit the commit index afterwards
   */
  public record AppendPlan(boolean accepted, long index, int firstNew, long commit) {}

  /** R1: keeps matching entries, truncates at a conflict, and acknowledges only what was sent. */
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
    while (firstNew < terms.size()
        && hasEntry(log, prevIndex + 1 + firstNew, terms.get(firstNew))) {
      firstNew++;
    }
    if (firstNew < terms.size()) {
      requireUncommitted(log, prevIndex + 1 + firstNew);
    }
    long lastSent = prevIndex + terms.size();
    long commit = Math.max(log.commitIndex(), Math.min(leaderCommit, lastSent));
    return new AppendPlan(true, lastSent, firstNew, commit);
  }

  /** Entries up to the base are committed, so they match every leader's. */
  private static boolean hasEntry(LogView log, long index, long term) {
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
  public boolean mayCommit(long index, long newestList) {
    return index >= newestList;
  }

  /**
   * R9: the acknowledgements needed to commit, including the leader's. A leader that has removed
   * itself leads until that is committed, but is not part of the majority.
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
  boolean isQuorum(Collection<String> voters, Collection<String> members) {
    return voters.stream().filter(members::contains).count() >= majority(voters);
  }

  /** A candidate's term, and the end of its log. */
  record Candidacy(String raftId, long term, long lastTerm, long lastIndex, boolean preVote) {}

  /**
   * What a voter knows when it is asked.
   *
   * @param hasLeader whether it leads or had recent contact with its leader (R12)
   * @param barred whether it may not vote at all (R15)
   */
  record Voter(
      long term,
      Optional<String> vote,
      long lastTerm,
      long lastIndex,
      boolean hasLeader,
      boolean barred) {}

  enum VoteReply {
    GRANT,
    REFUSE,
    /** The voter's log is newer, so it refuses and becomes a candidate itself. */
    REFUSE_AND_RUN
  }

  /** R3, R12: the paper's RequestVote, and its pre-vote, which binds nobody. */
  VoteReply vote(Voter self, Candidacy other) {
    if (self.barred() || self.hasLeader() || other.term() < self.term()) {
      return VoteReply.REFUSE;
    }
    if (hasNewerLog(self, other)) {
      return VoteReply.REFUSE_AND_RUN;
    }
    boolean votedForAnother =
        other.term() == self.term()
            && self.vote().filter(v -> !v.equals(other.raftId())).isPresent();
    return votedForAnother && !other.preVote() ? VoteReply.REFUSE : VoteReply.GRANT;
  }

  private static boolean hasNewerLog(Voter self, Candidacy other) {
    return self.lastTerm() > other.lastTerm()
        || (self.lastTerm() == other.lastTerm() && self.lastIndex() > other.lastIndex());
  }

  /** R4: a vote counts only for the round that requested it, and only if the term is unchanged. */
  boolean countsVote(
      long roundTerm, boolean roundIsPreVote, long currentTerm, long answeredTerm, boolean pre) {
    long expected = roundIsPreVote ? roundTerm - 1 : roundTerm;
    return answeredTerm == roundTerm && pre == roundIsPreVote && currentTerm == expected;
  }

  /**
   * A member may be a candidate if its log lists it as a voter (R10 to R15). That holds until its
   * removal is committed, since it may be needed for that commit. It then does not count its own
   * vote (4.2.2 of the paper).
   */
  boolean mayCampaign(
      String me, Collection<String> newest, Collection<String> committed, boolean barred) {
    return !barred && (newest.contains(me) || committed.contains(me));
  }

  /**
   * R19: a candidate asks every voter, reachable or not. Two healthy followers may not be connected
   * when their leader fails; the answer makes them reachable.
   */
  boolean requestsVoteFrom(String voter, Collection<String> reachable) {
    return true;
  }

  /**
   * R7: a snapshot is not installed if it is older than the commit index, or if the log has its
   * last entry: later entries may have been acknowledged.
   */
  public boolean needsSnapshot(LogView log, long index, long term) {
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
  boolean mayAppend(long proposedIn, long term, boolean leads) {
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

  /** R12: a follower gives up its leader after this timeout without a message. */
  boolean leaderSilent(long now, long contactAt, long timeout, int rank, long stagger) {
    return now - contactAt > timeout + rank * stagger;
  }

  /** R12: a leader stops leading when no majority, itself included, has answered for so long. */
  boolean lostMajority(
      String me, Collection<String> voters, Map<String, Long> answeredAt, long now, long timeout) {
    List<String> responsive =
        voters.stream()
            .filter(v -> v.equals(me) || isRecent(answeredAt.get(v), now, timeout))
            .toList();
    return !isQuorum(voters, responsive);
  }

  /**
   * R13: a leader's read is answered by a round that a majority of voters has answered.
   *
   * @param answered those who answered that round or a later one, the leader included
   */
  boolean confirmsRead(Collection<String> voters, Collection<String> answered) {
    return isQuorum(voters, answered);
  }

  /** R14: a member that lost a record cannot be a candidate: others may have that record. */
  boolean lacksRecord(Optional<LostRecord> lost) {
    return lost.isPresent();
  }

  /** R14: a member votes as if it still had its lost record, which may be acknowledged. */
  Voter withLostRecord(LostRecord lost, Voter self) {
    return lost.isAfter(self.lastTerm(), self.lastIndex())
        ? new Voter(
            self.term(), self.vote(), lost.term(), lost.index(), self.hasLeader(), self.barred())
        : self;
  }

  /**
   * R14: a lost record no longer matters once an entry of the leader's term is committed here, and
   * either the log has reached the record's index again or the leader's term is later than the
   * record's. The log then contains everything that was acknowledged.
   */
  boolean settlesLoss(LostRecord lost, long matched, long termOfCommit, long leaderTerm) {
    return termOfCommit == leaderTerm && (matched >= lost.index() || leaderTerm > lost.term());
  }

  /** R20: a record cut short by the end of the file or by zeros was never acknowledged. */
  public boolean wasNeverComplete(boolean cutShort) {
    return cutShort;
  }

  /**
   * R21: a lost record that none of the other voters has was never acknowledged. A lost list of
   * voters is different: without it, the voters to ask are unknown.
   *
   * @param lacking those whose undamaged log ends before it
   */
  boolean nobodyHas(LostRecord lost, Collection<String> others, Collection<String> lacking) {
    return !lost.voters() && !others.isEmpty() && lacking.containsAll(others);
  }

  /** R15: while a raft id is in the view twice, no member leads, is a candidate or votes. */
  boolean forbidsLeaders(boolean idTwiceInView) {
    return idTwiceInView;
  }

  /**
   * R17: a member that sent a message within the timeout is reachable, even outside the view. Views
   * come from a coordinator, which may not reach a member that this one does.
   */
  boolean reachable(long now, long contactAt, long timeout) {
    return isRecent(contactAt, now, timeout);
  }

  /**
   * R18: a leader that cannot reach a voter steps down for a member that reaches all others: then
   * every voter has a leader.
   *
   * @param answeredAt when the voter last answered this leader, if it ever did
   */
  boolean shouldYield(long now, @Nullable Long answeredAt, long timeout) {
    return !isRecent(answeredAt, now, timeout);
  }

  /**
   * R22: a leader that lost its quorum for a while is elected again. It refuses pre-votes of any
   * term for one timeout after the first, and becomes a candidate itself. Otherwise, with two
   * voters, each pause of a new and busy manager could change the leader.
   *
   * @param firstRequestAt when the first pre-vote came since it stood down
   */
  boolean hasPriority(long now, long firstRequestAt, long timeout) {
    return isRecent(firstRequestAt, now, timeout);
  }

  private static boolean isRecent(@Nullable Long at, long now, long timeout) {
    return at != null && now - at <= timeout;
  }
}

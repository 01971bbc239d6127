package dev.waggle.manager.core.raft;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * {@link RaftRules} with one rule disabled, mostly back to the library's behaviour, to prove that a
 * test detects its absence. Production code cannot disable a rule.
 */
enum WithoutRule {
  /** The library gets each append as it comes, and a heartbeat claims the whole log. */
  R1(
      new RaftRules() {
        @Override
        public AppendPlan append(
            LogView log, long prevIndex, long prevTerm, List<Long> terms, long leaderCommit) {
          return new AppendPlan(true, log.lastAppended(), 0, leaderCommit);
        }
      }),
  /** The library commits whatever a majority holds, also entries of older terms. */
  R2(
      new RaftRules() {
        @Override
        public boolean mayCommit(long index, long newestList) {
          return true;
        }
      }),
  /** A vote does not check the logs. */
  R3(
      new RaftRules() {
        @Override
        VoteReply vote(Voter mine, Candidacy asked) {
          Voter empty = new Voter(mine.term(), mine.vote(), 0, 0, mine.hasLeader(), mine.barred());
          return super.vote(empty, asked);
        }
      }),
  /** Any answer is a vote in the present round. */
  R4(
      new RaftRules() {
        @Override
        boolean countsVote(
            long roundTerm, boolean roundIsPreVote, long current, long answered, boolean pre) {
          return true;
        }
      }),
  /** A batch of events still appends proposals after the leadership has ended. */
  R6(
      new RaftRules() {
        @Override
        boolean mayAppend(long proposedIn, long term, boolean leads) {
          return true;
        }
      }),
  /** Every snapshot that comes is installed. */
  R7(
      new RaftRules() {
        @Override
        public boolean needsSnapshot(LogView log, long index, long term) {
          return true;
        }
      }),
  /** Only what is committed counts as configuration. */
  R9(
      new RaftRules() {
        @Override
        List<String> configuration(VoterHistory history, long commit) {
          return history.at(commit);
        }
      }),
  /** A leader that has removed itself counts towards the majority of the others. */
  R9_LEADER(
      new RaftRules() {
        @Override
        public int acknowledgementsNeeded(String leader, Collection<String> voters) {
          return majority(voters);
        }
      }),
  /** Membership is changed whenever asked. */
  R10(
      new RaftRules() {
        @Override
        Optional<String> refusesChange(boolean ownEntryApplied, long newestChange, long commit) {
          return Optional.empty();
        }
      }),
  /** A follower detects a lost leader only by a view change, not by a timeout. */
  R12_FOLLOWER(
      new RaftRules() {
        @Override
        boolean leaderSilent(long now, long heardAt, long silence, int place, long stagger) {
          return false;
        }
      }),
  /** A leader steps down only on a view change, not when acknowledgements stop. */
  R12_LEADER(
      new RaftRules() {
        @Override
        boolean lostMajority(
            String me,
            Collection<String> voters,
            Map<String, Long> answeredAt,
            long now,
            long silence) {
          return false;
        }
      }),
  /** A voter in contact with its leader votes for another member all the same. */
  R12_VOTER(
      new RaftRules() {
        @Override
        VoteReply vote(Voter mine, Candidacy asked) {
          return super.vote(
              new Voter(
                  mine.term(),
                  mine.vote(),
                  mine.lastTerm(),
                  mine.lastIndex(),
                  false,
                  mine.barred()),
              asked);
        }
      }),
  /** A leader answers reads without confirming its leadership. */
  R13(
      new RaftRules() {
        @Override
        boolean confirmsRead(Collection<String> voters, Collection<String> answered) {
          return true;
        }
      }),
  /** A member that lost a record stands for election like any other. */
  R14_STANDS(
      new RaftRules() {
        @Override
        boolean lacksRecord(Optional<LostRecord> lost) {
          return false;
        }
      }),
  /** A member that lost a record votes by the rest of its log. */
  R14_VOTES(
      new RaftRules() {
        @Override
        Voter withLostRecord(LostRecord lost, Voter mine) {
          return mine;
        }
      }),
  /** A duplicate raft id in the view is ignored. */
  R15(
      new RaftRules() {
        @Override
        boolean forbidsLeaders(boolean idTwiceInView) {
          return false;
        }
      }),
  /** Only members of the view count as reachable. */
  R17(
      new RaftRules() {
        @Override
        boolean reachable(long now, long heardAt, long silence) {
          return false;
        }
      }),
  /** A leader never yields because of a member that it cannot reach. */
  R18(
      new RaftRules() {
        @Override
        boolean shouldYield(long now, @Nullable Long answeredAt, long silence) {
          return false;
        }
      }),
  /** A candidate asks only the reachable voters. */
  R19(
      new RaftRules() {
        @Override
        boolean requestsVoteFrom(String voter, Collection<String> reachable) {
          return reachable.contains(voter);
        }
      }),
  /** Any record that cannot be read may have been acknowledged. */
  R20(
      new RaftRules() {
        @Override
        public boolean wasNeverComplete(boolean cutShort) {
          return false;
        }
      }),
  /** A lost record is awaited even if no other member has it. */
  R21(
      new RaftRules() {
        @Override
        boolean nobodyHas(LostRecord lost, Collection<String> others, Collection<String> lacking) {
          return false;
        }
      }),
  /** The first candidate after a pause is elected. */
  R22(
      new RaftRules() {
        @Override
        boolean hasPriority(long now, long firstAskedAt, long silence) {
          return false;
        }
      });

  final RaftRules rules;

  WithoutRule(RaftRules rules) {
    this.rules = rules;
  }
}

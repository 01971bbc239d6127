package dev.waggle.manager.core.membership.raft;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rules with one of them left out, mostly as the library judges: what a test must notice.
 * Nothing outside of tests can leave a rule out.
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
        public boolean commits(long index, long newestList) {
          return true;
        }
      }),
  /** A vote does not check the logs. */
  R3(
      new RaftRules() {
        @Override
        VoteReply vote(Voter mine, Candidacy asked) {
          Voter empty =
              new Voter(mine.term(), mine.vote(), 0, 0, mine.heardLeader(), mine.barred());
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
  /** A run of events goes on with what was proposed before its leadership ended. */
  R6(
      new RaftRules() {
        @Override
        boolean appends(long proposedIn, long term, boolean leads) {
          return true;
        }
      }),
  /** Every snapshot that comes is installed. */
  R7(
      new RaftRules() {
        @Override
        public boolean installs(LogView log, long index, long term) {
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
  /** Only a view tells that a leader is gone. */
  R12_FOLLOWER(
      new RaftRules() {
        @Override
        boolean leaderSilent(long now, long heardAt, long silence, int place, long stagger) {
          return false;
        }
      }),
  /** A leader leads until a view tells that it is alone. */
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
  /** A voter that hears its leader votes for another member all the same. */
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
  /** A leader answers reads by what it believes to be. */
  R13(
      new RaftRules() {
        @Override
        boolean confirmsRead(Collection<String> voters, Collection<String> answered) {
          return true;
        }
      }),
  /** A member that lost a record stands like any other. */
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
        Voter votesWith(LostRecord lost, Voter mine) {
          return mine;
        }
      }),
  /** A raft id twice in the view means nothing. */
  R15(
      new RaftRules() {
        @Override
        boolean forbidsLeaders(boolean idTwiceInView) {
          return false;
        }
      }),
  /** Only a view shows who is there. */
  R17(
      new RaftRules() {
        @Override
        boolean reachable(long now, long heardAt, long silence) {
          return false;
        }
      }),
  /** A leader stays, whoever it does not reach. */
  R18(
      new RaftRules() {
        @Override
        boolean cedes(long now, @Nullable Long answeredAt, long silence) {
          return false;
        }
      }),
  /** A candidate asks only the reachable voters. */
  R19(
      new RaftRules() {
        @Override
        boolean asks(String voter, Collection<String> reachable) {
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
  /** A lost record counts until somebody brings it back. */
  R21(
      new RaftRules() {
        @Override
        boolean nobodyHas(LostRecord lost, Collection<String> others, Collection<String> lacking) {
          return false;
        }
      }),
  /** Whoever asks first after a pause is elected. */
  R22(
      new RaftRules() {
        @Override
        boolean keepsOffice(long now, long firstAskedAt, long silence) {
          return false;
        }
      });

  final RaftRules rules;

  WithoutRule(RaftRules rules) {
    this.rules = rules;
  }
}

package dev.waggle.manager.core.raft;

import java.util.Set;
import java.util.TreeSet;

/** One round of votes that this member asked for. */
final class Ballot {
  private final long term;
  private final boolean preVote;
  private final RaftRules rules;
  private final Set<String> granted = new TreeSet<>();

  /**
   * @param term the candidate's term; in a pre-vote, the term that it would enter
   */
  Ballot(long term, boolean preVote, String me, RaftRules rules) {
    this.term = term;
    this.preVote = preVote;
    this.rules = rules;
    granted.add(me);
  }

  long term() {
    return term;
  }

  boolean preVote() {
    return preVote;
  }

  /** Counts an answer if it belongs to this round and term ({@link RaftRules} R4). */
  void onAnswer(String from, long currentTerm, RaftMessage.VoteAnswer answer) {
    if (answer.granted()
        && rules.countsVote(term, preVote, currentTerm, answer.roundTerm(), answer.preVote())) {
      granted.add(from);
    }
  }

  Set<String> granted() {
    return granted;
  }
}

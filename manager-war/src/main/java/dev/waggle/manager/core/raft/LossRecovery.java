package dev.waggle.manager.core.raft;

import dev.waggle.manager.core.raft.RaftMessage.LogEnd;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * How a member that lost its last log record takes part in elections, and learns from the other
 * voters whether they have that record ({@link RaftRules} R14, R21). Confined to the node's thread.
 */
final class LossRecovery {
  private final String me;
  private final RaftLog log;
  private final RaftRules rules;

  /** The members that reported, since this start, a log that ends before the lost record. */
  private final Set<String> lacking = new TreeSet<>();

  /** By member, the name of the record that it lost, as of its last answer. */
  private final Map<String, String> peerLosses = new TreeMap<>();

  LossRecovery(String me, RaftLog log, RaftRules rules) {
    this.me = me;
    this.log = log;
    this.rules = rules;
  }

  boolean forbidsCampaign() {
    return rules.lacksRecord(log.lostRecord());
  }

  /** Returns the lost record's name for {@code --accept-cut}, or an empty string. */
  String name() {
    return log.lostRecord().map(LostRecord::name).orElse("");
  }

  /** Returns the name of each member's lost record, including this member's. */
  Map<String, String> lostRecords() {
    Map<String, String> lostRecords = new TreeMap<>(peerLosses);
    log.lostRecord().ifPresent(lost -> lostRecords.put(me, lost.name()));
    return lostRecords;
  }

  /** Forgets the other members' losses, which the leader will repair. */
  void onLeaderFound() {
    peerLosses.clear();
  }

  /** Called when this member's log matches the current leader's up to the index. */
  void onMatch(long index) {
    long termOfCommit = log.termAt(log.commitIndex());
    if (log.lostRecord()
        .filter(lost -> rules.settlesLoss(lost, index, termOfCommit, log.currentTerm()))
        .isPresent()) {
      log.clearLost();
    }
  }

  /** Where this member's log ends, if it is undamaged. */
  Optional<LogEnd> logEnd() {
    long last = log.lastAppended();
    return log.lostRecord().isPresent()
        ? Optional.empty()
        : Optional.of(new LogEnd(log.termAt(last), last));
  }

  /**
   * Returns a pre-vote request that only serves to learn where the others' logs end. A learner that
   * is about to become a voter would not reveal that by itself. The request claims the lost record,
   * so that no member concludes that this one never had it. Granted votes are ignored.
   */
  Optional<RaftMessage.VoteRequest> logEndProbe(RaftRules.Voter self) {
    return log.lostRecord().filter(lost -> !lost.voters()).isPresent()
        ? Optional.of(
            new RaftMessage.VoteRequest(self.term() + 1, self.lastTerm(), self.lastIndex(), true))
        : Optional.empty();
  }

  void onVoteAnswer(String from, RaftMessage.VoteAnswer m, Collection<String> voters) {
    m.end().ifPresent(end -> onLogEnd(from, end, voters));
    if (m.lost().isEmpty()) {
      peerLosses.remove(from);
    } else {
      peerLosses.put(from, m.lost());
    }
  }

  RaftRules.Voter withLostRecord(RaftRules.Voter self) {
    return log.lostRecord().map(lost -> rules.withLostRecord(lost, self)).orElse(self);
  }

  /**
   * Learns the end of another member's log from its vote request or its {@link #logEndProbe}.
   *
   * @param voters includes those whose removal is not committed, because a leader that is removing
   *     itself may still count this member's acknowledgement of the lost record
   */
  void onVoteRequest(String from, RaftMessage.VoteRequest m, Collection<String> voters) {
    onLogEnd(from, new LogEnd(m.lastTerm(), m.lastIndex()), voters);
  }

  /**
   * Abandons the record once all other voters lack it. That is safe, because a leader that could
   * still commit it would have it, and no message from before this member's restart can arrive.
   */
  private void onLogEnd(String from, LogEnd end, Collection<String> voters) {
    Optional<LostRecord> lost = log.lostRecord();
    if (lost.isEmpty()) {
      return;
    }
    if (lost.get().isAfter(end.term(), end.index())) {
      lacking.add(from);
    } else {
      lacking.remove(from);
    }
    List<String> others = voters.stream().filter(v -> !v.equals(me)).toList();
    if (rules.nobodyHas(lost.get(), others, lacking)) {
      log.abandonLost("no other manager has it, so it was never acknowledged");
    }
  }
}

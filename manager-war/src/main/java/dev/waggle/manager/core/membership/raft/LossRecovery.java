package dev.waggle.manager.core.membership.raft;

import dev.waggle.manager.core.membership.raft.RaftMessage.LogEnd;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * How a member that lost its last record takes part in elections, and learns from the other voters
 * whether they have that record (R14, R21). Confined to the node's thread.
 */
final class LossRecovery {
  private final String me;
  private final RaftLog log;
  private final RaftRules rules;

  /** Members whose log ends before the record, as they said since this member started. */
  private final Set<String> lacking = new TreeSet<>();

  /** By member, the name of the record that it lost, as of its last answer. */
  private final Map<String, String> ofOthers = new TreeMap<>();

  LossRecovery(String me, RaftLog log, RaftRules rules) {
    this.me = me;
    this.log = log;
    this.rules = rules;
  }

  boolean forbidsToStand() {
    return rules.lacksRecord(log.lost());
  }

  /** Empty if nothing is lost. */
  String name() {
    return log.lost().map(LostRecord::name).orElse("");
  }

  /** Per member that lost its last record, this one included, the name that accepts it. */
  Map<String, String> known() {
    Map<String, String> known = new TreeMap<>(ofOthers);
    log.lost().ifPresent(lost -> known.put(me, lost.name()));
    return known;
  }

  /** The leader sends others again what they lost. */
  void leaderFound() {
    ofOthers.clear();
  }

  /** This member's log matches that of the present term's leader up to an index. */
  void matched(long index) {
    long termOfCommit = log.termAt(log.commitIndex());
    if (log.lost()
        .filter(lost -> rules.settlesLoss(lost, index, termOfCommit, log.currentTerm()))
        .isPresent()) {
      log.lossSettled();
    }
  }

  /** Where this member's log ends, if it is undamaged. */
  Optional<LogEnd> end() {
    long last = log.lastAppended();
    return log.lost().isPresent()
        ? Optional.empty()
        : Optional.of(new LogEnd(log.termAt(last), last));
  }

  /**
   * What this member asks instead of standing: a learner that is about to vote never stands, and
   * would not say where its log ends. It asks as if it still had the record, so that nobody takes
   * it for one that never had it; what it is granted counts for nothing.
   *
   * @param mine what it votes with
   */
  Optional<RaftMessage.VoteRequest> question(RaftRules.Voter mine) {
    return log.lost()
        .filter(lost -> !lost.voters())
        .map(
            lost ->
                new RaftMessage.VoteRequest(
                    mine.term() + 1, mine.lastTerm(), mine.lastIndex(), true));
  }

  void answered(String from, RaftMessage.VoteAnswer m, Collection<String> voters) {
    m.end().ifPresent(end -> told(from, end, voters));
    if (m.lost().isEmpty()) {
      ofOthers.remove(from);
    } else {
      ofOthers.put(from, m.lost());
    }
  }

  RaftRules.Voter complete(RaftRules.Voter mine) {
    return log.lost().map(lost -> rules.votesWith(lost, mine)).orElse(mine);
  }

  /**
   * A candidate tells where its undamaged log ends, and a {@link #question} where a damaged one
   * ended.
   *
   * @param voters all since the committed configuration: a leader that removes itself goes on until
   *     that is committed, and counts what this member acknowledged before it lost the record
   */
  void asked(String from, RaftMessage.VoteRequest m, Collection<String> voters) {
    told(from, new LogEnd(m.lastTerm(), m.lastIndex()), voters);
  }

  /**
   * The leader that may still count this member's acknowledgement has the record itself, and its
   * messages to this member before the restart do not arrive: so it never says that it lacks the
   * record.
   */
  private void told(String from, LogEnd end, Collection<String> voters) {
    Optional<LostRecord> lost = log.lost();
    if (lost.isEmpty()) {
      return;
    }
    if (lost.get().isBehind(end.term(), end.index())) {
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

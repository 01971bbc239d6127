package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;

/**
 * A round whose transactions are being written to the log, one at a time.
 *
 * <ul>
 *   <li>next → under way: the transaction is proposed
 *   <li>under way → applied: it is committed and applied here
 *   <li>applied → next: another transaction follows; clients are answered after the first
 *   <li>under way → lost: the outcome is unknown, so nothing more is decided in this term
 * </ul>
 */
final class InFlightRound {
  private final long term;
  private final Deque<Transaction> parts;
  private final List<WaitingCommand<?>> waiting;
  private final boolean isSplit;
  private long number;
  private long sinceMillis;
  private OptionalLong committedIndex = OptionalLong.empty();
  private boolean underWay;
  private boolean outcomeUnknown;

  InFlightRound(long term, List<Transaction> parts, List<WaitingCommand<?>> waiting) {
    this.term = term;
    this.parts = new ArrayDeque<>(parts);
    this.waiting = waiting;
    this.isSplit = parts.size() > 1;
  }

  /** Returns whether the round needs more than one log entry. */
  boolean isSplit() {
    return isSplit;
  }

  long term() {
    return term;
  }

  long number() {
    return number;
  }

  List<WaitingCommand<?>> waiting() {
    return waiting;
  }

  boolean hasNext() {
    return !underWay && !parts.isEmpty();
  }

  Proposal propose(long proposal, long nowMillis) {
    number = proposal;
    sinceMillis = nowMillis;
    underWay = true;
    committedIndex = OptionalLong.empty();
    return new Proposal(proposal, parts.removeFirst());
  }

  /** Restarts the timeout when the proposal reaches the log, to exclude the time to decide. */
  void onSent(long proposal, long nowMillis) {
    if (number == proposal) {
      sinceMillis = nowMillis;
    }
  }

  void onCommitted(long index) {
    committedIndex = OptionalLong.of(index);
  }

  /** Advances if the current transaction is applied. Returns whether the round is complete. */
  boolean onApplied(long appliedIndex) {
    if (!underWay || committedIndex.isEmpty() || committedIndex.getAsLong() > appliedIndex) {
      return false;
    }
    underWay = false;
    waiting.forEach(WaitingCommand::complete);
    return parts.isEmpty();
  }

  void rejectAll(Rejection rejection) {
    waiting.forEach(one -> one.reject(rejection));
  }

  void onOutcomeUnknown() {
    outcomeUnknown = true;
    rejectAll(LeaderErrors.DEADLINE);
  }

  boolean isOutcomeUnknown() {
    return outcomeUnknown;
  }

  /** Returns when the leader must step down without an outcome; at once if it is unknown. */
  long stepDownAt(ControlLimits limits) {
    if (!underWay) {
      return Long.MAX_VALUE;
    }
    return outcomeUnknown ? sinceMillis : sinceMillis + limits.stepDownAfterMillis();
  }
}

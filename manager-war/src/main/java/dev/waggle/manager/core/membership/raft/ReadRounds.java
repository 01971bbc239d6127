package dev.waggle.manager.core.membership.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * ReadIndex ({@link RaftRules} R13): a read notes the commit index, up to which a leader has always
 * applied, and a majority confirms the leader in a round that is sent after the read came. Reads
 * that come while a round is on its way wait for the next. Confined to the node's thread.
 */
final class ReadRounds {
  private List<Callback<Long>> waiting = new ArrayList<>();
  private List<Callback<Long>> asked = List.of();
  private long round;
  private long index;

  void add(Callback<Long> read) {
    waiting.add(read);
  }

  /** Starts a round if reads wait and none is on its way. */
  void start(long commitIndex, LongSupplier newRound) {
    if (waiting.isEmpty() || !asked.isEmpty()) {
      return;
    }
    asked = waiting;
    waiting = new ArrayList<>();
    index = commitIndex;
    round = newRound.getAsLong();
  }

  boolean onItsWay() {
    return !asked.isEmpty();
  }

  long round() {
    return round;
  }

  void confirmed() {
    List<Callback<Long>> answered = asked;
    asked = List.of();
    answered.forEach(read -> read.done(index));
  }

  void fail(Supplier<? extends RuntimeException> why) {
    List<Callback<Long>> all = new ArrayList<>(waiting);
    all.addAll(asked);
    waiting = new ArrayList<>();
    asked = List.of();
    all.forEach(read -> read.failed(why.get()));
  }
}

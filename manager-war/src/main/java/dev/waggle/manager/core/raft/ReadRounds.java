package dev.waggle.manager.core.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Serves linearizable reads by ReadIndex ({@link RaftRules} R13). A read gets the commit index once
 * a majority has confirmed the leader in a heartbeat round that started after the read arrived. So
 * reads that arrive during a round wait for the next. Confined to the node's thread.
 */
final class ReadRounds {
  private List<Callback<Long>> waiting = new ArrayList<>();
  private List<Callback<Long>> inFlight = List.of();
  private long round;
  private long index;

  void add(Callback<Long> read) {
    waiting.add(read);
  }

  /** Starts a round if reads are waiting and no round is in flight. */
  void start(long commitIndex, LongSupplier newRound) {
    if (waiting.isEmpty() || !inFlight.isEmpty()) {
      return;
    }
    inFlight = waiting;
    waiting = new ArrayList<>();
    index = commitIndex;
    round = newRound.getAsLong();
  }

  boolean isInFlight() {
    return !inFlight.isEmpty();
  }

  long round() {
    return round;
  }

  void onConfirmed() {
    List<Callback<Long>> answered = inFlight;
    inFlight = List.of();
    answered.forEach(read -> read.done(index));
  }

  void fail(Supplier<? extends RuntimeException> why) {
    List<Callback<Long>> all = new ArrayList<>(waiting);
    all.addAll(inFlight);
    waiting = new ArrayList<>();
    inFlight = List.of();
    all.forEach(read -> read.failed(why.get()));
  }
}

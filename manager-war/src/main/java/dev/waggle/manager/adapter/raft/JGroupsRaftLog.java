package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.core.raft.CommittedEntry;
import dev.waggle.manager.core.raft.NotLeaderException;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.manager.core.state.decision.Outcome;
import dev.waggle.manager.core.state.decision.ProposalLog;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** A {@link ProposalLog} on a Raft group: encodes transactions and reports their outcomes. */
public final class JGroupsRaftLog implements ProposalLog {
  private final RaftGroup group;
  private final OwnEntries ownEntries;
  private final LongPredicate isVoid;

  /**
   * @param isVoid whether the entry applied here at that index had no effect
   */
  public JGroupsRaftLog(RaftGroup group, OwnEntries ownEntries, LongPredicate isVoid) {
    this.group = group;
    this.ownEntries = ownEntries;
    this.isVoid = isVoid;
  }

  @Override
  public void propose(Transaction tx, Consumer<Outcome> whenDone) {
    if (tx.isEmpty()) {
      confirmLeadership(tx.term(), whenDone);
      return;
    }
    byte[] entry = ownEntries.encode(tx);
    if (entry.length > EntryCodec.ENTRY_LIMIT) {
      whenDone.accept(
          new Outcome.NotDone("the entry has " + entry.length + " bytes, the limit is 2 MiB"));
      return;
    }
    group
        .propose(tx.term(), entry)
        .whenComplete((done, failure) ->
            whenDone.accept(failure == null ? committed(done) : failed(failure)));
  }

  private void confirmLeadership(long term, Consumer<Outcome> whenDone) {
    group
        .readIndex(term)
        .whenComplete((index, failure) ->
            whenDone.accept(
                failure == null
                    ? new Outcome.Committed(index)
                    : new Outcome.NotDone(String.valueOf(failure.getMessage()))));
  }

  private Outcome committed(CommittedEntry done) {
    return isVoid.test(done.index())
        ? new Outcome.Void(done.index(), "the state changed before the entry was committed")
        : new Outcome.Committed(done.index());
  }

  private static Outcome failed(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException c && c.getCause() != null ? c.getCause() : failure;
    String why = String.valueOf(cause.getMessage());
    return cause instanceof NotLeaderException
        ? new Outcome.NotDone(why)
        : new Outcome.Unknown(why);
  }
}

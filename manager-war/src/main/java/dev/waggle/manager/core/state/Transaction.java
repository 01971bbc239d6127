package dev.waggle.manager.core.state;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Effects that commit together: the payload of one log entry.
 *
 * @param term the term in which the leader decided; an entry of another term is void
 * @param clusterMillis cluster time of the decision, in milliseconds; never goes back
 * @param answered forwarded requests that this transaction answers
 * @param decidedAt the leader's wall clock, for display; entries of the first versions have none
 */
@RecordBuilder
public record Transaction(
    long term,
    long clusterMillis,
    List<AnsweredRequest> answered,
    List<Change> changes,
    Optional<Instant> decidedAt)
    implements TransactionBuilder.With {
  public Transaction {
    answered = List.copyOf(answered);
    changes = List.copyOf(changes);
  }

  public Transaction(
      long term, long clusterMillis, List<AnsweredRequest> answered, List<Change> changes) {
    this(term, clusterMillis, answered, changes, Optional.empty());
  }

  public boolean isEmpty() {
    return changes.isEmpty() && answered.isEmpty();
  }

  public Transaction withDecidedAt(Instant wallClock) {
    return withDecidedAt(Optional.of(wallClock));
  }
}

package dev.waggle.manager.core.state;

import dev.waggle.model.meta.Version;
import dev.waggle.model.object.StoredObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Applies committed entries. Deterministic: every replica applies an entry, or every replica
 * ignores it as stale (void). No content of an entry causes an exception.
 */
public final class StateReducer {
  private StateReducer() {}

  /**
   * The state after the entry.
   *
   * @param index log index of the entry; the version of every object that it changes
   * @param term the log's own term of the entry
   */
  public static Applied apply(ClusterState state, long index, long term, Transaction tx) {
    if (index <= state.appliedIndex()) {
      throw new AssertionError("entry " + index + " after " + state.appliedIndex());
    }
    List<Optional<StoredObject>> stored =
        tx.changes().stream().map(change -> storedObject(state, change)).toList();
    Optional<String> reason = voidReason(stored, term, tx);
    StateBuilder next = new StateBuilder(state);
    next.moveTo(index, term, tx.clusterMillis());
    if (reason.isPresent()) {
      return new Applied(next.build(), reason, List.of(), tx.decidedAt());
    }
    next.recordAnswers(tx.answered());
    List<ClusterEvent> events = new ArrayList<>(tx.changes().size());
    Set<ObjectRef> changed = new HashSet<>();
    SharedNetworks networks = new SharedNetworks();
    for (int i = 0; i < tx.changes().size(); i++) {
      Change change = tx.changes().get(i);
      ObjectRef ref = change.ref();
      Optional<StoredObject> before = changed.add(ref) ? stored.get(i) : next.build().find(ref);
      Optional<StoredObject> after = after(change, index).map(networks::intern);
      next.change(before, after);
      events.add(new ClusterEvent(index, ref, before, after, change.by()));
    }
    return new Applied(next.build(), Optional.empty(), events, tx.decidedAt());
  }

  /** Advances the state past an entry without a transaction, such as a list of voters. */
  public static ClusterState skip(ClusterState state, long index, long term) {
    return state.movedTo(index, term, state.clusterMillis());
  }

  private static Optional<StoredObject> storedObject(ClusterState state, Change change) {
    return change instanceof Change.Put put
        ? state.current(put.object())
        : state.find(change.ref());
  }

  private static Optional<StoredObject> after(Change change, long index) {
    return change instanceof Change.Put put
        ? Optional.of(put.ref().kind().table.withVersion(put.object(), new Version(index)))
        : Optional.empty();
  }

  private static Optional<String> voidReason(
      List<Optional<StoredObject>> stored, long term, Transaction tx) {
    if (tx.term() != term) {
      return Optional.of("decided in term " + tx.term() + ", committed in term " + term);
    }
    for (int i = 0; i < stored.size(); i++) {
      Change change = tx.changes().get(i);
      long version = Change.versionOf(stored.get(i));
      if (version != change.priorVersion()) {
        return Optional.of(
            change.ref() + " has version " + version + ", not " + change.priorVersion());
      }
    }
    return Optional.empty();
  }
}

package dev.waggle.manager.core.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Tracks proposals until their outcome is known. A draft is not in the log yet, so its failure is
 * definite. A pending proposal succeeds if the entry applied at its index has its term. After a
 * loss of leadership it times out as unknown. Confined to the node's thread.
 */
final class PendingProposals {
  private record Draft(LogEntry entry, long deadline, Callback<CommittedEntry> done) {}

  private record Pending(
      long term, boolean isChange, long deadline, Callback<CommittedEntry> done) {}

  private final List<Draft> drafts = new ArrayList<>();
  private final TreeMap<Long, Pending> pending = new TreeMap<>();

  void addDraft(LogEntry entry, long deadline, Callback<CommittedEntry> done) {
    drafts.add(new Draft(entry, deadline, done));
  }

  boolean hasDrafts() {
    return !drafts.isEmpty();
  }

  /** Returns all drafts as entries from index {@code first} on, and makes them pending. */
  List<LogEntry> drainDrafts(long first) {
    List<LogEntry> entries = new ArrayList<>();
    long index = first;
    for (Draft draft : drafts) {
      entries.add(draft.entry());
      Pending earlier =
          pending.put(
              index,
              new Pending(
                  draft.entry().term(), draft.entry().internal(), draft.deadline(), draft.done()));
      if (earlier != null) {
        failAsUnknown(index, earlier); // from an earlier term, and truncated since
      }
      index++;
    }
    drafts.clear();
    return entries;
  }

  /** Fails the drafts whose term matches. */
  void failDrafts(LongPredicate ofTerm, Supplier<? extends RuntimeException> why) {
    if (drafts.isEmpty()) {
      return;
    }
    List<Draft> failed = drafts.stream().filter(d -> ofTerm.test(d.entry().term())).toList();
    drafts.removeIf(d -> ofTerm.test(d.entry().term()));
    failed.forEach(d -> d.done().failed(why.get()));
  }

  /** Answers the pending proposals up to the applied index. */
  void onApplied(long upTo, RaftRules.LogView log) {
    while (!pending.isEmpty() && pending.firstKey() <= upTo) {
      Map.Entry<Long, Pending> next = pending.pollFirstEntry();
      answer(next.getKey(), next.getValue(), log);
    }
  }

  private static void answer(long index, Pending proposal, RaftRules.LogView log) {
    long term = log.termAt(index);
    if (index <= log.base()) {
      failAsUnknown(index, proposal); // a snapshot covers the index, so the entry's term is unknown
    } else if (proposal.term() == term) {
      proposal.done().done(new CommittedEntry(index, term));
    } else {
      proposal
          .done()
          .failed(
              new NotLeaderException(
                  "entry %d of term %d was replaced by one of term %d"
                      .formatted(index, proposal.term(), term)));
    }
  }

  /**
   * Times out voter changes, and proposals of terms that this member no longer leads. Others keep
   * waiting: an unknown outcome would end the term, and the control plane has its own timeouts.
   *
   * @param leadsIn whether this member still leads in a term
   */
  void tick(long now, LongPredicate leadsIn) {
    if (pending.isEmpty()) {
      return;
    }
    List<Long> expired =
        pending.entrySet().stream()
            .filter(e -> now >= e.getValue().deadline())
            .filter(e -> e.getValue().isChange() || !leadsIn.test(e.getValue().term()))
            .map(Map.Entry::getKey)
            .toList();
    expired.forEach(index -> failAsUnknown(index, Objects.requireNonNull(pending.remove(index))));
  }

  void close() {
    while (!pending.isEmpty()) {
      Map.Entry<Long, Pending> next = pending.pollFirstEntry();
      failAsUnknown(next.getKey(), next.getValue());
    }
  }

  private static void failAsUnknown(long index, Pending entry) {
    entry
        .done()
        .failed(
            new OutcomeUnknownException(
                "it is unknown whether entry %d of term %d will commit"
                    .formatted(index, entry.term())));
  }
}

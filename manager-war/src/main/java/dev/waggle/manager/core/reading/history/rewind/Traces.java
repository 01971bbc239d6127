package dev.waggle.manager.core.reading.history.rewind;

import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.ObjectRef;
import dev.waggle.manager.core.state.Rejection;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The objects that changed after a requested time, found by reading the history backwards. Reading
 * continues until each has its last earlier row. Objects created later are dropped at their
 * creation row, so memory is bounded by the objects that existed at one time.
 */
public final class Traces {
  /** Twice what a history holds by default. */
  public static final int MAX_ROWS = 200_000;

  private static final Map<String, ObjectKind> KINDS =
      Map.of(
          "node", ObjectKind.NODE,
          "network", ObjectKind.NETWORK,
          "secret", ObjectKind.SECRET,
          "config", ObjectKind.CONFIG,
          "service", ObjectKind.SERVICE,
          "task", ObjectKind.TASK);

  private final ClusterState current;
  private final Instant at;
  private final Map<ObjectRef, Trace> changed = new LinkedHashMap<>();
  private final List<ObjectRef> created = new ArrayList<>();
  private Optional<Instant> oldest = Optional.empty();
  private boolean reachedTime;
  private boolean gapSince;
  private int rowsSince;
  private int unresolved;

  private Traces(ClusterState current, Instant at) {
    this.current = current;
    this.at = at;
  }

  /**
   * Reads only as many rows as needed.
   *
   * @param newestFirst the rows up to the last entry of {@code current}
   */
  public static Traces read(ClusterState current, Instant at, Iterator<HistoryRow> newestFirst) {
    Traces traces = new Traces(current, at);
    boolean more = true;
    for (int read = 0; more && read < MAX_ROWS && newestFirst.hasNext(); read++) {
      more = traces.addRow(newestFirst.next());
    }
    return traces;
  }

  /** Returns whether to read on. Log order decides, since leaders' clocks may disagree. */
  private boolean addRow(HistoryRow row) {
    oldest = Optional.of(row.at());
    if (!reachedTime && row.at().isAfter(at)) {
      addLater(row);
      return true;
    }
    if (!reachedTime) {
      reachedTime = true;
      unresolved = changed.size();
    }
    if (ref(row).map(changed::get).filter(trace -> trace.addEarlier(row)).isPresent()) {
      unresolved--;
    }
    // A row from before a gap need not be the object's last.
    return unresolved > 0 && !row.type().equals(HistoryRow.GAP_TYPE);
  }

  private void addLater(HistoryRow row) {
    rowsSince++;
    gapSince |= row.type().equals(HistoryRow.GAP_TYPE);
    ref(row)
        .ifPresent(ref -> {
          if (row.isCreation()) {
            changed.remove(ref);
            current.find(ref).ifPresent(_ -> created.add(ref));
          } else {
            changed.computeIfAbsent(ref, _ -> new Trace(row)).addLater(row);
          }
        });
  }

  private static Optional<ObjectRef> ref(HistoryRow row) {
    return Optional.ofNullable(KINDS.get(row.type())).map(kind -> new ObjectRef(kind, row.id()));
  }

  /** Returns a rejection if the history does not go back to the requested time. */
  Optional<Rejection> refusal() {
    if (reachedTime) {
      return Optional.empty();
    }
    if (oldest.isEmpty()) {
      return Optional.of(
          Rejection.badParameter("this manager has no history yet: use another manager"));
    }
    String first =
        oldest.get().minusNanos(1).truncatedTo(ChronoUnit.SECONDS).plusSeconds(1).toString();
    return Optional.of(
        Rejection.badParameter(
            rowsSince == MAX_ROWS
                ? "more than "
                    + MAX_ROWS
                    + " changes have happened since then: use "
                    + first
                    + " or later"
                : "the history of this manager begins at " + first + ": use a later time"));
  }

  /** Returns the objects of a kind that existed at the requested time and changed since. */
  List<Trace> of(ObjectKind kind) {
    return changed.entrySet().stream()
        .filter(one -> one.getKey().kind() == kind)
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Returns the existing objects that were created after the requested time. */
  List<ObjectRef> created() {
    return created;
  }

  ClusterState current() {
    return current;
  }

  Instant at() {
    return at;
  }

  boolean hasGapSince() {
    return gapSince;
  }

  boolean hasLaterRows() {
    return rowsSince > 0;
  }
}

package dev.waggle.manager.core.reading.history.rewind;

import dev.waggle.manager.core.reading.history.ChangedPart;
import dev.waggle.manager.core.reading.history.HistoryRow;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The history of one object that changed after the requested time. Add rows newest first. */
final class Trace {
  private final Map<String, String> earlierValues = new TreeMap<>();
  private final SortedSet<String> otherParts = new TreeSet<>();
  private HistoryRow nextRow;
  private Optional<HistoryRow> before = Optional.empty();

  Trace(HistoryRow newest) {
    nextRow = newest;
    addLater(newest);
  }

  /** Adds a row from after the requested time. */
  void addLater(HistoryRow row) {
    nextRow = row;
    for (ChangedPart part : ChangedPart.of(row)) {
      part.from()
          .ifPresentOrElse(
              value -> earlierValues.put(part.name(), value), () -> otherParts.add(part.kind()));
    }
  }

  /** Adds a row from before the requested time. Returns whether it is the first such row. */
  boolean addEarlier(HistoryRow row) {
    boolean first = before.isEmpty();
    before = before.or(() -> Optional.of(row));
    return first;
  }

  /** Returns the first row after the requested time. */
  HistoryRow nextRow() {
    return nextRow;
  }

  /** Returns the row that shows the object then: the last earlier row, or else its removal. */
  Optional<HistoryRow> pastRow() {
    return before.or(() -> Optional.of(nextRow).filter(HistoryRow::isRemoval));
  }

  String name() {
    return pastRow().orElse(nextRow).facts().name().orElse("");
  }

  /** Returns the time of the last change before the requested time, if known. */
  Optional<Instant> changedAt() {
    return before.map(HistoryRow::at);
  }

  /** Returns the earlier value of a part that has changed since. */
  Optional<String> valueOf(String part) {
    return Optional.ofNullable(earlierValues.get(part));
  }

  /** Returns the changed parts whose earlier values were not recorded. */
  SortedSet<String> otherParts() {
    return otherParts;
  }
}

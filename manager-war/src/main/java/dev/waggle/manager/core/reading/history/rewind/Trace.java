package dev.waggle.manager.core.reading.history.rewind;

import dev.waggle.manager.core.reading.history.ChangedPart;
import dev.waggle.manager.core.reading.history.HistoryRow;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the history tells of one object that has changed since a moment. Told rows newest first. */
final class Trace {
  private final Map<String, String> earlierValues = new TreeMap<>();
  private final SortedSet<String> otherParts = new TreeSet<>();
  private HistoryRow after;
  private Optional<HistoryRow> before = Optional.empty();

  Trace(HistoryRow newest) {
    after = newest;
    since(newest);
  }

  /** A row from after the moment. */
  void since(HistoryRow row) {
    after = row;
    for (ChangedPart part : ChangedPart.of(row)) {
      part.from()
          .ifPresentOrElse(
              value -> earlierValues.put(part.name(), value), () -> otherParts.add(part.name()));
    }
  }

  /** A row from before the moment; whether it is the first. */
  boolean until(HistoryRow row) {
    boolean first = before.isEmpty();
    before = before.or(() -> Optional.of(row));
    return first;
  }

  /** The first row after the moment. */
  HistoryRow after() {
    return after;
  }

  /** The row that shows the object as it was; a removal shows it as it was last. */
  Optional<HistoryRow> then() {
    return before.or(() -> Optional.of(after).filter(HistoryRow::isRemoval));
  }

  String name() {
    return then().orElse(after).facts().name().orElse("");
  }

  /** When it was changed last before the moment, if that is known. */
  Optional<Instant> changedAt() {
    return before.map(HistoryRow::at);
  }

  /** The value at the moment of a part that has changed since. */
  Optional<String> valueOf(String part) {
    return Optional.ofNullable(earlierValues.get(part));
  }

  /** The parts that have changed since, and whose values no row has. */
  SortedSet<String> otherParts() {
    return otherParts;
  }
}

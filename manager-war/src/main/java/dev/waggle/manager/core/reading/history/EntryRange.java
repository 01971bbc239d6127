package dev.waggle.manager.core.reading.history;

import java.util.ArrayList;
import java.util.List;

/** An inclusive range of log indexes. It is empty if {@code last < first}. */
public record EntryRange(long first, long last) {
  /** Returns the log entries that a gap row marks as missing. */
  public static EntryRange ofGap(HistoryRow gap) {
    return new EntryRange(gap.key().index(), gap.lastOfGap());
  }

  public boolean isEmpty() {
    return last < first;
  }

  public EntryRange intersect(EntryRange other) {
    return new EntryRange(Math.max(first, other.first), Math.min(last, other.last));
  }

  /** Returns the non-empty ranges that remain after removing the sorted {@code holes}. */
  public List<EntryRange> without(List<EntryRange> holes) {
    List<EntryRange> left = new ArrayList<>();
    long next = first;
    for (EntryRange hole : holes) {
      left.add(new EntryRange(next, Math.min(last, hole.first - 1)));
      next = Math.max(next, hole.last + 1);
    }
    left.add(new EntryRange(next, last));
    return left.stream().filter(range -> !range.isEmpty()).toList();
  }
}

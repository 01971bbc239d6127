package dev.waggle.manager.core.reading.history;

import java.util.ArrayList;
import java.util.List;

/** Entries of a log, both ends included. It is empty if it ends before it begins. */
public record EntryRange(long first, long last) {
  /** The entries that a gap's row stands for. */
  public static EntryRange ofGap(HistoryRow gap) {
    return new EntryRange(gap.key().index(), gap.lastOfGap());
  }

  public boolean isEmpty() {
    return last < first;
  }

  /** The entries that are in both. */
  public EntryRange within(EntryRange other) {
    return new EntryRange(Math.max(first, other.first), Math.min(last, other.last));
  }

  /**
   * What is left around the holes, in order, none of it empty.
   *
   * @param holes in the order of the log
   */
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

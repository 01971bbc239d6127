package dev.waggle.manager.core.allocate;

import dev.waggle.manager.core.state.Holding;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PrimitiveIterator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * The free numbers of one space, for one round, which looks at each at most once. Those that rest
 * come last, the oldest first: nobody waits while something is free.
 */
final class NumberPool {
  private final String space;
  private final PrimitiveIterator.OfLong candidates;
  private final LongPredicate isFree;
  private final Quarantine quarantine;
  private final Queue<Quarantined> passed =
      new PriorityQueue<>(
          Comparator.comparingLong(Quarantined::sinceMillis)
              .thenComparingLong(Quarantined::number));
  private Optional<NumberPool> reserve = Optional.empty();
  private OptionalLong next = OptionalLong.empty();

  private record Quarantined(long sinceMillis, long number) {}

  /**
   * @param candidates in the order in which they are handed out
   */
  NumberPool(String space, LongStream candidates, LongPredicate isFree, Quarantine quarantine) {
    this.space = space;
    this.candidates = candidates.iterator();
    this.isFree = isFree;
    this.quarantine = quarantine;
  }

  /** Goes on with the other pool when even its quarantined numbers are taken. */
  NumberPool before(NumberPool other) {
    reserve = Optional.of(other);
    return this;
  }

  boolean hasNext() {
    while (next.isEmpty() && candidates.hasNext()) {
      long number = candidates.nextLong();
      if (isFree.test(number)) {
        quarantine
            .since(new Holding(space, number))
            .ifPresentOrElse(
                since -> passed.add(new Quarantined(since, number)),
                () -> next = OptionalLong.of(number));
      }
    }
    while (next.isEmpty() && !passed.isEmpty()) {
      next = LongStream.of(passed.remove().number()).filter(isFree).findFirst();
    }
    return next.isPresent() || reserve.filter(NumberPool::hasNext).isPresent();
  }

  /** Empty if none is left. */
  Optional<Long> take() {
    if (!hasNext() || next.isEmpty()) {
      return reserve.flatMap(NumberPool::take);
    }
    long number = next.orElseThrow();
    next = OptionalLong.empty();
    quarantine.took(space, number);
    return Optional.of(number);
  }
}

package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.model.id.ServiceId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PrimitiveIterator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * The free numbers of one space, such as a network's addresses, during one round. Recently freed
 * (quarantined) numbers are handed out last, oldest first. {@linkplain Pins Pinned} numbers, to
 * which a node may still route, go only to the service that last owned them.
 */
final class NumberPool {
  private final String space;
  private final PrimitiveIterator.OfLong candidates;
  private final LongPredicate isFree;
  private final Quarantine quarantine;
  private final Queue<Quarantined> quarantined =
      new PriorityQueue<>(
          Comparator.comparingLong(Quarantined::sinceMillis)
              .thenComparingLong(Quarantined::number));
  private final List<Long> pinned = new ArrayList<>();
  private Optional<NumberPool> fallback = Optional.empty();
  private OptionalLong next = OptionalLong.empty();
  private boolean waitRecorded;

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

  NumberPool withFallback(NumberPool other) {
    fallback = Optional.of(other);
    return this;
  }

  boolean hasNext() {
    while (next.isEmpty() && candidates.hasNext()) {
      long number = candidates.nextLong();
      if (!isFree.test(number)) {
        continue;
      }
      if (quarantine.pins().isPinned(new AllocatedNumber(space, number))) {
        pinned.add(number);
      } else {
        quarantine
            .freedAt(new AllocatedNumber(space, number))
            .ifPresentOrElse(
                since -> quarantined.add(new Quarantined(since, number)),
                () -> next = OptionalLong.of(number));
      }
    }
    while (next.isEmpty() && !quarantined.isEmpty()) {
      next = LongStream.of(quarantined.remove().number()).filter(isFree).findFirst();
    }
    if (next.isEmpty() && !waitRecorded) {
      waitRecorded = true;
      pinned.forEach(number -> quarantine.pins().await(new AllocatedNumber(space, number)));
    }
    return next.isPresent() || fallback.filter(NumberPool::hasNext).isPresent();
  }

  /** Whether a number is available to the service, including pinned ones that it last owned. */
  boolean hasNext(ServiceId service) {
    return hasNext()
        || pinnedOf(service).isPresent()
        || fallback.filter(other -> other.hasNext(service)).isPresent();
  }

  /** Takes a number. Pinned ones come last: an absent node routes them to their old location. */
  Optional<Long> take(ServiceId service) {
    return take()
        .or(() -> pinnedOf(service).filter(pinned::remove))
        .or(() -> fallback.flatMap(other -> other.take(service)));
  }

  /** Returns the name of an absent node that pins numbers. Valid once the pool is exhausted. */
  Optional<String> pinnedBy() {
    return pinned.stream()
        .flatMap(number -> quarantine.pins().holder(new AllocatedNumber(space, number)).stream())
        .findFirst()
        .or(() -> fallback.flatMap(NumberPool::pinnedBy));
  }

  private Optional<Long> pinnedOf(ServiceId service) {
    return pinned.stream()
        .filter(number -> quarantine.pins().belongsTo(new AllocatedNumber(space, number), service))
        .filter(isFree::test)
        .findFirst();
  }

  Optional<Long> take() {
    if (!hasNext() || next.isEmpty()) {
      return fallback.flatMap(NumberPool::take);
    }
    long number = next.orElseThrow();
    next = OptionalLong.empty();
    quarantine.recordTaken(space, number);
    return Optional.of(number);
  }
}

package dev.waggle.it.failover;

import dev.waggle.it.failover.Writer.Ack;
import java.util.List;
import java.util.Optional;

/**
 * Judges writes whose source is {@code TIMELINE/MEMBER}. Each promotion begins a later timeline.
 */
final class Primaries {
  private Primaries() {}

  /** Describes two writes that only two primaries at once could have acknowledged. */
  static Optional<String> overlap(List<Ack> acks) {
    for (Ack old : acks) {
      for (Ack next : acks) {
        int order = timeline(old).compareTo(timeline(next));
        boolean shared = order == 0 && !old.source().equals(next.source());
        if (shared || (order < 0 && old.start() > next.end())) {
          return Optional.of(old + " and " + next);
        }
      }
    }
    return Optional.empty();
  }

  private static String timeline(Ack ack) {
    return ack.source().substring(0, ack.source().indexOf('/'));
  }
}

package dev.waggle.it.soak;

import java.time.Instant;
import java.util.Optional;

/**
 * One executed soak event.
 *
 * @param end when the swarm had recovered and served all clients. No later request may fail, so a
 *     generous bound cannot hide failures of the next event
 * @param outage the allowed outage; if empty, no request may fail
 */
record Episode(String name, Instant start, Instant end, Optional<Outage> outage) {
  boolean allowsFailureOf(Request request) {
    return request.start().isBefore(end)
        && outage.filter(it -> it.allowsFailureOf(request)).isPresent();
  }
}

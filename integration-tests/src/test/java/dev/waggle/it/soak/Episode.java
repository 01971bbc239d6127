package dev.waggle.it.soak;

import java.time.Instant;
import java.util.Optional;

/**
 * An event as it has happened.
 *
 * @param end when the swarm was whole again and all clients were served. No outage excuses a later
 *     request, so a generous bound hides nothing of the next event
 * @param outage without one no request may fail
 */
record Episode(String name, Instant start, Instant end, Optional<Outage> outage) {
  boolean excuses(Request request) {
    return request.start().isBefore(end) && outage.filter(it -> it.excuses(request)).isPresent();
  }
}

package dev.waggle.manager.core.allocate;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Holding;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What was freed a short while ago, and where each space goes on. Only the leader knows it: it says
 * which of the free numbers is best, never whether one is free.
 */
final class Resting {
  /** By then nodes and clients have forgotten who had it. */
  static final long REST_MILLIS = 60_000;

  private static final int MOST_CURSORS = 4_096;

  private final Map<Holding, Long> freedMillis = new LinkedHashMap<>();
  private final Map<String, Long> lastTaken = new LinkedHashMap<>();

  /** Takes note of what the entries since the last round have freed; returns the spaces of it. */
  Set<String> look(Draft draft, long nowMillis) {
    if (draft.isAboutEverything()) {
      lastTaken.clear(); // another leader may have gone on
    }
    Iterator<Long> oldest = freedMillis.values().iterator();
    while (oldest.hasNext() && oldest.next() <= nowMillis - REST_MILLIS) {
      oldest.remove();
    }
    Set<String> spaces = new HashSet<>();
    draft.events().stream()
        .filter(event -> !Holding.isUntouched(event.before(), event.after()))
        .flatMap(event -> event.before().stream())
        .flatMap(former -> Holding.of(former).stream())
        .filter(held -> !draft.base().holdings().isHeld(held.space(), held.number()))
        .forEach(
            freed -> {
              freedMillis.remove(freed);
              freedMillis.put(freed, nowMillis);
              spaces.add(freed.space());
            });
    return spaces;
  }

  /** When it was freed, in cluster time; empty if it has rested enough. */
  Optional<Long> since(Holding free) {
    return Optional.ofNullable(freedMillis.get(free));
  }

  Optional<Long> lastTaken(String space) {
    return Optional.ofNullable(lastTaken.get(space));
  }

  void took(String space, long number) {
    lastTaken.remove(space);
    lastTaken.put(space, number);
    if (lastTaken.size() > MOST_CURSORS) {
      lastTaken.remove(lastTaken.keySet().iterator().next());
    }
  }
}

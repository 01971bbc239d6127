package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Releases;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Recently freed addresses, subnets and numbers, and the last number taken in each space. This
 * leader-only state ranks the free numbers. Its {@link StaleAddresses} exclude those that must not
 * be reused yet.
 */
final class Quarantine {
  /** After this time, nodes and clients no longer cache a number's previous holder. */
  static final long QUARANTINE_MILLIS = 60_000;

  private static final int MAX_CURSORS = 4_096;

  private final Map<AllocatedNumber, Long> freedMillis = new LinkedHashMap<>();
  private final Map<String, Long> lastTaken = new LinkedHashMap<>();

  private final StaleAddresses pins;

  Quarantine(Releases releases) {
    this.pins = new StaleAddresses(releases);
  }

  StaleAddresses pins() {
    return pins;
  }

  /** Records what was freed since the last round, and returns the spaces that it belongs to. */
  Set<String> update(Draft draft, long nowMillis) {
    if (draft.isFullCheck()) {
      lastTaken.clear(); // another leader may have allocated since
    }
    Iterator<Long> oldest = freedMillis.values().iterator();
    while (oldest.hasNext() && oldest.next() <= nowMillis - QUARANTINE_MILLIS) {
      oldest.remove();
    }
    Set<String> spaces = pins.update(draft);
    draft.events().stream()
        .filter(event -> !AllocatedNumber.isUnchanged(event.before(), event.after()))
        .flatMap(event -> event.before().stream())
        .flatMap(former -> AllocatedNumber.of(former).stream())
        .filter(held -> !draft.base().allocations().isHeld(held.space(), held.number()))
        .forEach(freed -> {
          freedMillis.remove(freed);
          freedMillis.put(freed, nowMillis);
          spaces.add(freed.space());
        });
    return spaces;
  }

  /** Returns the cluster time at which the number was freed, if it is still quarantined. */
  Optional<Long> freedAt(AllocatedNumber free) {
    return Optional.ofNullable(freedMillis.get(free));
  }

  Optional<Long> lastTaken(String space) {
    return Optional.ofNullable(lastTaken.get(space));
  }

  void recordTaken(String space, long number) {
    lastTaken.remove(space);
    lastTaken.put(space, number);
    if (lastTaken.size() > MAX_CURSORS) {
      lastTaken.remove(lastTaken.keySet().iterator().next());
    }
  }
}

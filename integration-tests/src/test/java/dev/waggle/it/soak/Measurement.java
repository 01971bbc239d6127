package dev.waggle.it.soak;

import java.util.Map;
import java.util.Objects;

/**
 * The figures of all machines, by name.
 *
 * @param leader the machine whose manager leads
 * @param cache the machine that runs the cache
 */
record Measurement(Map<String, Map<Figure, Long>> machines, String leader, String cache) {
  long of(String machine, Figure figure) {
    return Objects.requireNonNull(
        machines.getOrDefault(machine, Map.of()).get(figure), () -> figure + " of " + machine);
  }

  String roles() {
    return leader + " leads, " + cache + " has the cache";
  }
}

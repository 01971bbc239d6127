package dev.waggle.it.soak;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The figures of all machines, by name.
 *
 * @param leaders the machines that led while it was taken. Its full collections may pause a leader
 *     until another is elected
 * @param elections how many each machine had won when it began
 * @param cache the machine that runs the cache
 */
record Measurement(
    Map<String, Map<Figure, Long>> machines,
    Set<String> leaders,
    Map<String, Long> elections,
    String cache) {
  long of(String machine, Figure figure) {
    return Objects.requireNonNull(
        machines.getOrDefault(machine, Map.of()).get(figure), () -> figure + " of " + machine);
  }

  long electionsOf(String machine) {
    return elections.getOrDefault(machine, 0L);
  }

  String roles() {
    return String.join(" and ", new TreeSet<>(leaders)) + " led, " + cache + " has the cache";
  }
}

package dev.waggle.agent.adapter.localnet;

import dev.waggle.agent.core.localnet.Forwarding;
import dev.waggle.agent.core.localnet.Forwarding.Target;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Picks the current targets of one published port, round-robin. */
final class RoundRobin {
  private final Supplier<Forwarding> current;
  private int index;

  RoundRobin(Supplier<Forwarding> current) {
    this.current = current;
  }

  /** Returns the next target that is not in {@code tried}, if any. */
  Optional<Target> next(Set<Target> tried) {
    List<Target> targets = current.get().targets();
    for (int left = targets.size(); left > 0; left--) {
      index = (index + 1) % targets.size();
      if (!tried.contains(targets.get(index))) {
        return Optional.of(targets.get(index));
      }
    }
    return Optional.empty();
  }

  boolean has(Target target) {
    return current.get().targets().contains(target);
  }

  boolean hasTasks() {
    return current.get().hasTasks();
  }
}

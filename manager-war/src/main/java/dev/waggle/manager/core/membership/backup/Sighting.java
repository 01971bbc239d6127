package dev.waggle.manager.core.membership.backup;

import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.EpochStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * The signs that a node's original swarm still runs, as reported by its managers.
 *
 * @param led the address of a manager that has a leader
 * @param alive why there may be a leader again soon: a manager is locked, or waits for a quorum
 */
public record Sighting(Optional<String> led, Optional<String> alive) {
  public static final Sighting NOBODY = new Sighting(Optional.empty(), Optional.empty());

  /** Merges the reports of several managers. */
  public static Sighting ofAll(List<Sighting> all) {
    return new Sighting(
        all.stream().flatMap(one -> one.led.stream()).findFirst(),
        all.stream().flatMap(one -> one.alive.stream()).findFirst());
  }

  /** Evaluates a manager's answer. Epochs of other swarms are ignored. */
  public static Sighting answered(String addr, EpochStatus answer, LongPredicate counts) {
    Optional<EpochStatus> status = Optional.of(answer).filter(said -> counts.test(said.count()));
    return new Sighting(
        status.filter(EpochStatus::hasLeader).map(any -> addr),
        status
            .filter(said -> said.lastIndex() > 0)
            .map(any -> "its manager " + addr + " is online, and waits for a quorum"));
  }

  /** Evaluates a locked manager. Without an epoch, it counts as part of the node's swarm. */
  public static Sighting locked(String addr, Optional<Epoch> epoch, LongPredicate counts) {
    boolean own = epoch.map(said -> counts.test(said.count())).orElse(true);
    return new Sighting(
        Optional.empty(),
        own ? Optional.of("its manager " + addr + " is online and locked") : Optional.empty());
  }
}

package dev.waggle.manager.app.backup;

import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.ManagerLife;
import dev.waggle.manager.adapter.node.LockedGreeting;
import dev.waggle.manager.adapter.security.RestoreClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * What the managers that a node knows say of its swarm.
 *
 * @param led the address of one that has a leader
 * @param alive why they may have one again soon: a manager is locked, or waits for a quorum
 */
record Sighting(Optional<String> led, Optional<String> alive) {
  private static final Duration GREETING = Duration.ofSeconds(1);

  /**
   * Asks them all at once.
   *
   * @param counts the epochs that the node would obey
   */
  static Sighting of(RestoreClient client, List<ManagerAddress> managers, LongPredicate counts) {
    List<Sighting> all =
        Queries.ofAll(managers, manager -> of(client, manager, counts)).values().stream()
            .flatMap(result -> result.answer().stream())
            .toList();
    return new Sighting(
        all.stream().flatMap(one -> one.led.stream()).findFirst(),
        all.stream().flatMap(one -> one.alive.stream()).findFirst());
  }

  private static Sighting of(RestoreClient client, ManagerAddress manager, LongPredicate counts)
      throws InterruptedException {
    String addr = manager.addr();
    try {
      Optional<ManagerLife> life =
          Optional.of(client.manager(addr).life()).filter(said -> counts.test(said.count()));
      return new Sighting(
          life.filter(ManagerLife::hasLeader).map(any -> addr),
          life.filter(said -> said.lastIndex() > 0)
              .map(any -> "its manager " + addr + " is online, and waits for a quorum"));
    } catch (IOException e) {
      return new Sighting(
          Optional.empty(),
          LockedGreeting.hear(manager.nodeId(), addr, GREETING)
              .filter(said -> said.epoch().map(epoch -> counts.test(epoch.count())).orElse(true))
              .map(any -> "its manager " + addr + " is online and locked"));
    }
  }
}

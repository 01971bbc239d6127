package dev.waggle.it.chaos;

import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleSwarm;
import dev.waggle.it.container.Trees;
import java.util.List;
import java.util.Map;

/** The steps of "Rolling back" in {@code docs/operation/upgrading.md}. Change both together. */
final class Downgrade {
  private Downgrade() {}

  /** Copies the data directory of a stopped node. */
  static void takeCopy(FaultSwarm swarm, int host) {
    shell(swarm, host, "umask 077; tar -czf copy.tar.gz --exclude=w/tmp --exclude=w/log w");
  }

  /**
   * Takes three managers and their workers back. They were copied in the order of their numbers.
   */
  static void toCopies(FaultSwarm swarm) {
    WaggleSwarm nodes = swarm.nodes();
    swarm.machines().forEach(host -> nodes.end(host, "TERM"));
    for (int host : swarm.machines()) {
      shell(
          swarm,
          host,
          "%s clean --force --data-dir w --engine unix://%s"
              .formatted(Swarms.present().script(), swarm.hosts().engineSocket(host)));
      Trees.delete(nodes.dataDirectory(host));
      shell(swarm, host, "tar -xzf copy.tar.gz");
      // A worker's copy is newer than those of the managers, so it would refuse their leader.
      shell(swarm, host, "rm w/agent/fence*.json");
      nodes.install(host, Swarms.released());
    }
    nodes.beforeLaunch(_ -> Map.of("WAGGLE_MOVED", "true"));
    // A quorum without the newest copy would overwrite entries that this copy has committed.
    start(nodes, List.of(3, 2));
    swarm.leaderAt(3);
    start(nodes, List.of(1));
    start(nodes, swarm.workers());
    swarm.awaitHealthy();
  }

  private static void start(WaggleSwarm nodes, List<Integer> hosts) {
    hosts.forEach(nodes::launch);
    hosts.forEach(nodes::awaitAnswer);
  }

  private static void shell(FaultSwarm swarm, int host, String line) {
    swarm.run(host, "sh", "-ec", "cd " + swarm.hosts().directory(host) + "; " + line);
  }
}

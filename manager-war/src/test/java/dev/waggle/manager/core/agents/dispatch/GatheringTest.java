package dev.waggle.manager.core.agents.dispatch;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.NetworkedSwarm.PlayedAgent;
import dev.waggle.manager.core.agents.nettable.SwarmThrottle;
import dev.waggle.manager.core.leader.ControlLimits;
import dev.waggle.manager.core.membership.cluster.NewCluster;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how network table updates are batched when each task takes its own log entry. */
class GatheringTest {
  private static final int TASKS = 12;

  /** Returns the number of tasks in each network table message. */
  private static List<Integer> steps(int nodes, long entryMillis) {
    NetworkedSwarm swarm =
        new NetworkedSwarm(NewCluster.Addresses.DEFAULT, ControlLimits.DEFAULT.entryTargetBytes())
            .with(
                IntStream.rangeClosed(1, nodes)
                    .mapToObj(n -> n == 1 ? "n1" : "n" + n + "x")
                    .toArray(String[]::new));
    swarm.pass(2);
    PlayedAgent agent = swarm.agent("n1");
    swarm.entriesTake(entryMillis);

    swarm.create(publishing(on("web", TASKS), 8080, 80));
    swarm.passQuietly(100);

    assertThat(agent.table.members()).hasSize(TASKS);
    return agent.tableMessages.stream()
        .map(news -> news.put().members().size())
        .filter(n -> n > 0)
        .toList();
  }

  @Test
  void a_large_swarm_is_told_of_a_round_once() {
    assertThat(steps(SwarmThrottle.SMALL_SWARM + 1, 50)).containsExactly(TASKS);
  }

  @Test
  void of_a_slow_round_it_is_told_every_two_seconds() {
    assertThat(steps(SwarmThrottle.SMALL_SWARM + 1, 500)).contains(4).allMatch(tasks -> tasks <= 4);
  }

  @Test
  void a_small_swarm_is_told_of_each_entry() {
    assertThat(steps(SwarmThrottle.SMALL_SWARM, 50)).hasSize(TASKS);
  }
}

package dev.waggle.manager.core.agents.nettable;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests a large swarm in which many nodes lag behind the network table. */
class CrowdBehindTest {
  private static final List<String> NAMES =
      IntStream.rangeClosed(1, 70).mapToObj(n -> n == 1 ? "n1" : "n" + n + "x").toList();

  private final NetworkedSwarm swarm = new NetworkedSwarm().with(NAMES.toArray(String[]::new));

  CrowdBehindTest() {
    swarm.create(overlay("app", "10.9.0.0/28"));
    swarm.create(on("db", 8, "app"));
    swarm.pass(2);
    swarm.work();
    swarm.pass(6);
  }

  @Test
  void a_tenth_is_suspended_as_in_a_small_swarm() {
    fallBehind(7);
    swarm.pass(20);

    assertThat(suspended()).isEqualTo(7);
  }

  @Test
  void more_are_suspended_after_five_minutes() {
    fallBehind(8);
    swarm.pass(290);
    assertThat(suspended()).isZero();

    swarm.pass(20);
    assertThat(suspended()).isEqualTo(8);
  }

  @Test
  void they_are_suspended_as_soon_as_something_is_freed_that_their_tables_have() {
    fallBehind(8);
    swarm.pass(100);

    swarm.done(ServiceCommands.remove("web"));
    swarm.pass(1);

    assertThat(suspended()).isEqualTo(8);
  }

  /** Makes the given number of db's nodes miss the table update for a new service. */
  private void fallBehind(int nodes) {
    swarm.tasks("db").stream()
        .map(task -> swarm.state().nodes().get(task.nodeId().orElseThrow()).orElseThrow())
        .limit(nodes)
        .forEach(node -> swarm.agent(node.hostname()).applies = false);
    swarm.create(on("web", 0, "app"));
  }

  private long suspended() {
    return swarm.state().nodes().stream().filter(Impairments::isSuspended).count();
  }
}

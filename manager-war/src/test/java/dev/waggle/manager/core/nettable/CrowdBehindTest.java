package dev.waggle.manager.core.nettable;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.testing.NetworkFixtures;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Nodes of a large swarm that do not follow the table. */
class CrowdBehindTest {
  private static final List<String> NAMES =
      IntStream.rangeClosed(1, 70).mapToObj(n -> n == 1 ? "n1" : "n" + n + "x").toList();

  private final NetworkedSwarm swarm = new NetworkedSwarm().with(NAMES.toArray(String[]::new));

  /** The network has room for eleven tasks, and db has them all. */
  CrowdBehindTest() {
    swarm.create(overlay("app", "10.9.0.0/28"));
    swarm.create(on("web", 0, "app"));
    swarm.create(on("db", 11, "app"));
    swarm.pass(2);
    swarm.work();
    swarm.pass(6);
  }

  @Test
  void a_tenth_is_sealed_as_in_a_small_swarm() {
    fallBehind(7);
    swarm.pass(20);

    assertThat(sealed()).isEqualTo(7);
  }

  @Test
  void more_are_sealed_after_five_minutes() {
    fallBehind(8);
    swarm.pass(290);
    assertThat(sealed()).isZero();

    swarm.pass(20);
    assertThat(sealed()).isEqualTo(8);
  }

  @Test
  void what_their_tables_have_goes_to_no_other_service_whoever_leads() {
    fallBehind(8);
    swarm.pass(100);
    swarm.create(on("later", 0));
    swarm.newLeaderThatHasFollowed();
    swarm.pass(6);
    swarm.done(swarm.updateTo(on("web", 1, "app")));
    swarm.pass(6);
    assertThat(NetworkFixtures.addresses(swarm.tasks("web").get(0))).isEmpty();

    NAMES.forEach(name -> swarm.agent(name).applies = true);
    swarm.pass(3);
    assertThat(NetworkFixtures.addresses(swarm.tasks("web").get(0))).hasSize(1);
  }

  /** So many nodes of db's tasks do not learn that all of these end. */
  private void fallBehind(int nodes) {
    swarm.tasks("db").stream()
        .map(task -> swarm.state().nodes().get(task.nodeId().orElseThrow()).orElseThrow())
        .limit(nodes)
        .forEach(node -> swarm.agent(node.hostname()).applies = false);
    swarm.done(swarm.updateTo(on("db", 0, "app")));
    swarm.work();
  }

  private long sealed() {
    return swarm.state().nodes().stream().filter(Lapses::isSealed).count();
  }
}

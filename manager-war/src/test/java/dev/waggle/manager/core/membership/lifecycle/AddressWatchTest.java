package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Members.ALONE;
import static dev.waggle.manager.core.membership.lifecycle.Members.MANAGER;
import static dev.waggle.manager.core.membership.lifecycle.Members.WORKER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.OpenClusterPort;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.StartLog;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AddressCheck;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.MachineAddresses;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReportAddresses;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Listeners;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AddressWatchTest {
  private static final int POLL = 5;
  private static final Listeners BEFORE = listeners("192.0.2.1");
  private static final Listeners AFTER = listeners("192.0.2.99");

  private Listeners machine = AFTER;

  private static Listeners listeners(String host) {
    return new Listeners(
        "0.0.0.0:2377",
        host + ":2377",
        host + ":2378",
        Optional.empty(),
        Optional.of("eth0"),
        false);
  }

  private NodeHarness node(NodeIdentity self) {
    NodeHarness node = new NodeHarness(self);
    node.on(
        MachineAddresses.class,
        ask -> new AddressCheck(machine, !ask.self().listeners().equals(machine)));
    return node;
  }

  @Test
  void a_start_moves_nowhere_and_says_what_is_missing() {
    NodeIdentity self = ALONE.withListeners(BEFORE);
    NodeHarness node = node(self);
    node.hold(StartLog.class);
    node.start();

    assertThat(node.jobs(OpenClusterPort.class)).containsExactly(new OpenClusterPort(self));
    assertThat(node.self()).isEqualTo(self);
    assertThat(node.info().warnings())
        .singleElement()
        .asString()
        .contains("192.0.2.1", "--advertise-addr");
  }

  @Test
  void a_start_notes_that_an_address_of_an_older_version_is_the_machines() {
    Listeners older =
        new Listeners(
            BEFORE.listen(),
            BEFORE.advertise(),
            BEFORE.raft(),
            BEFORE.dataPath(),
            Optional.empty(),
            false);
    machine = older;
    NodeHarness running = node(ALONE.withListeners(older));
    running.start();
    machine = BEFORE;
    running.pass(3 * POLL);
    assertThat(running.jobs(StartLog.class)).as("nothing is opened again for that").hasSize(1);
    assertThat(running.self().listeners()).isEqualTo(older);

    NodeHarness restarted = node(running.self());
    restarted.start();
    assertThat(restarted.self().listeners()).isEqualTo(BEFORE);
  }

  @Test
  void a_lone_manager_moves_when_two_polls_say_the_same() {
    NodeHarness node = node(ALONE.withListeners(BEFORE));
    node.start();
    machine = BEFORE;
    node.pass(POLL);
    machine = AFTER;
    node.pass(POLL);
    assertThat(node.jobs(Save.class)).isEmpty();

    node.pass(POLL);
    assertMovedOnce(node);
  }

  /** After a power cut all managers may briefly have wrong addresses, with no leader to notify. */
  @Test
  void one_of_several_stays_until_the_leader_has_reached_it_there() {
    NodeHarness node = node(MANAGER.withListeners(BEFORE));
    node.on(ReportAddresses.class, _ -> false);
    node.pass(20 * POLL);
    assertThat(node.jobs(ReportAddresses.class))
        .extracting(ReportAddresses::listeners)
        .containsOnly(AFTER);
    assertThat(node.self().listeners()).isEqualTo(BEFORE);

    node.on(ReportAddresses.class, _ -> true);
    node.pass(10 * POLL);
    assertMovedOnce(node);
  }

  private static void assertMovedOnce(NodeHarness node) {
    assertThat(node.self().listeners()).isEqualTo(AFTER);
    assertThat(node.jobs(StartLog.class))
        .extracting(start -> start.identity().listeners())
        .containsExactly(BEFORE, AFTER);
  }

  @Test
  void one_of_several_that_is_not_open_moves_nowhere() {
    NodeHarness node = node(MANAGER.withListeners(BEFORE));
    node.fail(OpenClusterPort.class::isInstance);
    node.pass(20 * POLL);

    assertThat(node.self().listeners()).isEqualTo(BEFORE);
  }

  /** Reading a machine's network interfaces can fail temporarily. */
  @Test
  void a_node_that_works_has_no_error_because_one_poll_failed() {
    NodeHarness node = new NodeHarness(WORKER);
    node.start();
    node.fail(MachineAddresses.class::isInstance);
    node.pass(POLL);
    assertThat(node.info().state()).isEqualTo(LocalSwarm.State.ACTIVE);
    assertThat(node.info().error()).isEmpty();
    assertThat(node.info().warnings()).singleElement().asString().contains("broken");

    node.fail(_ -> false);
    node.pass(POLL);
    assertThat(node.info().warnings()).isEmpty();
  }
}

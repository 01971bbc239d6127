package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Members.MANAGER;
import static dev.waggle.manager.core.membership.lifecycle.Members.WORKER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.StartLog;
import org.junit.jupiter.api.Test;

class NodeStartTest {
  @Test
  void a_manager_is_in_its_swarm_and_starting_before_its_log_is_open() {
    NodeHarness node = new NodeHarness(MANAGER);
    assertThat(node.info().state()).isEqualTo(LocalSwarm.State.PENDING);
    assertThat(node.status().expectsLog(node.facts)).isTrue();

    node.fail(StartLog.class::isInstance);
    node.start();
    assertThat(node.status().expectsLog(node.facts)).isFalse();
  }

  @Test
  void a_worker_is_in_its_swarm_at_once_and_nobody_waits_for_it() {
    NodeHarness node = new NodeHarness(WORKER);

    assertThat(node.info().pingHeader()).isEqualTo("active/worker");
    assertThat(node.status().identity()).contains(WORKER);
    assertThat(node.status().expectsLog(node.facts)).isFalse();
  }
}

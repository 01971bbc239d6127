package dev.waggle.manager.core.membership.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.app.Identities;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SaveRole;
import dev.waggle.manager.core.membership.lifecycle.NodeHarness.Client;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NextCertificate;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A user types {@code docker swarm leave} right after {@code docker node demote}. */
class SwarmLeaveTest {
  private final NodeHarness node = new NodeHarness(Members.MANAGER);

  @BeforeEach
  void start() {
    node.on(NextCertificate.class, _ -> Optional.empty());
    node.start();
  }

  private Client demoteAndAwait() {
    node.facts.state =
        Clusters.clusterWith(Clusters.cluster(), Clusters.node(Identities.SELF.value()));
    return node.request(new NodeRequest.AwaitDemotion());
  }

  @Test
  void a_demoted_manager_leaves_without_force_once_it_is_a_worker() {
    Client client = demoteAndAwait();
    node.hold(SaveRole.class);
    node.on(
        NextCertificate.class, _ -> Members.issued(Members.WORKER, node.facts.now, Members.ROOT));
    node.pass(10);
    assertThat(node.jobs(SaveRole.class)).hasSize(1);
    client.assertWaits();
    node.release(SaveRole.class);
    node.pass(1);
    client.assertSucceeded();
    node.request(new NodeRequest.Leave(false)).assertSucceeded();
  }

  @Test
  void a_demotion_that_hangs_ends_the_wait_and_the_manager_stays() {
    Client client = demoteAndAwait();
    node.pass(29);
    client.assertWaits();
    node.pass(2);
    client.assertSucceeded();
    assertThat(node.request(new NodeRequest.Leave(false)).failure())
        .hasMessageContaining("participating as a manager");
  }

  @Test
  void another_manager_does_not_wait() {
    node.request(new NodeRequest.AwaitDemotion()).assertSucceeded();
  }
}

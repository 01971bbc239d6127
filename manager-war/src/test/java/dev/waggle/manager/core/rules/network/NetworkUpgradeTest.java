package dev.waggle.manager.core.rules.network;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.publishing;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.membership.cluster.NewCluster;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.service.Endpoint;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.ServiceRow;
import dev.waggle.testing.NetworkInvariants;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what managers may write in a swarm whose state format predates networks. */
class NetworkUpgradeTest {
  private final NetworkedSwarm swarm = new NetworkedSwarm(NewCluster.Addresses.DEFAULT, 250_000);

  @BeforeEach
  void oneOfTwoManagersIsUpgraded() {
    swarm.write(draft -> {
      Cluster cluster = draft.state().cluster().orElseThrow();
      draft.put(cluster.withBookkeeping(cluster.bookkeeping().withFormat(1)));
      draft.remove(swarm.network("ingress"));
    });
    swarm.join("n2", Role.MANAGER, Optional.empty());
    swarm.join("n3", Role.WORKER, Optional.empty());
    swarm.with("n1").create(publishing(on("web", 3), 0, 80));
  }

  @Test
  void nothing_is_written_that_an_older_manager_would_drop() {
    assertThat(swarm.state().nodes()).allMatch(node -> node.bookkeeping().network().isEmpty());
    assertThat(NetworkInvariants.held(swarm.state().objects())).isEmpty();
    assertThat(swarm.tasks("web").getFirst().status().err().orElseThrow())
        .contains("every manager");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 6, 8, 100})
  void with_the_last_manager_waiting_services_start_wherever_the_leader_is_lost(int entries) {
    swarm.losesMajorityAfter(entries);
    swarm.with("n2").newLeader();
    swarm.pass(6);

    assertThat(swarm.agent("n2").table.members())
        .hasSize(3)
        .noneMatch(row -> row.node().equals(Clusters.nodeId("n3")));
    assertThat(swarm.agent("n3").tableMessages).as("the older agent").isEmpty();
  }

  @Test
  void an_ingress_that_a_user_removed_stays_away() {
    swarm.with("n2").done(ServiceCommands.remove("web"));
    swarm.removeNetwork("ingress");
    swarm.newLeader();
    swarm.pass(6);
    assertThat(swarm.state().allocations().ingress()).isEmpty();
  }

  @Test
  void what_an_older_manager_that_came_later_has_dropped_or_doubled_is_mended() {
    swarm.with("n2", "n3").create(on("other", 0));
    List<Node> nodes = swarm.state().nodes().stream().toList();
    ServiceSpec named = publishing(on("other", 0), 30_000, 80);
    swarm.write(draft -> {
      draft.put(
          nodes.get(0).withBookkeeping(nodes.get(0).bookkeeping().withNetwork(Optional.empty())));
      draft.put(
          nodes
              .get(1)
              .withBookkeeping(
                  nodes.get(1).bookkeeping().withNetwork(nodes.get(2).bookkeeping().network())));
      draft.put(swarm.service("other").withSpec(named).withEndpoint(Endpoint.EMPTY.forSpec(named)));
      draft.put(swarm.service("web").withUpdatedAt(Instant.EPOCH));
    });

    NetworkTable table = swarm.agent("n1").table;
    assertThat(table.nodes()).map(NodeRow::number).hasSize(3).doesNotHaveDuplicates();
    assertThat(table.services())
        .flatMap(ServiceRow::ports)
        .map(MeshPort::published)
        .containsExactly(30_001, 30_000);
  }
}

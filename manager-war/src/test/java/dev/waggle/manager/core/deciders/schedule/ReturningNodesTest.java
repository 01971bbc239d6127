package dev.waggle.manager.core.deciders.schedule;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.serviceId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.state.ClusterState;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReturningNodesTest {
  private final ClusterState state = clusterWith(node("a"), node("b"), node("c"));
  private final ReturningNodes arrivals = new ReturningNodes(Duration.ofSeconds(5));

  @Test
  void a_node_that_comes_long_after_another_waits_for_the_next_one_too() {
    arrivals.observe(state, _ -> false, true, 0);
    arrivals.observe(state, nodeId("a")::equals, true, 1_000);
    arrivals.observe(state, Set.of(nodeId("a"), nodeId("b"))::contains, true, 41_000);
    arrivals.recordAssignment(nodeId("a"), serviceId("web"));
    arrivals.recordAssignment(nodeId("b"), serviceId("web"));

    assertThat(arrivals.mayTake(nodeId("a"), serviceId("web"))).isTrue();
    assertThat(arrivals.mayTake(nodeId("b"), serviceId("web"))).isFalse();
    assertThat(arrivals.nextMillis()).isEqualTo(46_000);
  }
}

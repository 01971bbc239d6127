package dev.waggle.manager.core.cluster;

import static dev.waggle.manager.core.Clusters.cluster;
import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.state.ClusterState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LeaderlessTest {
  private final ClusterState state = clusterWith(cluster(), node("m1"), node("m2"));
  private final String m1 = state.nodes().get(nodeId("m1")).orElseThrow().hostname();
  private final String m2 = state.nodes().get(nodeId("m2")).orElseThrow().hostname();

  @Test
  void says_first_who_is_missing_and_then_what_to_type() {
    assertThat(Leaderless.reason(state, List.of(nodeId("m2")), Map.of(nodeId("m1"), "k7q2")))
        .startsWith("Start the managers that are missing: " + m2 + ". ")
        .contains("in the Raft log of " + m1 + " is damaged")
        .contains("if the missing managers are lost for good")
        .endsWith("start it once with --accept-cut=k7q2 to continue without that entry.");
  }

  @Test
  void says_nothing_that_is_not_so() {
    assertThat(Leaderless.reason(state, List.of(), Map.of())).isEmpty();
    assertThat(Leaderless.reason(state, List.of(), Map.of(nodeId("m1"), "k7q2")))
        .doesNotContain("missing");
  }
}

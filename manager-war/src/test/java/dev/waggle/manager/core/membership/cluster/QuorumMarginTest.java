package dev.waggle.manager.core.membership.cluster;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.id;
import static dev.waggle.manager.core.Clusters.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.state.ClusterState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumMarginTest {
  private static final ClusterState STATE =
      clusterWith(node("m1"), node("m2"), node("m3"), node("m4"), node("m5"));

  private static String voter(int number) {
    return id("m" + number) + ".1";
  }

  /** Includes a reachable learner, which must not count towards the quorum. */
  private static LogMembers log(int voters, int answering) {
    List<String> all = IntStream.rangeClosed(1, voters).mapToObj(QuorumMarginTest::voter).toList();
    Set<String> reachable = new HashSet<>(all.subList(0, answering));
    reachable.add(voter(9));
    return new LogMembers(all, reachable);
  }

  @ParameterizedTest
  @CsvSource({"3, 2, m3", "4, 3, m4", "5, 3, 'm4, m5'"})
  void a_bare_quorum_is_warned_of(int voters, int answering, String missing) {
    assertThat(QuorumMargin.warning(STATE, log(voters, answering)).orElseThrow())
        .contains(
            "%s of %s managers answer (missing: %s): one more failure stops the swarm"
                .formatted(answering, voters, missing));
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "1, 1", "2, 2", "3, 3", "5, 4", "2, 1", "3, 1", "4, 2"})
  void a_whole_swarm_a_margin_and_a_lost_quorum_are_not(int voters, int answering) {
    assertThat(QuorumMargin.warning(STATE, log(voters, answering))).isEmpty();
  }

  @Test
  void a_removed_node_that_still_votes_is_named_by_its_id() {
    assertThat(QuorumMargin.warning(clusterWith(node("m1")), log(3, 2)).orElseThrow())
        .contains(id("m3"));
  }

  @ParameterizedTest
  @CsvSource({"1, -x--x--x", "2, -x--x--x", "3, --------"})
  void both_of_two_managers_say_so_once_each_time(int self, String expected) {
    QuorumMargin margin = new QuorumMargin();
    StringBuilder said = new StringBuilder();
    for (int voters : List.of(1, 2, 2, 3, 2, 2, 1, 2)) {
      said.append(margin.notice(log(voters, voters), voter(self)).isPresent() ? 'x' : '-');
    }
    assertThat(said).hasToString(expected);
  }
}

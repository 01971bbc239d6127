package dev.waggle.it.linear;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.linear.Response.Outcome;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EvidenceTest {
  private static final List<Call> CALLS = Histories.correct(new Random(1), 900, 1);
  private static final List<Disturbance> FAULTS = List.of(new Disturbance(0, 3000, "pause 1"));

  @Test
  void a_run_with_writes_faults_and_a_new_leader_counts() {
    assertThat(new Evidence(CALLS, FAULTS, 3, 1).gaps()).isEmpty();
  }

  @Test
  void a_run_under_one_leader_does_not() {
    assertThat(new Evidence(CALLS, FAULTS, 3, 0).gaps())
        .containsExactly("changes of the leader: 0 of at least 1");
  }

  @Test
  void nor_does_one_that_was_served_only_between_its_faults() {
    assertThat(new Evidence(CALLS, List.of(new Disturbance(0, 5, "pause 1")), 3, 1).gaps())
        .containsExactly("acknowledged writes under a fault: 0 of at least 10");
  }

  @Test
  void nor_does_one_in_which_a_manager_served_nothing() {
    assertThat(new Evidence(CALLS, FAULTS, 4, 1).gaps()).hasSize(2).allMatch(g -> g.contains("4"));
  }

  @Test
  void a_history_without_results_is_linearizable_and_proves_nothing() {
    List<Call> lost =
        CALLS.stream()
            .map(c ->
                c.with(Response.of(c.request().kind().writes() ? Outcome.UNKNOWN : Outcome.FAILED)))
            .toList();
    assertThat(Linearizability.anomalies(lost)).isEmpty();
    assertThat(new Evidence(lost, FAULTS, 3, 1).gaps())
        .anyMatch(gap -> gap.startsWith("acknowledged writes: 0"))
        .contains("successful calls of LIST: 0 of at least 10");
  }
}

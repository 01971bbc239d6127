package dev.waggle.manager.core.membership.cluster;

import static dev.waggle.manager.core.Clusters.nodeId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice.Condition;
import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice.Voter;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.EpochStatus;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Covers the advice cases that {@code AdviceScenarioTest} does not reach with three managers. */
class NoLeaderAdviceTest {

  private static final Epoch EPOCH = new Epoch(1, "aa");
  private static final Epoch APART = new Epoch(2, "apart");

  private static Voter whole(String name, long index) {
    return new Voter(nodeId(name), name, Condition.INTACT, 2, index, "");
  }

  private static Voter found(String name, Condition condition) {
    return Voter.of(nodeId(name), name, condition);
  }

  private static Voter answered(Epoch epoch, Optional<Boolean> led, long lastIndex) {
    EpochStatus life =
        new EpochStatus(
            epoch.count(), epoch.nonce(), led, 2, lastIndex, List.of(), false, Optional.empty());
    return Voter.of(nodeId("m2"), "m2", life, EPOCH, List.of(APART));
  }

  private static String advice(Voter... voters) {
    return NoLeaderAdvice.advice(List.of(voters), nodeId("m1"));
  }

  @Test
  void of_two_managers_the_whole_one_goes_on_alone_and_loses_nothing() {
    assertThat(advice(found("m1", Condition.SET_ASIDE), whole("m2", 9)))
        .contains("--force-new-cluster\" on m2. It has all acknowledged writes")
        .contains("docker node demote " + nodeId("m1"))
        .doesNotContain("Start");
  }

  @Test
  void a_manager_that_was_forced_while_the_others_went_on_is_only_missing() {
    Voter forced = answered(APART, Optional.of(true), 9);

    assertThat(forced.condition()).isEqualTo(Condition.OFF);
    assertThat(advice(whole("m1", 20), forced, found("m3", Condition.LOCKED)))
        .contains("docker swarm unlock\" on m3")
        .doesNotContain("recreated");
  }

  @Test
  void of_five_managers_the_newest_log_goes_on() {
    assertThat(
            advice(
                whole("m1", 8),
                whole("m2", 9),
                found("m3", Condition.SET_ASIDE),
                found("m4", Condition.SET_ASIDE),
                found("m5", Condition.OFF)))
        .startsWith("Start the managers that are missing: m5.")
        .contains("Only if you cannot bring back m5, run", "on m2. This can lose acknowledged");
  }

  @Test
  void nothing_is_given_up_beside_a_leader_or_a_manager_that_has_not_told_its_log() {
    Voter off = found("m3", Condition.OFF);

    assertThat(advice(whole("m1", 9), answered(EPOCH, Optional.of(true), 9), off))
        .startsWith("There is a leader for m2")
        .doesNotContain("force");
    assertThat(advice(whole("m1", 9), answered(EPOCH, Optional.empty(), 0), off))
        .isEqualTo("Start the managers that are missing: m3.");
  }

  @Test
  void a_manager_whose_log_is_closed_is_not_to_be_started() {
    assertThat(advice(whole("m1", 9), answered(EPOCH, Optional.of(false), 0)))
        .startsWith("The Raft log is not running on m2");
  }

  @Test
  void a_manager_that_was_left_out_says_how_it_comes_back() {
    assertThat(
            advice(
                found("m1", Condition.SET_ASIDE),
                answered(new Epoch(2, "bb"), Optional.of(true), 9)))
        .contains("On m2 run \"docker node demote " + nodeId("m1"));
  }

  @Test
  void the_damaged_entry_of_an_older_version_counts() {
    assertThat(
            advice(whole("m1", 9), answered(EPOCH, Optional.of(false), 9).withLostRecord("k7q2")))
        .contains("restart m2 once with --accept-cut=k7q2");
  }
}

package dev.waggle.manager.core.membership.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.core.membership.cluster.EpochRule.PeerStatus;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.EpochStatus;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** R11: tests how a manager reacts to the epochs that other managers report. */
class EpochRuleTest {
  private static final Epoch MINE = new Epoch(2, "aa");
  private static final Epoch EARLIER = new Epoch(1, "bb");
  private static final Epoch LATER = new Epoch(3, "bb");
  private static final Epoch SAME_COUNT = new Epoch(2, "bb");
  private static final EpochRule LED = new EpochRule(MINE, List.of(), EpochRule.Leader.KNOWN);
  private static final EpochRule LEADERLESS = new EpochRule(MINE, List.of(), EpochRule.Leader.NONE);

  private static PeerStatus told(Epoch epoch, boolean knowsLeader, Epoch... foreignEpochs) {
    return new PeerStatus(
        "m2:2377",
        new EpochStatus(
            epoch.count(),
            epoch.nonce(),
            Optional.of(knowsLeader),
            5,
            100,
            List.of(foreignEpochs),
            false,
            Optional.empty()));
  }

  @Test
  void what_a_manager_tells_is_read_as_it_was_written() throws MalformedJsonException {
    EpochStatus life = told(MINE, true, LATER).status();
    byte[] written = EngineJson.log().toJsonBytes(life);

    assertThat(new String(written, StandardCharsets.UTF_8)).contains("\"Led\":true");
    assertThat(EngineJson.log().fromJson(written, EpochStatus.class)).isEqualTo(life);
  }

  private static PeerStatus removedBy(Epoch epoch) {
    return new PeerStatus(
        "m2:2377",
        new EpochStatus(
            epoch.count(),
            epoch.nonce(),
            Optional.of(true),
            5,
            100,
            List.of(),
            true,
            Optional.empty()));
  }

  @Test
  void who_has_no_leader_gives_way_to_a_later_epoch_only() {
    assertThat(LEADERLESS.supersededReason(List.of(told(LATER, true))).orElseThrow())
        .contains("m2:2377", "recreated with --force-new-cluster without this manager");
    assertThat(LEADERLESS.supersededReason(List.of(told(EARLIER, true)))).isEmpty();
    assertThat(LEADERLESS.supersededReason(List.of(told(SAME_COUNT, true))))
        .as("neither gives way")
        .isEmpty();
    assertThat(LEADERLESS.foreignEpochs(List.of(told(LATER, true)))).isEmpty();
  }

  /** The writes acknowledged by that leader exist in no other epoch. */
  @Test
  void who_has_a_leader_goes_on_and_remembers_that_the_other_epoch_is_not_its_own() {
    assertThat(LED.supersededReason(List.of(told(LATER, true)))).isEmpty();
    List<Epoch> apart = LED.foreignEpochs(List.of(told(LATER, true), told(EARLIER, true)));
    assertThat(apart).containsExactly(LATER);

    EpochRule restarted = new EpochRule(MINE, apart, EpochRule.Leader.NONE);
    assertThat(restarted.supersededReason(List.of(told(LATER, true)))).isEmpty();
    assertThat(restarted.supersededReason(List.of(told(new Epoch(4, "cc"), true)))).isPresent();
  }

  /** Managers that just lost their leader continue in their epoch if they elect another. */
  @Test
  void who_had_a_leader_just_now_waits_for_the_next_one() {
    EpochRule between = new EpochRule(MINE, List.of(), EpochRule.Leader.JUST_LOST);
    List<PeerStatus> mended = List.of(told(LATER, true), told(MINE, false));

    assertThat(between.supersededReason(mended)).isEmpty();
    assertThat(between.foreignEpochs(mended)).as("nothing is certain yet").isEmpty();
    assertThat(between.supersededReason(List.of(removedBy(MINE)))).contains(EpochRule.REMOVED);
  }

  @Test
  void who_was_left_behind_is_told_both_ways_out() {
    assertThat(LEADERLESS.supersededReason(List.of(told(LATER, true))).orElseThrow())
        .contains(
            "docker swarm leave --force",
            "newer data that you need, stop the managers of the new swarm");
  }

  /**
   * The manager was off when the partition healed, or when its peers recorded the foreign epoch.
   */
  @Test
  void who_comes_back_believes_the_managers_of_its_own_epoch() {
    List<PeerStatus> knowsLeader = List.of(told(LATER, true), told(MINE, true));
    List<PeerStatus> warned = List.of(told(LATER, true), told(MINE, false, LATER));
    for (List<PeerStatus> told : List.of(knowsLeader, warned)) {
      assertThat(LEADERLESS.supersededReason(told)).isEmpty();
      assertThat(LEADERLESS.foreignEpochs(told)).containsExactly(LATER);
    }
    assertThat(LEADERLESS.supersededReason(List.of(told(LATER, true), told(MINE, false))))
        .isPresent();
  }

  @Test
  void who_was_removed_while_it_was_off_is_told_so() {
    assertThat(LEADERLESS.supersededReason(List.of(removedBy(MINE)))).contains(EpochRule.REMOVED);
    assertThat(LEADERLESS.supersededReason(List.of(removedBy(LATER)))).contains(EpochRule.REMOVED);
    assertThat(LEADERLESS.supersededReason(List.of(removedBy(EARLIER)))).isEmpty();
    assertThat(LED.supersededReason(List.of(removedBy(LATER)))).as("by another swarm").isEmpty();
    assertThat(
            new EpochRule(MINE, List.of(LATER), EpochRule.Leader.NONE)
                .supersededReason(List.of(removedBy(LATER))))
        .isEmpty();
  }

  @Test
  void both_sides_say_that_there_are_two_swarms() {
    for (Epoch other : List.of(EARLIER, SAME_COUNT, LATER)) {
      assertThat(LED.splitBrainWarning(List.of(told(other, true))).orElseThrow())
          .contains("split in two", "m2:2377", "docker swarm leave --force");
    }
    assertThat(LED.splitBrainWarning(List.of(told(EARLIER, false))))
        .as("it was left behind")
        .isEmpty();
    assertThat(LED.splitBrainWarning(List.of(told(MINE, true)))).isEmpty();
  }

  @Test
  void nobody_forces_while_another_manager_has_a_leader_or_newer_data() {
    assertThat(LEADERLESS.forceRefusal(List.of(told(MINE, true)), 9, 900).orElseThrow())
        .contains("m2:2377", "has a leader");
    assertThat(LEADERLESS.forceRefusal(List.of(told(MINE, false)), 5, 99).orElseThrow())
        .contains("m2:2377", "newer data");
    assertThat(LEADERLESS.forceRefusal(List.of(told(MINE, false)), 4, 900)).isPresent();
    assertThat(LEADERLESS.forceRefusal(List.of(told(MINE, false)), 5, 100)).isEmpty();
    assertThat(LEADERLESS.forceRefusal(List.of(told(MINE, false)), 6, 1)).isEmpty();
  }

  /** An older version reports only its epoch, not whether it has a leader. */
  @Test
  void nobody_forces_while_a_manager_of_an_older_version_may_lead() throws MalformedJsonException {
    EpochStatus older =
        EngineJson.log()
            .fromJson(
                "{\"Count\":2,\"Nonce\":\"aa\"}".getBytes(StandardCharsets.UTF_8),
                EpochStatus.class);
    List<PeerStatus> told = List.of(new PeerStatus("m2:2377", older));

    assertThat(LEADERLESS.forceRefusal(told, 9, 900).orElseThrow())
        .contains("m2:2377", "upgrade or stop that manager first");
    assertThat(new EpochRule(LATER, List.of(), EpochRule.Leader.NONE).forceRefusal(told, 9, 900))
        .isEmpty();
  }

  @Test
  void another_swarm_does_not_keep_one_from_forcing() {
    assertThat(LEADERLESS.forceRefusal(List.of(told(LATER, true)), 9, 900)).isPresent();
    assertThat(
            new EpochRule(MINE, List.of(LATER), EpochRule.Leader.NONE)
                .forceRefusal(List.of(told(LATER, true), told(EARLIER, true)), 9, 900))
        .isEmpty();
  }
}

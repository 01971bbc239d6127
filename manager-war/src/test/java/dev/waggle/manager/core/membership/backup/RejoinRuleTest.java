package dev.waggle.manager.core.membership.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.membership.backup.RejoinRule.Decision;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.RefusedRestores;
import dev.waggle.protocol.RestoredManager;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RejoinRuleTest {
  private static final NodeId NODE = new NodeId("n".repeat(25));
  private static final ManagerAddress OLD =
      new ManagerAddress(new NodeId("o".repeat(25)), "old:2377");
  private static final ManagerAddress NEW =
      new ManagerAddress(new NodeId("r".repeat(25)), "new:2377");
  private static final RefusedRestores NONE = RefusedRestores.none(NODE);
  private static final Instant NOW = Instant.EPOCH;
  private static final OldSwarmSigns LED =
      new OldSwarmSigns(Optional.of(OLD.addr()), Optional.empty());
  private static final RejoinRule FRESH = new RejoinRule(2, Optional.empty(), NONE);

  private static RestoredManager call(long epoch, boolean asked) {
    return new RestoredManager(RestoredManager.FORMAT, NODE, epoch, NEW, asked);
  }

  private static Decision decide(RejoinRule rule, boolean asked, OldSwarmSigns own) {
    return rule.decide(call(9, asked), LeaderAfterRestore.NO, own, NOW);
  }

  @Test
  void a_node_whose_swarm_is_lost_accepts_only_a_later_epoch() {
    assertThat(
            FRESH.precheck(call(2, false), LeaderAfterRestore.NO, NOW).flatMap(Decision::rejection))
        .isPresent();
    assertThat(FRESH.precheck(call(9, false), LeaderAfterRestore.NO, NOW)).isEmpty();
    assertThat(decide(FRESH, false, OldSwarmSigns.NONE).acceptedCall()).contains(call(9, false));
  }

  @Test
  void a_refusal_lasts_until_the_operator_asks_and_no_leader_answers() {
    RejoinRule rule =
        new RejoinRule(2, Optional.empty(), decide(FRESH, false, LED).refused().orElseThrow());
    assertThat(rule.highestEpoch()).isEqualTo(9);
    assertThat(List.of(1L, 2L, 9L, 10L, 11L))
        .filteredOn(epoch -> rule.ownEpochsBelow(11).test(epoch))
        .containsExactly(2L, 10L);
    assertThat(
            rule.precheck(call(9, false), LeaderAfterRestore.NO, NOW).flatMap(Decision::rejection))
        .isPresent();
    assertThat(decide(rule, false, OldSwarmSigns.NONE).rejection()).isPresent();
    assertThat(rule.precheck(call(9, true), LeaderAfterRestore.NO, NOW)).isEmpty();
    assertThat(decide(rule, true, LED).rejection()).isPresent();
    assertThat(decide(rule, true, OldSwarmSigns.NONE))
        .isEqualTo(
            new Decision(false, Optional.of(NONE), Optional.of(call(9, true)), Optional.empty()));
  }

  @Test
  void an_outlived_restore_is_refused_unless_the_operator_has_named_it() {
    assertThat(
            FRESH.precheck(call(9, false), LeaderAfterRestore.YES, NOW).flatMap(Decision::refused))
        .isPresent();
    RejoinRule named = new RejoinRule(2, Optional.of(call(9, true)), NONE);
    assertThat(named.precheck(call(9, false), LeaderAfterRestore.YES, NOW))
        .contains(Decision.NOTHING);
  }

  @Test
  void a_locked_manager_or_an_unsure_clock_makes_the_node_wait() {
    OldSwarmSigns locked =
        OldSwarmSigns.ofLocked(OLD.addr(), Optional.empty(), FRESH.ownEpochsBelow(9));
    Decision unsure =
        FRESH.decide(call(9, false), LeaderAfterRestore.UNSURE, OldSwarmSigns.NONE, NOW);
    for (Decision waits : List.of(decide(FRESH, false, locked), unsure)) {
      assertThat(waits.forgetCall()).isTrue();
      assertThat(waits.refused()).isEmpty();
      assertThat(waits.rejection()).isPresent();
    }
    assertThat(decide(FRESH, true, locked).acceptedCall()).isPresent();
  }

  @Test
  void an_earlier_restore_does_not_displace_a_later_one() {
    RejoinRule rule = new RejoinRule(2, Optional.of(call(10, false)), NONE);
    assertThat(decide(rule, false, OldSwarmSigns.NONE).rejection()).isPresent();
    assertThat(decide(rule, false, LED).forgetCall()).isFalse();
    assertThat(rule.check(call(10, false), LED, NOW).forgetCall()).isTrue();
  }

  @Test
  void a_restore_that_the_agent_has_followed_meanwhile_is_not_refused() {
    RejoinRule followed = new RejoinRule(9, Optional.empty(), NONE);
    assertThat(followed.check(call(9, false), LED, NOW)).isEqualTo(Decision.NOTHING);
  }
}

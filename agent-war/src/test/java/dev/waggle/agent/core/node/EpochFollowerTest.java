package dev.waggle.agent.core.node;

import static dev.waggle.agent.core.TestTasks.SWARM;
import static dev.waggle.agent.core.assign.FollowedEpoch.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AssignmentSet;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.RefusedRestores;
import dev.waggle.protocol.RefusedRestores.Refusal;
import dev.waggle.protocol.RefusedRestores.WayBack;
import dev.waggle.protocol.RestoredManager;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EpochFollowerTest {
  private static final NodeId NODE = new NodeId("n".repeat(25));
  private static final ManagerAddress OLD =
      new ManagerAddress(new NodeId("o".repeat(25)), "old:2377");
  private static final ManagerAddress NEW =
      new ManagerAddress(new NodeId("r".repeat(25)), "new:2377");
  private static final RefusedRestores NONE = RefusedRestores.none(NODE);
  private static final Instant NOW = Instant.EPOCH;

  private final EpochFollower follower =
      new EpochFollower(new NodeTasks(Optional.of(new Fence(SWARM, 2, 1, 1)), List.of()));

  private static RestoredManager call(long epoch, boolean asked) {
    return new RestoredManager(RestoredManager.FORMAT, NODE, epoch, NEW, asked);
  }

  private static Tick at(long millis) {
    return new Tick(millis, NOW);
  }

  private void readRefusal(long epoch, Optional<WayBack> back, Optional<RestoredManager> called) {
    follower.setRestores(
        Optional.of(NONE.with(new Refusal(epoch, OLD.addr(), NOW, back))), called, at(0));
  }

  private EpochFollower.Choice steer(long millis) {
    return follower.chooseManagers(Optional.of(2L), at(millis));
  }

  @Test
  void a_later_epoch_is_followed_after_a_minute_unless_it_is_refused() {
    follower.onLaterEpoch(9, NEW, at(0));
    assertThat(steer(TIMEOUT_MILLIS - 1).follows().at(NEW)).hasValue(2);
    assertThat(steer(TIMEOUT_MILLIS).follows().at(NEW)).isEmpty();
    readRefusal(9, Optional.empty(), Optional.empty());
    assertThat(steer(TIMEOUT_MILLIS).follows().at(NEW)).hasValue(2);
    follower.onLaterEpoch(9, NEW, at(TIMEOUT_MILLIS));
    assertThat(steer(2 * TIMEOUT_MILLIS).follows().at(NEW)).hasValue(2);
  }

  @Test
  void the_operators_choice_is_named() {
    readRefusal(9, Optional.empty(), Optional.of(call(10, true)));
    follower.onLaterEpoch(10, NEW, at(0));
    assertThat(steer(TIMEOUT_MILLIS).follows().at(NEW)).hasValue(10);
    assertThat(steer(TIMEOUT_MILLIS).follows().at(OLD)).hasValue(2);
  }

  @Test
  void another_later_epoch_does_not_let_the_refused_one_in() {
    readRefusal(9, Optional.empty(), Optional.empty());
    follower.onLaterEpoch(9, OLD, at(0));
    follower.onLaterEpoch(3, NEW, at(0));
    assertThat(steer(TIMEOUT_MILLIS).follows().at(NEW)).isEmpty();
    assertThat(steer(TIMEOUT_MILLIS).follows().at(OLD)).hasValue(2);
  }

  @Test
  void a_refusal_that_comes_after_the_request_for_a_session_still_counts() {
    ManagerMessage first =
        new ManagerMessage.Complete(
            new AssignmentSet(
                new Fence(SWARM, 9, 1, 1), 1, List.of(), List.of(), List.of(), Optional.empty()));
    assertThat(follower.rejects(first, () -> NONE)).isFalse();
    assertThat(
            follower.rejects(
                first, () -> NONE.with(new Refusal(9, OLD.addr(), NOW, Optional.empty()))))
        .isTrue();
  }

  @Test
  void going_back_lowers_the_fence_once() {
    readRefusal(2, Optional.of(new WayBack(1, NEW)), Optional.empty());
    EpochFollower.Choice choice = steer(0);
    assertThat(choice.follows().at(NEW)).hasValue(1);
    assertThat(choice.switchTo()).contains(NEW);
    assertThat(choice.effects())
        .containsExactly(new Effect.StoreFence(Optional.of(new Fence(SWARM, 1, 0, 0))));
    assertThat(steer(1).switchTo()).isEmpty();
  }
}

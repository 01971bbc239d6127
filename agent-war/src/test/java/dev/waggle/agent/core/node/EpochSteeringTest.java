package dev.waggle.agent.core.node;

import static dev.waggle.agent.core.TestTasks.SWARM;
import static dev.waggle.agent.core.assign.FollowedEpoch.PATIENCE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.dispatch.Fence;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.RefusedRestores;
import dev.waggle.dispatch.RefusedRestores.Refusal;
import dev.waggle.dispatch.RefusedRestores.WayBack;
import dev.waggle.dispatch.RestoredManager;
import dev.waggle.model.id.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EpochSteeringTest {
  private static final NodeId NODE = new NodeId("n".repeat(25));
  private static final ManagerAddress OLD =
      new ManagerAddress(new NodeId("o".repeat(25)), "old:2377");
  private static final ManagerAddress NEW =
      new ManagerAddress(new NodeId("r".repeat(25)), "new:2377");
  private static final RefusedRestores NONE = RefusedRestores.none(NODE);
  private static final Instant NOW = Instant.EPOCH;

  private final EpochSteering steering =
      new EpochSteering(new NodeTasks(Optional.of(new Fence(SWARM, 2, 1, 1)), List.of()));

  private static RestoredManager call(long epoch, boolean asked) {
    return new RestoredManager(RestoredManager.FORMAT, NODE, epoch, NEW, asked);
  }

  private static Tick at(long millis) {
    return new Tick(millis, NOW);
  }

  private void readRefusal(long epoch, Optional<WayBack> back, Optional<RestoredManager> called) {
    steering.read(Optional.of(NONE.with(new Refusal(epoch, OLD.addr(), NOW, back))), called, at(0));
  }

  private EpochSteering.Choice steer(long millis) {
    return steering.steer(Optional.of(2L), at(millis));
  }

  @Test
  void a_later_epoch_is_followed_after_a_minute_unless_it_is_refused() {
    steering.offered(9, at(0));
    assertThat(steer(PATIENCE_MILLIS - 1).follows()).hasValue(2);
    assertThat(steer(PATIENCE_MILLIS).follows()).isEmpty();
    readRefusal(9, Optional.empty(), Optional.empty());
    assertThat(steer(PATIENCE_MILLIS).follows()).hasValue(2);
    steering.offered(9, at(PATIENCE_MILLIS));
    assertThat(steer(2 * PATIENCE_MILLIS).follows()).hasValue(2);
  }

  @Test
  void the_operators_choice_is_named_and_a_refused_address_is_shunned() {
    readRefusal(9, Optional.empty(), Optional.of(call(10, true)));
    steering.offered(10, at(0));
    assertThat(steer(0).shunned()).isEmpty();
    EpochSteering.Choice choice = steer(PATIENCE_MILLIS);
    assertThat(choice.follows()).hasValue(10);
    assertThat(EpochSteering.candidates(List.of(OLD), choice.shunned(), Optional.of(NEW)))
        .containsExactly(NEW);
  }

  @Test
  void going_back_lowers_the_fence_once() {
    readRefusal(2, Optional.of(new WayBack(1, NEW)), Optional.empty());
    EpochSteering.Choice choice = steer(0);
    assertThat(choice.follows()).hasValue(1);
    assertThat(choice.turnTo()).contains(NEW);
    assertThat(choice.effects())
        .containsExactly(new Effect.StoreFence(Optional.of(new Fence(SWARM, 1, 0, 0))));
    assertThat(steer(1).turnTo()).isEmpty();
  }
}

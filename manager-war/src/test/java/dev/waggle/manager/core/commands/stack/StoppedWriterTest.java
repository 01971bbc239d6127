package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.model.stack.ServiceNames;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A stop must not let the console's operator give a single writer further replicas. */
class StoppedWriterTest {
  private static final String DB = "shop_db";

  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;

  StoppedWriterTest() {
    shop.rollOut(
        """
        services: {db: {image: 'db:1', volumes: ['data:/d']}}
        volumes: {data: {}}
        """);
    shop.disks.settle(world);
    assertThatThrownBy(() -> operatorScales(3)).hasMessageContaining("second writer");
    world.scale(DB, 3);
    world.pass(10);
  }

  private void type(StackSwitch verb) {
    world.submit(verb.command("shop", new ServiceNames(List.of())));
    world.pass(10);
  }

  private void operatorScales(long replicas) {
    world.submit(
        new ServiceAdjustment(
                Optional.of(replicas), Optional.empty(), false, Optional.empty(), false)
            .command(DB));
    world.pass(10);
  }

  @Test
  void the_count_at_the_stop_decides_and_not_an_earlier_one() {
    world.scale(DB, 1);
    type(StackSwitch.STOP);

    assertThatThrownBy(() -> operatorScales(3)).hasMessageContaining("second writer");
    operatorScales(1);
    assertThat(world.running(DB)).hasSize(1);
  }

  @Test
  void several_writers_may_return() {
    type(StackSwitch.STOP);
    operatorScales(3);
    assertThat(world.running(DB)).hasSize(3);
  }

  @Test
  void the_count_of_a_stop_that_has_ended_does_not_return() {
    type(StackSwitch.STOP);
    world.scale(DB, 1);
    world.pass(10);
    operatorScales(0);
    type(StackSwitch.START);

    assertThat(world.running(DB)).hasSize(1);
    assertThatThrownBy(() -> operatorScales(3)).hasMessageContaining("second writer");
  }
}

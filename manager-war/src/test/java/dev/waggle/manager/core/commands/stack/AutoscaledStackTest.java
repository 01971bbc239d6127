package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.usage.Use;
import org.junit.jupiter.api.Test;

class AutoscaledStackTest {
  private static final String FILE =
      """
      services:
        web:
          image: web:1
          deploy:
            replicas: 2
            labels: {dev.waggle.autoscale: 1-4, dev.waggle.autoscale.cpu: 50%}
            resources: {limits: {cpus: "0.1"}}
      """;

  private final Shop shop = new Shop();

  @Test
  void a_step_is_no_drift_outdates_no_plan_and_outlasts_deploy_and_rollback() {
    shop.rollOut(FILE);
    String next = FILE.replace("web:1", "web:2");
    String check = shop.plan(next).check();
    shop.world.use(_ -> Use.of(100_000_000, 1));
    shop.world.pass(60);
    shop.world.stopMeasuring();

    assertThat(shop.status().drift()).isEmpty();
    assertThat(shop.plan(FILE).changes()).isEmpty();
    assertThat(shop.plan(next).check()).isEqualTo(check);
    shop.rollOut(next);
    assertThat(Shop.lines(shop.rollBack().changes())).containsExactly("update shop_web Image");
    shop.converge();
    assertThat(shop.world.running("shop_web")).hasSize(4);
  }

  @Test
  void a_stop_is_drift_and_the_next_deploy_ends_it() {
    shop.rollOut(FILE);
    shop.world.scale("shop_web", 0);
    assertThat(Shop.lines(shop.status().drift())).containsExactly("update shop_web Replicas");
    shop.rollOut(FILE);
    assertThat(shop.world.running("shop_web")).hasSize(2);
  }

  @Test
  void replicas_without_room_hold_up_no_deploy_of_another_service() {
    String tight = FILE + "      placement: {max_replicas_per_node: 1}\n";
    shop.rollOut(tight);
    shop.world.use(_ -> Use.of(100_000_000, 1));
    shop.world.pass(60);
    shop.rollOut(tight + "  db: {image: db}\n");
    assertThat(shop.world.stored("shop_web").spec().replicas()).isEqualTo(4);
  }
}

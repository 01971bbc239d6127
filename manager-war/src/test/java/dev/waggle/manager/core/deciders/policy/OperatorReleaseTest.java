package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.mounting;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.commands.service.ServiceRollback;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.Release;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An operator's failing release must not bring back a mount that an administrator removed. */
class OperatorReleaseTest {
  private static final ServiceFixture WEB = service("web").image("web:1");

  private final PolicyWorld world = new PolicyWorld();

  @BeforeEach
  void deploy() {
    world.deploy(spec(mounting(service("web").image("web:1"), "private")));
  }

  private static Command<?> adjust(long replicas, String image, boolean force) {
    return new ServiceAdjustment(
            Optional.of(replicas), Optional.of(image), force, Optional.empty(), false)
        .command("web");
  }

  private void assertRefused(Command<?> command) {
    Service before = world.stored("web");
    assertThatThrownBy(() -> world.submit(command)).hasMessageContaining("ask an administrator");
    assertThat(world.stored("web")).isEqualTo(before);
  }

  @Test
  void an_operator_only_scales_until_the_update_has_worked() {
    world.pass(10);
    world.deploy(spec(WEB));
    assertRefused(adjust(1, "web:bad", false));
    assertRefused(adjust(1, "web:1", true));
    world.submit(adjust(2, "web:1", false));
    world.pass(60);
    world.submit(adjust(2, "web:bad", false));
    world.submit(adjust(2, "web:2", true));
  }

  @Test
  void an_administrator_restarts_and_keeps_the_last_good_release() {
    world.pass(10);
    ServiceSpec good = world.stored("web").spec();
    world.deploy(spec(WEB));
    world.force("web");
    assertThat(world.stored("web").lastGood().map(Release::spec)).contains(good);
  }

  @Test
  void a_stopped_service_must_first_run_its_new_spec() {
    world.pass(10);
    world.submit(adjust(0, "web:1", true));
    world.pass(10);
    world.deploy(spec(WEB).withReplicas(0));
    world.pass(60);
    assertRefused(adjust(1, "web:bad", false));
    world.submit(adjust(1, "web:1", false));
    world.pass(5);
    assertRefused(adjust(1, "web:bad", false));
    world.pass(40);
    world.submit(adjust(1, "web:2", false));
  }

  @Test
  void an_operator_does_not_roll_back_to_a_tag_that_never_worked() {
    world.pass(10);
    world.deploy(spec(service("web").image("web:bad")), spec(WEB));
    assertRefused(new ServiceRollback(Optional.empty(), false).command("web"));
    world.rollBack("web");
  }

  @Test
  void a_held_update_is_guarded_without_a_last_good_release() {
    world.hang(_ -> true);
    world.deploy(spec(service("db")), spec(WEB, "depends-on=db"));
    assertThat(world.stored("web").hold()).isPresent();
    assertThat(world.stored("web").lastGood()).isEmpty();
    assertRefused(adjust(1, "web:bad", false));
  }
}

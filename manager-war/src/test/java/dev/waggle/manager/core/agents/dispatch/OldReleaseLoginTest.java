package dev.waggle.manager.core.agents.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.update.EarlyCheckRule;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.protocol.AssignedTask;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OldReleaseLoginTest {
  @ParameterizedTest
  @CsvSource({"a.example/web:2, fresh expired", "b.example/web:2, expired"})
  void an_old_task_first_tries_the_newest_login_that_suits_it(String image, String logins) {
    PolicyWorld world = new PolicyWorld();
    ServiceSpec old = Clusters.service("web").image("a.example/web:1").global().build().spec();
    world.submit(ServiceCommands.create(old, Optional.of("expired")));
    Service service = world.stored("web");
    Draft draft = new Draft(world.state());
    draft.put(
        service
            .withSpec(Clusters.service("web").image(image).global().build().spec())
            .withBookkeeping(
                service.bookkeeping().withSpecVersion(99).withRegistryAuth(Optional.of("fresh"))));
    assertThat(
            AssignmentPlanner.completeSet(
                    draft.state(), Clusters.nodeId("n1"), 1, 1, new EarlyCheckRule())
                .tasks())
        .flatMap(AssignedTask::logins)
        .containsExactly(logins.split(" "));
  }
}

package dev.waggle.manager.core.agents.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.deciders.update.EarlyCheckRule;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.TokenRotation;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.testing.SpecFields;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultLogDriverTest {
  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {"{}, syslog", "{'LogDriver':{}}, syslog", "{'LogDriver':{'Name':'none'}}, none"})
  void a_task_gets_the_swarms_unless_its_service_has_one(String template, String driver) {
    NetworkedSwarm swarm = new NetworkedSwarm().with("n2");
    swarm.create(decoded(ServiceSpec.class, "TaskTemplate", template));
    swarm.work();
    List<Task> before = swarm.tasks("web");

    swarm.done(
        ClusterCommands.update(
            swarm.state().cluster().orElseThrow().version().index(),
            decoded(ClusterSpec.class, "TaskDefaults.LogDriver.Name", "'syslog'"),
            TokenRotation.NONE));

    assertThat(
            AssignmentPlanner.completeSet(
                    swarm.state(), Clusters.nodeId("n2"), 1, 1, new EarlyCheckRule())
                .tasks())
        .map(told -> told.task().spec().orElseThrow().logDriver().flatMap(Driver::name).orElse(""))
        .containsExactly(driver);
    assertThat(swarm.tasks("web")).as("no task is replaced for it").isEqualTo(before);
  }

  private static <T> T decoded(Class<T> type, String path, String value) {
    return EngineJson.api().fromJson(SpecFields.request(type, path, value), type);
  }
}

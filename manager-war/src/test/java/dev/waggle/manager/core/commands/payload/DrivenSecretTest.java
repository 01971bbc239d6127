package dev.waggle.manager.core.commands.payload;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.task;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.TaskFixture;
import dev.waggle.manager.core.agents.dispatch.DriverRequest;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.SecretValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DrivenSecretTest {
  private static Optional<DriverRequest> asked(String node, TaskFixture task, String secret) {
    ClusterState state =
        clusterWith(
            node("n1"), Driven.secret("echo"), Driven.secret("other"), Driven.web("echo"), task);
    return DriverRequest.of(state, nodeId(node), Driven.wanted(1, secret));
  }

  @Test
  void a_node_gets_only_the_secrets_of_its_own_starting_tasks() {
    assertThat(asked("n1", Driven.starting(1), "echo"))
        .map(DriverRequest::driver)
        .contains("vault");
    assertThat(asked("n2", Driven.starting(1), "echo")).isEmpty();
    assertThat(asked("n1", Driven.starting(1), "other")).isEmpty();
    assertThat(asked("n1", Driven.starting(2), "echo")).isEmpty();
    assertThat(asked("n1", Driven.starting(1).desired(TaskState.SHUTDOWN), "echo")).isEmpty();
    for (TaskState state : List.of(TaskState.PENDING, TaskState.RUNNING, TaskState.FAILED)) {
      assertThat(asked("n1", Driven.starting(1).observed(state), "echo")).isEmpty();
    }
  }

  @Test
  void it_has_no_bytes_to_replace_or_to_pull_with() {
    CommandRunner runner = new CommandRunner(Clusters.cluster());
    assertThat(
            runner.refused(() ->
                SecretCommands.create(
                    Driven.SPEC.withLabels(Map.of("dev.waggle.registry", "example.com")))))
        .contains("cannot have a driver");
    runner.done(SecretCommands.create(Driven.SPEC));
    assertThat(
            runner.refused(
                () -> SecretCommands.replace("echo", Payloads.bytes("x"), Optional.empty())))
        .contains("has a driver");
  }

  @Test
  void another_driver_is_another_content() {
    Driver other = new Driver(Optional.of("other"), Optional.empty(), Extra.NONE);
    assertThat(Driven.SPEC.hasContentOf(Driven.SPEC.withDriver(Optional.of(other)))).isFalse();
  }

  @Test
  void a_question_needs_both_ids() {
    for (String json : List.of("", "null", "{}", "{\"Task\":\"a b\",\"Secret\":1}")) {
      assertThatThrownBy(() -> EngineJson.log().fromJson(json, SecretValue.Wanted.class))
          .isInstanceOfAny(MalformedJsonException.class, IllegalArgumentException.class);
    }
  }

  @Test
  void an_update_with_the_label_moves_a_secret_to_a_driver_and_back() {
    CommandRunner runner = new CommandRunner(Clusters.cluster());
    SecretSpec driven = Driven.SPEC.withLabels(Map.of("dev.waggle.on-change", "replace"));
    SecretSpec stored =
        driven.withDriver(Optional.empty()).withData(Optional.of(Payloads.bytes("old")));
    runner.done(SecretCommands.create(stored));
    Secret moved = updated(runner, driven);
    assertThat(moved.spec().driverName()).contains("vault");
    assertThat(updated(runner, driven).id()).isEqualTo(moved.id());
    assertThat(updated(runner, stored).spec().driverName()).isEmpty();
  }

  private static Secret updated(CommandRunner runner, SecretSpec spec) {
    long version = runner.state().secretNamed("echo").orElseThrow().version().index();
    runner.done(SecretCommands.update("echo", version, spec));
    return runner.state().secretNamed("echo").orElseThrow();
  }
}

package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.mounting;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.reading.health.Authors;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.stack.RunRequestBuilder;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OneOffTest {
  private static final RunRequest BARE =
      RunRequestBuilder.builder()
          .service("db")
          .command(List.of())
          .entrypoint(List.of())
          .env(List.of())
          .build();
  private static final RunRequest DUMP = BARE.withCommand(List.of("dump"));

  private final PolicyWorld world = new PolicyWorld().withEmptyDisks();

  @BeforeEach
  void deploy() {
    world.deploy(
        spec(mounting(service("db").replicas(1), "data-{{.Task.Slot}}"), "volumes=pinned"));
    world.pass(10);
  }

  private Command<?> create(RunRequest request) {
    world.submit(OneOffCommands.create("once", request, Optional.empty()));
    return OneOffCommands.start("once", world.tasks("once").getFirst().id().value());
  }

  private void run(RunRequest request) {
    world.submit(create(request));
    world.pass(2);
  }

  private boolean existsAfter(long seconds) {
    world.pass(seconds);
    return world.state().serviceNamed("once").isPresent();
  }

  @Test
  void it_waits_for_its_client_and_starts_once_beside_the_data() {
    Node pinned = world.node("n1");
    Command<?> start = create(DUMP);
    create(DUMP);
    world.pass(20);
    assertThat(world.running("once")).isEmpty();
    world.submit(start);
    world.pass(2);
    assertThat(world.nodesOf("once")).containsExactly("n1");
    world.end(world.running("once"), TaskState.FAILED);
    world.deploy(world.stored("once").spec());
    world.submit(start);
    world.pass(20);
    assertThat(world.starts()).hasSize(2);
    assertThat(world.node("n1").spec()).isEqualTo(pinned.spec());
  }

  @Test
  void without_its_data_it_runs_while_that_is_on_a_lost_node() {
    world.set("n1", NodeState.DOWN);
    run(DUMP.withWithoutData(Optional.of(true)));
    assertThat(world.nodesOf("once")).hasSize(1).doesNotContain("n1");
    assertThat(EngineJson.api().toJson(world.stored("once").spec())).doesNotContain("data-");
  }

  @Test
  void a_restart_does_not_abort_it() {
    run(DUMP);
    assertThatThrownBy(() -> world.force("once")).hasMessageContaining("one-off run");
    world.pass(5);
    assertThat(world.running("once")).hasSize(1);
  }

  @Test
  void it_follows_data_without_a_pin() {
    world.deploy(spec(mounting(service("old").replicas(1), "files")));
    world.pass(10);
    run(DUMP.withService("old"));
    assertThat(world.nodesOf("once")).isEqualTo(world.nodesOf("old"));
  }

  @Test
  void it_takes_the_login_and_nothing_that_draws_requests() {
    String web =
        """
        {"Name":"web","Labels":{"com.docker.stack.namespace":"shop","traefik.enable":"true","dev.waggle.run":"--shm-size 1g"},
         "EndpointSpec":{"Ports":[{"TargetPort":80,"PublishMode":"host"}]},
         "TaskTemplate":{"ContainerSpec":{"Image":"web","Args":["serve"],"Hostname":"www","Env":["A=1","B=2"]},
          "Resources":{"Reservations":{"MemoryBytes":10000000}}}}
        """;
    world.submit(
        ServiceCommands.create(
            EngineJson.api().fromJson(web, ServiceSpec.class), Optional.of("login")));
    create(BARE.withService("web").withEntrypoint(List.of("sh")).withEnv(List.of("A={{x")));
    Service job = world.stored("once");
    assertThat(job.bookkeeping().registryAuth()).contains("login");
    assertThat(EngineJson.api().toJson(job.spec()))
        .contains("--shm-size", "B=2", "NONE")
        .doesNotContain("shop", "traefik", "Ports", "\"serve", "Hostname", "A=1", "MemoryBytes");
  }

  @Test
  void no_second_server_starts_on_a_volume_in_use() {
    assertThatThrownBy(() -> create(BARE)).hasMessageContaining("db is using data-1");
    world.scale("db", 0);
    world.pass(5);
    run(BARE);
    assertThatThrownBy(() -> world.submit(OneOffCommands.create("twice", BARE, Optional.empty())))
        .hasMessageContaining("second server");
  }

  @Test
  void it_is_removed_a_minute_after_the_last_renewal_or_election() {
    run(DUMP);
    world.pass(50);
    world.submit(OneOffCommands.renew("once"));
    world.pass(50);
    world.change(Draft::requestFullCheck);
    assertThat(existsAfter(59)).isTrue();
    assertThat(existsAfter(5)).isFalse();
    assertThat(world.state().tasks().size()).isEqualTo(1);
  }

  @Test
  void a_detached_one_needs_its_client_only_until_it_starts() {
    create(DUMP.withDetach(true).withKeep(true));
    assertThat(existsAfter(65)).isFalse();
    run(DUMP.withDetach(true).withKeep(true));
    world.pass(4_000);
    world.end(world.running("once"), TaskState.FAILED);
    assertThat(
            new SwarmHealth(
                    world.state(), new RuntimeFacts(Optional.empty(), Map.of(), Authors.NONE))
                .service("once")
                .health()
                .isAsWanted())
        .isTrue();
    assertThat(existsAfter(3_599)).isTrue();
    assertThat(existsAfter(2)).isFalse();
  }

  @Test
  void it_goes_with_its_service_so_that_the_stack_can_be_removed() {
    run(DUMP.withDetach(true));
    world.submit(ServiceCommands.remove("db"));
    assertThat(existsAfter(0)).isFalse();
  }

  @Test
  void a_cron_job_with_a_command_of_its_own_runs_by_hand_beside_the_server() {
    ServiceSpec job = spec(mounting(service("check").job(1, 1), "data-1"), "cron=manual");
    TaskSpec task = job.taskTemplateOrEmpty();
    world.deploy(job);
    assertThatThrownBy(() -> create(BARE.withService("check"))).hasMessageContaining("db is using");
    world.deploy(
        job.withTaskTemplate(
            task.withContainerSpec(
                task.containerOrEmpty().withArgs(Optional.of(List.of("check"))))));
    run(BARE.withService("check"));
    assertThat(world.running("once")).hasSize(1);
  }

  @Test
  void no_second_server_starts_beside_a_renamed_service() {
    world.scale("db", 0);
    world.deploy(world.stored("db").spec().withName("db2"));
    world.scale("db2", 1);
    world.pass(10);
    assertThatThrownBy(() -> create(BARE)).hasMessageContaining("db2 is using data-1");
  }

  @Test
  void the_service_waits_for_a_run_of_its_own_command() {
    world.scale("db", 0);
    world.pass(5);
    run(BARE);
    world.scale("db", 1);
    world.pass(10);
    assertThat(world.running("db")).isEmpty();
    world.end(world.running("once"), TaskState.COMPLETE);
    world.pass(10);
    assertThat(world.running("db")).hasSize(1);
  }
}

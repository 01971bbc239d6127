package dev.waggle.manager.core.deciders.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.stack.RunRequestBuilder;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class FilesRestoreTest {
  private static final String VOLUME = "\"Type\":\"volume\",\"Source\":\"shop_uploads\"";
  private static final String NFS =
      VOLUME + ",\"VolumeOptions\":{\"DriverConfig\":{\"Options\":{\"type\":\"nfs\"}}}";
  private final PolicyWorld world = new PolicyWorld().withEmptyDisks();

  private void deploy(String mountOfWeb, String mountOfJob) {
    String spec =
        """
        {"Name":"shop_%1$s","Mode":{"%2$s":{}},
         "Labels":{"com.docker.stack.namespace":"shop","dev.waggle.volumes":"%6$s"%3$s},
         "TaskTemplate":{"ContainerSpec":{"Image":"%1$s","Env":["%4$s"],"Mounts":[{%5$s,"Target":"/data"}]}}}
        """;
    String pin = mountOfJob.equals(NFS) ? "per-node" : "pinned";
    String cron = ",\"dev.waggle.cron\":\"0 0 1 1 *\"";
    for (String json :
        List.of(
            spec.formatted("web", "Replicated", "", "A=1", mountOfWeb, pin),
            spec.formatted(
                "backup", "ReplicatedJob", cron, "BACKUP_KIND=files", mountOfJob, pin))) {
      world.deploy(EngineJson.api().fromJson(json, ServiceSpec.class));
    }
    world.pass(10);
  }

  private void run(String name, String... words) {
    RunRequest request =
        RunRequestBuilder.builder()
            .service("shop_backup")
            .command(List.of(words))
            .entrypoint(List.of())
            .env(List.of())
            .build();
    world.submit(OneOffCommands.create(name, request, Optional.empty()));
    world.submit(OneOffCommands.start(name, world.tasks(name).getFirst().id().value()));
    world.pass(2);
  }

  private static String bind(String path) {
    return "\"Type\":\"bind\",\"Source\":\"" + path + "\"";
  }

  static Stream<Arguments> sharedData() {
    return Stream.of(
        Arguments.of(VOLUME, VOLUME, "restore"),
        Arguments.of(NFS, NFS, "copy"),
        Arguments.of(bind("/srv/shop"), bind("/srv/shop/uploads/"), "restore"));
  }

  @ParameterizedTest
  @MethodSource("sharedData")
  void it_is_refused_until_the_writer_has_ended(String ofWeb, String ofJob, String command) {
    deploy(ofWeb, ofJob);
    run("saving", "now");
    assertThatThrownBy(() -> run("once", command))
        .hasMessageEndingWith("\n  waggle stack stop --stack shop web");

    world.scale("shop_web", 0);
    assertThatThrownBy(() -> run("once", command)).hasMessageContaining("in use by shop_web");

    world.pass(5);
    run("once", command);
    assertThat(world.running("once")).hasSize(1);
  }

  @Test
  void a_reader_may_go_on() {
    deploy(VOLUME + ",\"ReadOnly\":true", VOLUME);
    run("once", "restore", "--replace");
    assertThat(world.running("once")).hasSize(1);
  }

  @Test
  void a_writer_on_a_lost_node_does_not_count() {
    deploy(NFS, NFS);
    world.hang(_ -> true);
    String lost = world.nodesOf("shop_web").getFirst();
    world.scale("shop_web", 0);
    assertThatThrownBy(() -> run("once", "restore")).hasMessageContaining("in use");
    world.set(lost, NodeState.DOWN);
    run("once", "restore");
    assertThat(world.tasks("once")).hasSize(1);
  }

  @Test
  void a_service_that_starts_meanwhile_waits() {
    deploy(VOLUME, VOLUME);
    world.scale("shop_web", 0);
    world.pass(5);
    run("once", "restore");

    world.scale("shop_web", 1);
    world.pass(10);
    assertThat(world.running("shop_web")).isEmpty();

    world.end(world.running("once"), TaskState.COMPLETE);
    world.pass(10);
    assertThat(world.running("shop_web")).hasSize(1);
  }
}

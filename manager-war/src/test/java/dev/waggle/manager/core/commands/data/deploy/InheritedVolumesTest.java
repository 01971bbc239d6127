package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.protocol.data.DataGuard;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which services keep their anonymous volumes although no deploy labels them for it. */
class InheritedVolumesTest extends MovedProject {
  private static final String START_FIRST = "update_config: {order: start-first}";

  private Optional<DataGuard> guard(String service) {
    return new TaskData(world.state(), world.tasks(service).getFirst()).guard();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          proxy | mode: global                                                        | true
          proxy | mode: global, update_config: {order: start-first}                   | true
          redis | replicas: 2, update_config: {order: start-first}                    | true
          proxy | mode: global, labels: [dev.waggle.volumes.anonymous=renew]          | false
          proxy | mode: global, labels: [dev.waggle.volumes=per-node]                 | false
          proxy | replicas: 2, update_config: {order: start-first}                    | false
          redis | mode: replicated-job                                                | false
          redis | mode: global-job                                                    | false
          """)
  void a_global_service_and_database_servers_keep_their_data(
      String image, String deploy, boolean keeps) {
    String web = "web: {image: %s, volumes: [/state], deploy: {%s}}".formatted(image, deploy);

    StackPlan plan = deploy(web);

    assertThat(guard("shop_web").filter(DataGuard::keepsAnonymous).flatMap(DataGuard::renewsCaches))
        .isEqualTo(keeps ? Optional.of(true) : Optional.empty());
    assertThat(data(plan).toString().contains("keeps its own")).isEqualTo(keeps);
    assertThat(deploy(web).changes()).isEmpty();
  }

  @Test
  void a_stack_of_docker_behaves_as_under_docker() {
    deploy("web: {image: proxy, deploy: {mode: global}}");
    world.change(draft -> shop.stack().revisions().forEach(draft::remove));

    assertThat(guard("shop_web")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"mode: global", "replicas: 2"})
  void the_next_task_follows_on_the_same_node_without_overlap_or_pin(String mode) {
    deploy("web: {image: redis, deploy: {%s, %s}}".formatted(mode, START_FIRST));
    Disks.report(world, "shop_web", task -> AnonymousVolumes.name("shop_web", task.slot(), "/d"));
    List<Task> old = world.running("shop_web");
    crowd("n1");

    world.force("shop_web");

    assertThat(world.running("shop_web")).hasSize(old.size() - 1);
    world.pass(60);
    assertThat(world.running("shop_web"))
        .noneMatch(task -> old.stream().anyMatch(one -> one.id().equals(task.id())))
        .map(InheritedVolumesTest::place)
        .containsExactlyInAnyOrderElementsOf(
            old.stream().map(InheritedVolumesTest::place).toList());
    assertThat(VolumePins.of(world.state()).isEmpty()).isTrue();
  }

  private static List<?> place(Task task) {
    return List.of(task.slot(), task.nodeId());
  }

  @Test
  void a_cache_is_renewed_and_leaves_start_first_in_force() {
    StackPlan plan =
        deploy(
            "web: {image: app, volumes: [/app/node_modules], deploy: {mode: global, %s}}"
                .formatted(START_FIRST));
    Disks.report(world, "shop_web", _ -> "a".repeat(64));

    world.force("shop_web");

    assertThat(data(plan)).singleElement().asString().endsWith("each task gets an empty one");
    assertThat(world.running("shop_web")).hasSize(3);
  }
}

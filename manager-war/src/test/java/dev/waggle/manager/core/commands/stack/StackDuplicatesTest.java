package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.service.ServiceRollback;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.cluster.OrchestrationConfig;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.UsedMount;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** No service begins to write what its duplicate is writing. */
class StackDuplicatesTest {
  private static final String DB = "db: {build: ., volumes: ['rows:/db']}";
  private static final String OVERLAP =
      DB.replace("]}", "], deploy: {labels: [dev.waggle.volumes=pinned-overlap]}}");
  private static final String IDLE =
      DB.replace("]}", "], scale: 0, deploy: {labels: [dev.waggle.volumes.shared=true]}}");

  private final Checkout checkout = new Checkout();
  private final Shop shop = checkout.shop;
  private final PolicyWorld world = shop.world;
  private int builds;

  StackDuplicatesTest() {
    shop.disks.fill("rows", "n2");
  }

  /** Each build gives another image, named after its service. */
  private StackPlan deploy(String stack, String... services) {
    Map<String, String> images = new HashMap<>();
    for (String service : services) {
      if (service.contains("build:")) {
        String name = stack + "_" + service.substring(0, service.indexOf(':'));
        images.put(name, checkout.store(name, ++builds));
      }
    }
    String file = "services: {" + String.join(", ", services) + "}\nvolumes: {rows: {name: rows}}";
    StackPlan plan =
        shop.submit(
                shop.command(
                    stack,
                    shop.request(file)
                        .withUseData(Optional.of(List.of("rows")))
                        .withImages(Optional.of(images))))
            .plan()
            .orElseThrow();
    settle();
    return plan;
  }

  private void settle() {
    shop.disks.settle(world);
  }

  private void scale(String service, long replicas) {
    world.scale(service, replicas);
    settle();
  }

  private void assertWaits(String service, String duplicate) {
    assertThat(world.running(service)).isEmpty();
    assertThat(world.waits(service).getFirst())
        .contains("its twin " + duplicate + " writes to volume rows", "pinned-overlap");
  }

  /** As {@code docker service create} with the image and the mount of another service. */
  private ServiceSpec copyOf(String service, String name) {
    ServiceSpec spec = world.stored(service).spec();
    return ServiceSpec.of(
        name,
        TaskSpec.of(spec.taskTemplateOrEmpty().containerOrEmpty().withLabels(Optional.empty())),
        ServiceMode.Replicated.ONE);
  }

  @Test
  void staging_is_refused_unless_it_has_the_label() {
    deploy("live", DB);
    assertThatThrownBy(() -> deploy("trial", DB))
        .hasMessageContainingAll("live_db runs the same service on volume rows", "pinned-overlap");

    deploy("trial", OVERLAP);
    assertThat(world.nodesOf("trial_db")).containsExactly("n2");
  }

  @Test
  void staging_is_refused_on_one_engine_where_nothing_is_pinned() {
    shop.disks.oneEngine = true;
    deploy("live", DB);
    assertThatThrownBy(() -> deploy("trial", DB)).hasMessageContaining("live_db");
  }

  @Test
  void a_service_that_gets_the_mount_later_is_refused() {
    deploy("live", DB);
    deploy("trial", "db: {build: .}");
    assertThatThrownBy(() -> deploy("trial", DB)).hasMessageContaining("live_db");
  }

  @Test
  void a_built_service_is_the_duplicate_of_its_former_name() {
    shop.noPrune = true;
    deploy("live", DB);
    String renamed = DB.replaceFirst("db", "postgres");
    assertThatThrownBy(() -> deploy("live", renamed)).hasMessageContainingAll("live_db", "--prune");
    scale("live_db", 0);
    deploy("live", renamed);
    scale("live_db", 1);
    assertWaits("live_db", "live_postgres");
  }

  @Test
  void services_of_one_file_are_not_duplicates_even_when_one_has_left_it() {
    String worker = DB.replaceFirst("db", "worker");
    deploy("live", DB);
    deploy("live", DB, worker);
    assertThat(world.nodesOf("live_worker")).containsExactly("n2");
    deploy("live", DB);
    scale("live_db", 0);
    scale("live_db", 1);
    assertThat(world.nodesOf("live_db")).containsExactly("n2");
  }

  @Test
  void other_sharing_is_named_and_passes_strict() {
    deploy("live", DB);
    assertThat(deploy("tools", DB.replaceFirst("db", "backup")).notes())
        .filteredOn(note -> note.format().contains("outside this stack, by live_db"))
        .singleElement()
        .returns(Note.Level.INFO, Note::level);
    assertThat(world.nodesOf("tools_backup")).containsExactly("n2");
  }

  @Test
  void a_duplicate_that_is_scaled_up_waits_also_while_the_owner_has_no_container() {
    deploy("live", DB);
    deploy("trial", IDLE);
    scale("trial_db", 1);
    assertWaits("trial_db", "live_db");
    assertThat(world.warnings().toString()).contains("its twin live_db");
    for (int i = 0; i < 8; i++) {
      shop.crash("live_db");
      world.pass(120);
    }
    world.set("n2", NodeState.DOWN);
    world.pass(120);
    world.end(
        world.tasks("live_db").stream().filter(task -> task.state() == TaskState.RUNNING).toList(),
        TaskState.FAILED);
    world.set("n2", NodeState.READY);
    world.pass(120);
    assertThat(world.nodesOf("live_db")).containsExactly("n2");
    assertWaits("trial_db", "live_db");
    scale("live_db", 0);
    assertThat(world.nodesOf("trial_db")).containsExactly("n2");
    scale("live_db", 1);
    assertWaits("live_db", "trial_db");
  }

  @Test
  void an_owner_without_a_history_keeps_its_data_while_its_next_task_is_pending() {
    Cluster cluster = world.state().cluster().orElseThrow();
    OrchestrationConfig none = new OrchestrationConfig(Optional.of(0L), Extra.NONE);
    world.change(
        draft -> draft.put(cluster.withSpec(cluster.spec().withOrchestration(Optional.of(none)))));
    deploy("live", DB);
    deploy("trial", IDLE);
    world.pass(60);
    scale("trial_db", 1);
    world.set("n2", Availability.DRAIN);
    world.pass(60);
    world.set("n2", Availability.ACTIVE);
    settle();
    assertWaits("trial_db", "live_db");
    assertThat(world.tasks("live_db")).isEqualTo(world.running("live_db")).hasSize(1);
  }

  @Test
  void an_owner_that_waits_for_a_new_node_keeps_its_duplicate_from_all_nodes() {
    deploy("live", DB);
    world.set("n2", Availability.DRAIN);
    settle();
    shop.disks.silent.add("n3");
    shop.disks.of("n2").clear();
    world.label("n2", Map.of());
    settle();
    assertThat(world.waits("live_db")).hasSize(1);
    assertThatThrownBy(() -> deploy("trial", DB)).hasMessageContaining("live_db");
    world.deploy(copyOf("live_db", "copy"));
    shop.disks.silent.clear();
    settle();
    assertWaits("copy", "live_db");
  }

  @Test
  void of_two_duplicates_that_wait_exactly_one_starts() {
    deploy("live", DB);
    List<String> names = List.of("one", "two");
    names.forEach(name -> world.deploy(copyOf("live_db", name)));
    settle();
    names.forEach(name -> assertWaits(name, "live_db"));
    world.submit(ServiceCommands.remove("live_db"));
    settle();
    assertThat(names).filteredOn(name -> !world.running(name).isEmpty()).hasSize(1);
  }

  @Test
  void a_worker_that_only_its_environment_tells_from_the_server_is_not_a_duplicate() {
    deploy("live", DB);
    ServiceSpec worker = copyOf("live_db", "worker");
    TaskSpec task = worker.taskTemplateOrEmpty();
    world.deploy(
        worker.withTaskTemplate(
            task.withContainerSpec(
                task.containerOrEmpty().withEnv(Optional.of(List.of("ROLE=worker"))))));
    settle();
    assertThat(world.nodesOf("worker")).containsExactly("n2");
  }

  @Test
  void tasks_that_follow_no_pin_keep_off_the_node_of_the_duplicate() {
    deploy("live", DB);
    world.deploy(
        copyOf("live_db", "many").withReplicas(3),
        copyOf("live_db", "each").withMode(Optional.of(new ServiceMode.Global())));
    settle();
    assertThat(world.nodesOf("many")).hasSize(3).doesNotContain("n2");
    assertThat(world.nodesOf("each")).containsExactly("n1", "n3");
    scale("live_db", 0);
    assertThat(world.nodesOf("each")).contains("n2");
  }

  @Test
  void a_rollback_does_not_return_to_data_that_a_duplicate_has_taken() {
    deploy("shop", DB);
    world.pass(30);
    deploy("shop", "db: {build: .}");
    world.pass(30);
    deploy("trial", DB);
    assertThatThrownBy(shop::rollBack).hasMessageContaining("trial_db");
    world.rollBack("shop_db");
    settle();
    assertThat(world.waits("shop_db").toString()).contains("its twin trial_db");
  }

  @Test
  void what_shares_already_survives_restarts_and_updates() {
    deploy("live", DB);
    deploy("trial", OVERLAP);
    for (String stack : List.of("trial", "live", "trial")) {
      deploy(stack, DB);
      shop.crash(stack + "_db");
      world.pass(30);
      assertThat(world.nodesOf("trial_db")).isEqualTo(world.nodesOf("live_db")).hasSize(1);
    }
  }

  @Test
  void a_container_of_a_former_swarm_is_stopped_first() {
    List<UsedMount> mounts = List.of(new UsedMount("rows", "/db", true, false));
    DataUser mine = new DataUser("mine", true, "", "", "", mounts);
    DataUser former = new DataUser("live_db.1.old", true, "o".repeat(25), "live", "db", mounts);
    shop.disks.containers.put("n2", List.of(mine, former));
    assertThatThrownBy(() -> deploy("live", DB))
        .hasMessageContaining("On n2 run \"docker stop live_db.1.old\"");
    shop.disks.containers.put("n2", List.of(mine));
    deploy("live", DB);
    assertThat(mayShare("live_db")).isFalse();
    shop.crash("live_db");
    world.pass(30);
    assertThat(mayShare("live_db")).as("it only continues").isTrue();
    shop.disks.containers.put("n2", List.of(former));
    deploy("trial", OVERLAP);
    assertThat(mayShare("trial_db")).isTrue();
  }

  private boolean mayShare(String service) {
    return new TaskData(world.state(), world.running(service).getFirst())
        .guard()
        .orElseThrow()
        .mayShare();
  }

  @Test
  void no_one_off_server_starts_beside_a_built_duplicate() {
    deploy("live", DB);
    deploy("trial", IDLE);
    RunRequest run = EngineJson.api().fromJson("{\"Service\":\"trial_db\"}", RunRequest.class);
    assertThatThrownBy(() -> world.submit(OneOffCommands.create("once", run, Optional.empty())))
        .hasMessageContaining("live_db is using rows");
  }

  @Test
  void only_an_administrator_scales_a_single_writer_up() {
    deploy("live", DB);
    assertThatThrownBy(() -> adjust(2, false)).hasMessageContaining("ask an administrator");
    adjust(0, false);
    assertThatThrownBy(() -> adjust(2, false)).hasMessageContaining("volume rows");
    adjust(1, false);
    adjust(2, true);
    adjust(3, false);
    adjust(0, false);
    adjust(3, false);
    adjust(1, false);
    assertThatThrownBy(
            () -> world.submit(new ServiceRollback(Optional.empty(), false).command("live_db")))
        .hasMessageContaining("second writer");
  }

  private void adjust(long replicas, boolean administrator) {
    world.submit(
        new ServiceAdjustment(
                Optional.of(replicas), Optional.empty(), false, Optional.empty(), administrator)
            .command("live_db"));
    settle();
  }
}

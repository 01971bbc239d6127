package dev.waggle.manager.core.commands.data.reset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.data.deploy.MovedProject;
import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.commands.service.ServiceRollback;
import dev.waggle.manager.core.commands.stack.StackSwitch;
import dev.waggle.manager.core.deciders.data.AdoptedVolumes;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.reading.health.Authors;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.model.api.VolumeReset;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code waggle volume reset}: nothing that people reach meets the empty data. */
class StackResetTest extends MovedProject {
  private static final String WEB =
      "web: {image: web, ports: [{target: 80, published: 80, mode: host}]}";
  private static final String APP = "app: {image: app, volumes: ['media:/media']}";
  private static final String JOB =
      "deploy: {mode: replicated-job, labels: {dev.waggle.cron: '* * * * *'}}";
  private static final String BACKUP =
      "backup: {image: backup, environment: {BACKUP_KIND: postgres}, " + JOB + "}";
  private static final String FILES =
      "files: {image: backup, environment: {BACKUP_KIND: files},  volumes: ['media:/data'], "
          + JOB
          + "}";

  private void deployAndLose(String... services) {
    disks.fill("shop_data", "n2");
    disks.fill("shop_media", "n2");
    deploy(services);
    assertThat(nodesOf("db")).containsExactly("n2");
    world.set("n2", NodeState.DOWN);
    disks.settle(world);
  }

  private VolumeReset reset(String name) {
    VolumeReset plan = DataReset.plan(world.state(), name);
    world.submit(DataReset.command(name, plan.nodeId()));
    disks.settle(world);
    return plan;
  }

  private static List<String> names(List<VolumeReset.Affected> services) {
    return services.stream().map(one -> one.service().replace("shop_", "")).toList();
  }

  @Test
  void a_database_with_a_published_port_is_stopped_and_named_for_the_restore() {
    deployAndLose(
        "db: {image: db, volumes: ['data:/data'], ports: [{target: 5432, published: 5432, mode: host}]}",
        BACKUP);
    VolumeReset database = reset("shop_data");
    assertThat(database.servers()).isEmpty();
    assertThat(names(database.stoppedServers())).containsExactly("db");
  }

  @Test
  void the_database_runs_for_the_restore_and_a_deploy_starts_the_rest() {
    String[] services = {DB.replace("/db", "/var/lib/postgresql"), WEB, APP, BACKUP, FILES};
    deployAndLose(services);
    VolumeReset database = reset("shop_data");
    assertThat(names(database.stopped())).containsExactly("app", "backup", "files", "web");
    assertThat(names(database.servers())).containsExactly("db");
    assertThat(names(database.jobs())).containsExactly("backup");
    VolumeReset files = reset("shop_media");
    assertThat(names(files.stopped())).containsExactly("app", "files");
    assertThat(names(files.jobs())).containsExactly("files");

    int starts = world.starts().size();
    world.pass(130);
    disks.settle(world);
    assertThat(world.starts()).as("no job saves the empty data").hasSize(starts);
    assertThat(nodesOf("db")).singleElement().isNotEqualTo("n2");
    assertThat(nodesOf("web")).isEmpty();

    useData = List.of("shop_data");
    assertThatThrownBy(() -> deploy(services))
        .hasMessageContainingAll(
            "waggle stack start --stack shop app backup files web",
            "--use-data shop_data,shop_media");
    assertThatThrownBy(() -> shop.rollBack("{\"Revision\":1}")).hasMessageContaining("--use-data");
    useData = List.of("shop_data", "shop_media");
    deploy(services);
    assertThat(nodesOf("web")).hasSize(1);
    assertThat(nodesOf("app")).hasSize(1);
    world.pass(70);
    assertThat(nodesOf("backup")).hasSize(1);
    assertThat(nodesOf("files")).hasSize(1);
  }

  @Test
  void what_a_reset_has_stopped_is_a_problem_and_its_start_is_announced() {
    deployAndLose(DB, WEB, BACKUP);
    reset("shop_data");
    world.submit(StackSwitch.START.command("shop", new ServiceNames(List.of("shop_web"))));
    world.submit(StackSwitch.STOP.command("shop", new ServiceNames(List.of())));
    world.pass(10);

    assertThat(problems()).containsExactly("shop_backup");
    useData = List.of("shop_data");
    StackPlan plan = deploy(DB, WEB, BACKUP);
    assertThat(plan.changes())
        .filteredOn(StackPlan.Change::startsAfterReset)
        .extracting(StackPlan.Change::name)
        .containsExactly("shop_backup");
    assertThat(plan.notes()).anyMatch(note -> note.text().contains("restore the data first"));
    assertThat(problems()).isEmpty();
    assertThat(deploy(DB, WEB, BACKUP).changes()).isEmpty();
  }

  @Test
  void an_operator_starts_nothing_that_a_reset_has_stopped() {
    deployAndLose(DB, WEB, BACKUP);
    reset("shop_data");
    for (var command :
        List.of(
            new ServiceAdjustment(Optional.of(1L), Optional.empty(), false, Optional.empty(), false)
                .command("shop_web"),
            new ServiceAdjustment(Optional.empty(), Optional.empty(), true, Optional.empty(), false)
                .command("shop_backup"),
            new ServiceRollback(Optional.empty(), false).command("shop_web"))) {
      assertThatThrownBy(() -> world.submit(command)).hasMessageContaining("administrator");
    }
  }

  @Test
  void a_service_that_was_scaled_to_0_is_guarded_too() {
    deployAndLose(DB, WEB);
    world.submit(
        new ServiceAdjustment(Optional.of(0L), Optional.empty(), false, Optional.empty(), false)
            .command("shop_web"));
    reset("shop_data");

    assertThatThrownBy(() -> deploy(DB, WEB)).hasMessageContaining("--use-data shop_data");
    type(StackSwitch.START);
    assertThat(nodesOf("web")).as("a start must name it").isEmpty();
    type(StackSwitch.START, "shop_web");
    assertThat(nodesOf("web")).hasSize(1);
  }

  @Test
  void an_automatic_rollback_leaves_stopped_what_a_reset_has_stopped() {
    deployAndLose(DB, WEB);
    deploy(DB.replace("db:1", "db:2"), WEB);
    reset("shop_data");
    assertThat(shop.rollBack("{\"From\":2}").changes())
        .extracting(StackPlan.Change::name)
        .containsExactly("shop_db");
    disks.settle(world);
    assertThat(nodesOf("web")).isEmpty();
  }

  private List<String> problems() {
    RuntimeFacts facts = new RuntimeFacts(Optional.empty(), Map.of(), Authors.NONE);
    return new SwarmHealth(world.state(), facts)
        .services().stream()
            .filter(one -> one.health().isProblem())
            .map(ServiceHealth::name)
            .toList();
  }

  @Test
  void the_start_that_a_reset_prints_brings_back_what_was_deployed() {
    String[] services = {DB, WEB, BACKUP};
    deployAndLose(services);
    List<String> stopped =
        reset("shop_data").stopped().stream().map(VolumeReset.Affected::service).toList();
    world.submit(StackSwitch.START.command("shop", new ServiceNames(stopped)));
    world.pass(70);
    assertThat(nodesOf("web")).hasSize(1);
    assertThat(nodesOf("backup")).hasSize(1);
    assertThat(deploy(services).changes()).isEmpty();
  }

  @Test
  void only_a_start_that_names_a_service_ends_its_stop() {
    deployAndLose(DB, WEB, BACKUP);
    reset("shop_data");

    type(StackSwitch.START);
    type(StackSwitch.RESTART);
    assertThatThrownBy(() -> type(StackSwitch.RESTART, "shop_web"))
        .hasMessageContaining("shop_web stays stopped, because data was reset")
        .hasMessageContaining("waggle stack start --stack shop shop_web");
    assertThat(problems()).containsExactlyInAnyOrder("shop_backup", "shop_web");

    type(StackSwitch.START, "shop_web");
    assertThat(problems()).containsExactly("shop_backup");
  }

  @Test
  void a_start_that_could_start_nothing_names_all_that_stays_stopped() {
    deployAndLose(DB, WEB, BACKUP);
    reset("shop_data");

    assertThatThrownBy(() -> type(StackSwitch.RESTART, "shop_backup", "shop_web"))
        .hasMessageContaining("shop_backup and shop_web stay stopped")
        .hasMessageContaining("waggle stack start --stack shop shop_backup shop_web");
  }

  @Test
  void the_consent_for_a_service_covers_its_dependencies_unless_it_runs_already() {
    deployAndLose(
        DB, "app: {image: app}", WEB.replace("image: web", "image: web, depends_on: [app]"));
    reset("shop_data");
    type(StackSwitch.START, "shop_web");
    assertThat(nodesOf("app")).hasSize(1);

    world.deploy(Stopped.stopForReset(world.stored("shop_app").spec(), List.of("shop_data")));

    assertThatThrownBy(() -> type(StackSwitch.START, "shop_web"))
        .hasMessageContaining("shop_app stays stopped");
  }

  private void type(StackSwitch verb, String... services) {
    world.submit(verb.command("shop", new ServiceNames(List.of(services))));
    disks.settle(world);
    world.pass(30);
  }

  @Test
  void a_directory_that_compose_left_is_created_on_the_next_node() {
    String db = "db: {image: 'db:1', volumes: ['/srv/rows:/db']}";
    disks.fill("/srv/rows", "n2");
    deployAndLose(db, WEB);
    assertThat(mounts("db").getFirst().bindOptions()).isEmpty();
    reset("/srv/rows");
    assertThat(mounts("db").getFirst().bindOptions().orElseThrow().createMountpoint())
        .contains(true);
    ServiceSpec restoredInto = world.stored("shop_db").spec();
    disks.fill("/srv/rows", nodesOf("db").getFirst());
    useData = List.of("/srv/rows");
    deploy(db, WEB);
    assertThat(world.stored("shop_db").spec()).isEqualTo(restoredInto);
  }

  @Test
  void a_run_that_has_waited_for_the_data_does_not_start() {
    deployAndLose(DB, APP, FILES);
    world.pass(70);
    assertThat(world.waits("shop_files")).isNotEmpty();
    reset("shop_media");
    world.pass(70);
    disks.settle(world);
    assertThat(nodesOf("files")).isEmpty();
    useData = List.of("shop_media");
    deploy(DB, APP, FILES);
    world.pass(70);
    assertThat(nodesOf("files")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "web: {image: web}",
        "web: {image: web, depends_on: [db]}",
        "web: {image: web, deploy: {mode: global}}",
        "web: {image: web, depends_on: [db], deploy: {mode: global}}",
        "web: {image: web, deploy: {resources: {reservations: {cpus: '0.1'}}, labels: {dev.waggle.autoscale: 1-3, dev.waggle.autoscale.cpu: 70%}}}",
        "web: {image: web, ports: [{target: 80, published: 80, mode: host}], volumes: ['old:/own']}",
        "web: {image: web, depends_on: [db], volumes: ['old:/own']}"
      })
  void each_kind_of_client_stops_and_returns(String web) {
    disks.fill("old", "n1");
    deployAndLose(DB, web);
    assertThat(names(reset("shop_data").stopped())).containsExactly("web");
    world.pass(60);
    assertThat(nodesOf("web")).isEmpty();
    useData = List.of("shop_data");
    deploy(DB, web);
    world.pass(30);
    assertThat(nodesOf("web")).isNotEmpty();
  }

  @Test
  void a_second_store_keeps_running_and_one_with_a_port_does_not() {
    deployAndLose(DB, WEB, "cache: {image: cache, volumes: ['media:/data']}");
    assertThat(names(reset("shop_data").stopped())).containsExactly("web");
    assertThat(names(reset("shop_media").stopped())).containsExactly("web");
    assertThat(nodesOf("db")).hasSize(1);
  }

  @Test
  void a_store_that_outsiders_reach_stops_and_so_do_its_clients() {
    deployAndLose(
        "db: {image: db, ports: [{target: 81, published: 81, mode: host}], volumes: ['data:/var/lib/postgresql']}",
        WEB,
        BACKUP,
        "other: {image: a, network_mode: host}");
    VolumeReset done = reset("shop_data");
    assertThat(names(done.stopped())).containsExactly("backup", "db", "web");
    assertThat(names(done.jobs())).containsExactly("backup");
    assertThat(nodesOf("db")).isEmpty();
    assertThat(nodesOf("other")).hasSize(1);
  }

  @Test
  void a_job_that_sets_the_owner_restores_nothing() {
    disks.fill("shop_data", "n2");
    deploy("owner: {image: a, volumes: ['data:/db'], deploy: {mode: replicated-job}}", DB, WEB);
    world.end(world.running("shop_owner"), TaskState.COMPLETE);
    world.set("n2", NodeState.DOWN);
    disks.settle(world);
    assertThat(names(reset("shop_data").stopped())).containsExactly("web");
    assertThat(nodesOf("db")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ", deploy: {mode: global}",
        ", volumes: ['old:/own']",
        ", volumes: ['old:/own'], deploy: {mode: global}",
        ", deploy: {update_config: {failure_action: rollback, order: start-first}}"
      })
  void a_client_stops_although_a_deploy_during_the_outage_still_waits(String more) {
    disks.fill("old", "n1");
    String web = "web: {image: 'web:1', depends_on: [db]" + more + "}";
    deployAndLose(DB, web);
    world.pass(60);
    deploy(DB.replace("db:1", "db:2"), web.replace("web:1", "web:2"));
    assertThat(nodesOf("web")).isNotEmpty();
    reset("shop_data");
    assertThat(nodesOf("web")).isEmpty();
    world.pass(900);
    assertThat(nodesOf("db")).hasSize(1);
    assertThat(nodesOf("web")).isEmpty();
  }

  @Test
  void a_restored_task_of_the_former_node_still_uses_data_that_was_taken_over() {
    disks.fill("shop_data", "n2");
    deploy(DB);
    Node former = NodePins.without(world.node("n2"), "shop_data");
    Draft restored = new Draft(world.state());
    restored.put(
        former.withStatus(
            former
                .status()
                .withState(NodeState.DISCONNECTED)
                .withMessage(FrozenText.NODE_AWAITED.text())));
    restored.put(NodePins.withWritten(world.node("n3"), LocalData.volume("shop_data")));
    assertThatThrownBy(() -> DataReset.plan(restored.state(), "shop_data"))
        .hasMessageContaining("in use by shop_db");
  }

  @Test
  void data_in_use_is_refused_and_so_is_a_repeat_after_the_restore() {
    disks.fill("shop_data", "n2");
    deploy(DB, WEB);
    assertThatThrownBy(() -> reset("shop_data")).hasMessageContaining("in use by shop_db");
    assertThatThrownBy(() -> reset("shop_none")).hasMessageContaining("pinned to no node");
    assertThat(nodesOf("web")).hasSize(1);
    world.set("n2", NodeState.DOWN);
    disks.settle(world);
    String lost = reset("shop_data").nodeId();
    world.scale("shop_db", 0);
    disks.settle(world);
    assertThatThrownBy(() -> world.submit(DataReset.command("shop_data", lost)))
        .hasMessageContaining("nothing was reset");
  }

  @Test
  void the_old_copy_that_keeps_the_database_from_the_last_node_is_named() {
    deployAndLose(DB);
    world.set("n3", NodeState.DOWN);
    disks.fill("shop_data", "n1");
    Node marked = NodePins.withOldCopy(world.node("n1"), LocalData.volume("shop_data"));
    world.change(draft -> draft.put(marked));
    assertThat(reset("shop_data").oldCopies()).containsExactly("n1");
    assertThat(nodesOf("db")).isEmpty();
  }

  @Test
  void a_database_with_two_pins_waits_for_both_resets() {
    String db = "db: {image: 'db:1', volumes: ['data:/db', 'media:/log']}";
    deployAndLose(db, WEB);
    reset("shop_data");
    assertThat(nodesOf("db")).isEmpty();
    reset("shop_media");
    assertThat(nodesOf("db")).singleElement().isNotEqualTo("n2");
    assertThat(nodesOf("web")).isEmpty();
  }

  @Test
  void an_anonymous_volume_is_reset_a_second_time() {
    String db = "db: {image: 'db:1', volumes: ['/db']}";
    String volume = AnonymousVolumes.name("shop_db", 1, "/db");
    deploy(db, WEB);
    for (int time = 0; time < 2; time++) {
      String node = nodesOf("db").getFirst();
      disks.fill(volume, node);
      Disks.report(world, "shop_db", _ -> volume);
      world.set(node, NodeState.DOWN);
      disks.settle(world);
      assertThat(names(reset(volume).stopped())).containsExactly("web");
      assertThat(nodesOf("db")).singleElement().isNotEqualTo(node);
      useData = List.of(volume);
      deploy(db, WEB);
    }
  }

  @Test
  void an_adopted_volume_is_kept_while_its_service_exists() {
    String volume = "a".repeat(64);
    compose("n2", false, volume);
    deploy("db: {image: 'db:1', volumes: ['/db']}");
    world.scale("shop_db", 0);
    disks.settle(world);
    assertThat(AdoptedVolumes.search(world.state()).orElseThrow().query().adopted())
        .contains(List.of(volume));
    remove();
    DataSearch search = AdoptedVolumes.search(world.state()).orElseThrow();
    assertThat(search.query().adopted()).contains(List.of());
    assertThat(search.nodes()).containsExactly(world.node("n2"));
  }
}

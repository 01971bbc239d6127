package dev.waggle.manager.core.commands.data.reset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.data.deploy.MovedProject;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.stack.StackSwitch;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.Recoveries;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.api.Recovery;
import dev.waggle.model.api.Recovery.Restore;
import dev.waggle.model.api.Recovery.Snapshot;
import dev.waggle.model.api.Recovery.Step;
import dev.waggle.model.api.VolumeReset;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.stack.RunRequestBuilder;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code waggle volume recover}. */
class NodeRecoveryTest extends MovedProject {
  private static final String ID = "a".repeat(64);
  private static final String PG =
      "db: {image: 'postgres:18', volumes: ['data:/var/lib/postgresql']}";
  private static final String OPEN_PG =
      PG.replace("volumes:", "ports: [{target: 5432, published: 5432, mode: host}], volumes:");
  private static final String WEB =
      "web: {image: web, depends_on: [db], volumes: ['media:/media']}";
  private static final String WORKER = "worker: {image: worker}";
  private static final String CRON =
      "deploy: {mode: replicated-job, labels: {dev.waggle.cron: '0 0 1 7 *'}}}";
  private static final String BACKUP =
      "backup: {image: b, environment: {BACKUP_KIND: postgres}, " + CRON;
  private static final String FILES =
      "files: {image: b, environment: {BACKUP_KIND: files}, volumes: ['media:/data'], " + CRON;
  private static final String MAIL = "mail: {image: web, volumes: ['media:/media'], " + CRON;

  private static final String APP =
      "app: {image: app, depends_on: {migrate: {condition: service_completed_successfully}}}";
  private static final String MIGRATE =
      "migrate: {image: app, depends_on: [db], deploy: {mode: replicated-job}}";
  private static final String IMPORT = MIGRATE.replace("migrate", "import");

  private String lost = "n2";
  private Instant savedAt = Instant.EPOCH;

  private void deployOnOneNode(String... services) {
    disks.fill("shop_data", "n2");
    disks.fill("shop_media", "n2");
    deploy(services);
  }

  private void lose(String node) {
    lost = node;
    world.set(node, NodeState.DOWN);
    settle();
  }

  private void begin(String... services) {
    deployOnOneNode(services);
    lose("n2");
    recover();
  }

  private void settle() {
    for (int i = 0; i < 3; i++) {
      disks.settle(world);
      world.pass(10);
    }
  }

  private Recovery recovery() {
    return NodeRecovery.of(world.state(), lost);
  }

  private Recovery.Request request(String... useData) {
    Map<String, Snapshot> snapshots = new TreeMap<>();
    recovery()
        .restores()
        .forEach(one -> snapshots.put(one.job().service(), new Snapshot(ID, savedAt)));
    return new Recovery.Request(lost, recovery().check(), snapshots, List.of(useData));
  }

  private void recover(String... useData) {
    world.submit(NodeRecovery.command(request(useData)));
    settle();
  }

  private Restore restore(String job) {
    return recovery().restores().stream()
        .filter(one -> one.job().service().equals("shop_" + job))
        .findFirst()
        .orElseThrow();
  }

  private void end(String job, TaskState how) {
    List<Task> tasks = world.running(restore(job).run().orElseThrow());
    assertThat(tasks).hasSize(1);
    world.end(tasks, how);
    settle();
  }

  private List<String> runs() {
    return world.state().services().stream()
        .filter(one -> one.isOneOff() && !world.running(one.name()).isEmpty())
        .map(one ->
            String.join(
                " ", one.spec().taskTemplateOrEmpty().containerOrEmpty().args().orElseThrow()))
        .toList();
  }

  private void type(StackSwitch verb, String... services) {
    world.submit(verb.command("shop", new ServiceNames(List.of(services))));
    settle();
  }

  @Test
  void each_service_starts_when_all_of_its_data_is_back() {
    String[] services = {PG, WEB, WORKER, BACKUP, FILES, MAIL};
    begin(services);
    world.pass(600);

    assertThat(runs())
        .containsExactlyInAnyOrder("restore --replace-all " + ID, "restore --replace " + ID);
    assertThat(nodesOf("worker")).isEmpty();
    end("backup", TaskState.COMPLETE);
    assertThat(nodesOf("worker")).hasSize(1);
    assertThat(nodesOf("web")).isEmpty();
    List<String> restoredOn = world.nodesOf(restore("files").run().orElseThrow());
    end("files", TaskState.COMPLETE);

    assertThat(nodesOf("web")).isEqualTo(restoredOn);
    assertThat(deploy(services).changes()).as("all is as deployed").isEmpty();
    world.submit(NodeCommands.remove("n2", false));
    recover();
    assertThat(recovery().isDone()).isTrue();
    assertThat(runs()).isEmpty();
  }

  @Test
  void repeats_and_elections_at_any_moment_restore_once() {
    deployOnOneNode(OPEN_PG, WEB, BACKUP, FILES);
    lose("n2");
    Command<?> command = NodeRecovery.command(request());
    Set<String> ended = new HashSet<>();
    for (int i = 0; i < 30; i++) {
      world.submit(command);
      world.newLeader(Duration.ZERO);
      disks.settle(world);
      world.pass(1);
      for (Restore one : recovery().restores()) {
        List<Task> tasks = one.run().map(world::running).orElse(List.of());
        tasks.forEach(task -> ended.add(task.key()));
        assertThat(tasks.isEmpty() || nodesOf("web").isEmpty()).isTrue();
        if (!tasks.isEmpty()) {
          world.end(tasks, TaskState.COMPLETE);
        }
      }
    }
    assertThat(ended).hasSize(2);
    assertThat(nodesOf("web")).hasSize(1);
  }

  @Test
  void a_failed_restore_closes_an_open_database_and_is_repeated_on_request() {
    begin(OPEN_PG, WORKER, BACKUP);
    assertThat(nodesOf("db")).hasSize(1);

    end("backup", TaskState.FAILED);
    assertThat(restore("backup").step()).isEqualTo(Step.FAILED);
    assertThat(nodesOf("db")).isEmpty();
    assertThat(nodesOf("worker")).isEmpty();

    world.submit(NodeCommands.remove("n2", false));
    recover();
    end("backup", TaskState.COMPLETE);
    assertThat(nodesOf("worker")).hasSize(1);
  }

  @Test
  void what_a_person_had_stopped_stays_stopped() {
    deployOnOneNode(PG, WORKER, BACKUP);
    type(StackSwitch.STOP);
    lose("n2");
    recover();
    end("backup", TaskState.COMPLETE);

    assertThat(shop.stack().services()).allMatch(one -> Stopped.isByHand(one.spec()));
    assertThat(recovery().awaited()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"start", "restore", "new service", "pin", "epoch"})
  void nothing_is_restored_over_data_that_may_have_been_used(String what) {
    begin(PG, WORKER, BACKUP);
    end("backup", TaskState.FAILED);
    byHand("list");
    assertThat(restore("backup").step()).isEqualTo(Step.FAILED);

    switch (what) {
      case "start" -> {
        type(StackSwitch.START, "shop_worker");
        type(StackSwitch.STOP, "shop_worker");
      }
      case "restore" -> byHand("restore");
      case "new service" ->
          world.deploy(Stopped.start(world.stored("shop_worker").spec()).withName("shop_more"));
      case "pin" -> {
        Node back = NodePins.withWritten(world.node("n2"), LocalData.volume("shop_data"));
        world.change(draft -> draft.put(back));
      }
      default -> {
        Cluster cluster = world.state().cluster().orElseThrow();
        world.change(
            draft -> draft.put(cluster.withBookkeeping(cluster.bookkeeping().withEpoch(7))));
      }
    }
    settle();
    recover();

    assertThat(restore("backup").step()).isEqualTo(Step.MANUAL);
    assertThat(runs()).isEmpty();
    assertThat(nodesOf("worker")).isEmpty();
    recover("shop_data");
    assertThat(Recoveries.all(world.state())).allMatch(Recovery::isDone);
    assertThat(nodesOf("worker")).hasSize(what.equals("start") ? 0 : 1);
    assertThat(runs()).isEmpty();
  }

  private void byHand(String command) {
    RunRequest request =
        RunRequestBuilder.builder()
            .service("shop_backup")
            .command(List.of(command))
            .entrypoint(List.of())
            .env(List.of())
            .build();
    world.submit(OneOffCommands.create("by-hand", request, Optional.empty()));
    world.submit(ServiceCommands.remove("by-hand"));
  }

  @Test
  void a_start_by_hand_ends_the_restore_that_runs() {
    begin(PG, WORKER, BACKUP);
    type(StackSwitch.START, "shop_worker");
    assertThat(runs()).isEmpty();
    assertThat(restore("backup").problem()).contains("shop_worker was started or removed");
  }

  @Test
  void no_deploy_ends_a_restore_that_runs() {
    begin(PG, WORKER, BACKUP);
    useData = List.of("shop_data"); // left in a pipeline since an earlier change
    assertThatThrownBy(() -> deploy(PG, WORKER, BACKUP))
        .hasMessageContainingAll("shop_data is being restored", "recover --node n2");

    end("backup", TaskState.COMPLETE);
    assertThat(deploy(PG, WORKER, BACKUP).changes()).isEmpty();
  }

  private void finish(String job, TaskState how) {
    List<Task> tasks = world.running("shop_" + job);
    assertThat(tasks).as(job).hasSize(1);
    world.end(tasks, how);
    settle();
  }

  /** The snapshot is taken that long after the jobs. */
  private void migrateAndLose(Duration untilSnapshot) {
    deployOnOneNode(PG, APP, MIGRATE, IMPORT, BACKUP);
    settle();
    finish("migrate", TaskState.COMPLETE);
    finish("import", TaskState.COMPLETE);
    savedAt = world.now().wallClock().plus(untilSnapshot);
    lose("n2");
  }

  private void assertMigratesBetweenRestoreAndStart() {
    assertThat(nodesOf("migrate")).isEmpty();
    end("backup", TaskState.COMPLETE);
    assertThat(nodesOf("app")).isEmpty();
    finish("migrate", TaskState.COMPLETE);
    assertThat(nodesOf("app")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {-10, 10}) // an older job dates its snapshot after the dump
  void a_migration_that_the_snapshot_may_lack_runs_again(int minutes) {
    migrateAndLose(Duration.ofMinutes(minutes));
    recover();
    assertThat(recovery().awaited()).extracting(one -> one.service()).contains("shop_migrate");
    assertMigratesBetweenRestoreAndStart();
    assertThat(nodesOf("import")).isEmpty();
    assertThat(deploy(PG, APP, MIGRATE, IMPORT, BACKUP).changes()).isEmpty();
  }

  @Test
  void a_migration_that_the_snapshot_has_is_left_alone() {
    migrateAndLose(Duration.ofDays(2));
    recover();
    end("backup", TaskState.COMPLETE);
    assertThat(nodesOf("migrate")).isEmpty();
    assertThat(nodesOf("app")).hasSize(1);
  }

  @Test
  void a_migration_that_was_deployed_during_the_outage_waits_for_the_restore() {
    migrateAndLose(Duration.ofDays(2));
    deploy(PG, APP.replace("image: app", "image: b"), MIGRATE.replace("app", "b"), BACKUP);
    settle();
    recover();
    assertThat(nodesOf("migrate")).isEmpty();
    end("backup", TaskState.COMPLETE);
    assertThat(imagesOfApp()).as("as in any deploy, the old release serves").containsOnly("app");
    finish("migrate", TaskState.COMPLETE);
    world.pass(60);
    assertThat(imagesOfApp()).containsOnly("b");
  }

  private List<String> imagesOfApp() {
    return world.running("shop_app").stream()
        .map(task ->
            world
                .state()
                .templateOf(task)
                .containerOrEmpty()
                .image()
                .orElseThrow()
                .split(":", -1)[0])
        .toList();
  }

  @Test
  void a_migration_that_fails_keeps_the_application_from_the_data() {
    migrateAndLose(Duration.ZERO);
    recover();
    end("backup", TaskState.COMPLETE);
    for (int i = 0; i < 20 && !nodesOf("migrate").isEmpty(); i++) {
      finish("migrate", TaskState.FAILED);
    }
    assertThat(nodesOf("app")).isEmpty();
    assertThat(StackReport.rollout(shop.stack(), world.stored("shop_migrate")).progress().state())
        .isEqualTo(Rollout.FAILED);
  }

  @Test
  void the_migration_of_what_a_person_had_stopped_runs_at_its_start() {
    migrateAndLose(Duration.ZERO);
    type(StackSwitch.STOP, "shop_app");
    recover();
    end("backup", TaskState.COMPLETE);
    assertThat(nodesOf("migrate")).isEmpty();
    world.submit(
        new ServiceAdjustment(Optional.of(1L), Optional.empty(), false, Optional.empty(), true)
            .command("shop_app"));
    settle();
    finish("migrate", TaskState.COMPLETE);
    assertThat(nodesOf("app")).hasSize(1);
  }

  @Test
  void a_job_that_the_database_waits_for_is_no_migration() {
    String db =
        OPEN_PG.replace(
            "volumes:", "depends_on: {own: {condition: service_completed_successfully}}, volumes:");
    deployOnOneNode(db, "own: {image: o, deploy: {mode: replicated-job}}", WEB, BACKUP, FILES);
    settle();
    finish("own", TaskState.COMPLETE);
    lose("n2");
    recover();
    end("backup", TaskState.COMPLETE);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void a_deploy_can_mend_a_failed_restore_and_starts_nothing(int days) {
    migrateAndLose(Duration.ofDays(days));
    recover();
    end("backup", TaskState.FAILED);
    useData = days == 0 ? List.of() : List.of("shop_data");
    String[] mended = {PG, APP, MIGRATE, IMPORT, BACKUP.replace("image: b", "image: mended")};
    assertThat(deploy(mended).notes().toString())
        .contains("recover --node n2")
        .doesNotContain("stack start");
    type(StackSwitch.START, "shop_db");
    assertThat(List.of("app", "migrate", "import")).allMatch(name -> nodesOf(name).isEmpty());

    recover();
    assertThat(world.stored(restore("backup").run().orElseThrow()).spec().imageOrEmpty())
        .contains("mended");
    assertMigratesBetweenRestoreAndStart();
    assertThat(nodesOf("import")).isEmpty();
  }

  @Test
  void what_a_recovery_has_stopped_names_its_command() {
    begin(PG, WORKER, BACKUP);
    String command = "waggle volume recover --node n2";
    assertThat(new SwarmHealth(world.state(), RuntimeFacts.NONE).service("shop_worker").why())
        .hasValueSatisfying(why -> assertThat(why).contains(command));
    assertThatThrownBy(() -> type(StackSwitch.RESTART, "shop_worker"))
        .hasMessageContaining(command);
    byHand("restore");
    settle();
    assertThatThrownBy(() -> deploy(PG, WORKER, BACKUP)).hasMessageContaining(command);
  }

  @Test
  void a_job_with_a_subpath_is_no_backup_of_the_volume() {
    String part = "{type: volume, source: media, target: /data, volume: {subpath: a}}";
    String[] services = {PG, WEB, BACKUP, FILES.replace("'media:/data'", part)};
    deployOnOneNode(services);
    assertThat(deploy(services).data().toString()).contains("only the subpath a");
    lose("n2");
    assertThatThrownBy(this::recover).hasMessageEndingWith("--use-data shop_media");
  }

  @Test
  void after_a_reset_by_hand_it_does_not_succeed_with_nothing_restored() {
    deployOnOneNode(PG, WORKER, BACKUP);
    lose("n2");
    world.submit(LostNodeReset.command("n2", LostNodeReset.plan(world.state(), "n2").pins()));
    assertThatThrownBy(this::recover)
        .hasMessageContainingAll("would restore nothing", "shop_worker");

    type(StackSwitch.START, "shop_worker", "shop_backup");
    recover();
    assertThat(recovery().isDone()).isTrue();
  }

  @Test
  void former_names_get_the_stacks_prefix_as_in_the_job() {
    String names = "BACKUP_STACK: shop, BACKUP_FORMERLY: 'old shop_older eu_backup', BACKUP_KIND";
    deployOnOneNode(PG, BACKUP.replace("BACKUP_KIND", names));
    lose("n2");
    assertThat(restore("backup").hosts())
        .containsExactlyInAnyOrder("shop_backup", "shop_old", "shop_older", "shop_eu_backup");
  }

  @Test
  void data_without_a_backup_or_a_snapshot_needs_its_name() {
    deployOnOneNode(PG, WEB, BACKUP, MAIL);
    lose("n2");
    assertThatThrownBy(this::recover).hasMessageEndingWith("--use-data shop_media");
    Recovery.Request none =
        new Recovery.Request("n2", recovery().check(), Map.of(), List.of("shop_media"));
    assertThatThrownBy(() -> world.submit(NodeRecovery.command(none)))
        .hasMessageEndingWith("--use-data shop_data,shop_media");
    assertThat(Labels.pins(world.node("n2").spec())).hasSize(2);

    recover("shop_media");
    assertThat(nodesOf("web")).isEmpty();
    end("backup", TaskState.COMPLETE);
    assertThat(nodesOf("web")).hasSize(1);
  }

  @Test
  void a_failure_holds_up_no_other_stack() {
    disks.fill("blog_media", "n2");
    shop.submit(
        shop.command(
            "blog",
            shop.request(
                "services:\n  web: {image: a, volumes: ['media:/m']}\n  "
                    + FILES
                    + "\nvolumes: {media: {}}")));
    begin(PG, WORKER, BACKUP);
    end("backup", TaskState.FAILED);
    world.end(
        world.running(recovery().restoresOf("blog_media").getFirst().run().orElseThrow()),
        TaskState.COMPLETE);
    settle();

    assertThat(world.nodesOf("blog_web")).hasSize(1);
    assertThat(nodesOf("worker")).isEmpty();
    assertThat(recovery().stacks()).containsExactly("blog", "shop");
  }

  private void deployCluster(String labels) {
    shop.deploy(
        shop.request(
            """
            services:
              db:
                image: postgres:18
                volumes: ['pg:/var/lib/postgresql']
                deploy: {replicas: 3, placement: {max_replicas_per_node: 1}, labels: {%s}}
              %s
              %s
            volumes: {pg: {name: 'pg-{{.Task.Slot}}'}}
            """
                .formatted(labels, WORKER, BACKUP)));
    settle();
    lose("n2");
  }

  @Test
  void a_member_is_only_reset() {
    deployCluster("dev.waggle.max-unavailable: '1'");
    List<Task> working = world.running("shop_worker");
    recover();

    assertThat(recovery().restores()).isEmpty();
    assertThat(Labels.pins(world.node("n2").spec())).isEmpty();
    assertThat(world.running("shop_worker")).isNotEmpty().isEqualTo(working);
  }

  @Test
  void a_cluster_without_its_quorum_gives_up_nothing() {
    deployCluster("dev.waggle.max-unavailable: '1'");
    lose("n3");
    assertThatThrownBy(this::recover).hasMessageContaining("too few of its other members run");
  }

  @Test
  void no_restore_goes_to_a_database_whose_other_replicas_live() {
    deployCluster("");
    assertThat(recovery().restores()).isEmpty();
  }

  @Test
  void a_constraint_that_names_the_node_is_refused() {
    deployOnOneNode(
        PG.replace("volumes:", "deploy: {placement: {constraints: [node.hostname==n2]}}, volumes:"),
        BACKUP);
    lose("n2");
    assertThatThrownBy(this::recover).hasMessageContaining("the constraints of shop_db");
  }

  @Test
  void nothing_is_given_up_if_the_node_is_back_or_the_plan_is_outdated() {
    deployOnOneNode(PG, BACKUP);
    lose("n2");
    Command<?> planned = NodeRecovery.command(request());
    world.set("n2", NodeState.READY);
    assertThatThrownBy(() -> world.submit(planned)).hasMessageContaining("not Down");
    lose("n2");
    deploy(PG, BACKUP, WORKER);
    assertThatThrownBy(() -> world.submit(planned)).hasMessageContaining("have changed");
  }

  @Test
  void the_loss_of_the_next_node_hands_the_restore_over() {
    begin(PG, WORKER, BACKUP);
    String next = nodesOf("db").getFirst();
    disks.fill("shop_data", next);
    lose(next);
    recover();

    assertThat(runs()).hasSize(1);
    assertThat(NodeRecovery.of(world.state(), "n2").restores()).isEmpty();
    end("backup", TaskState.COMPLETE);
    assertThat(nodesOf("worker")).hasSize(1);
  }

  @Test
  void a_warning_names_the_command_and_a_reset_names_only_backup_jobs() {
    deployOnOneNode(PG, WEB, BACKUP, MAIL);
    lose("n2");

    assertThat(String.join(" ", world.warnings())).contains("\"waggle volume recover --node n2\"");
    assertThat(DataReset.plan(world.state(), "shop_media").jobs()).isEmpty();
    assertThat(DataReset.plan(world.state(), "shop_data").jobs())
        .extracting(VolumeReset.Affected::service)
        .containsExactly("shop_backup");
  }
}

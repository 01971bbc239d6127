package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.data.DataReport;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stacks that began with Docker, or with an old version. */
class FirstProtectionTest extends MovedProject {
  private static final String VOLUME = "a".repeat(64);
  private static final String NAMED = "db: {image: 'db:1', volumes: ['data:/db']}";
  private static final String PLAIN = "db: {image: 'db:1'}";

  private void start(boolean byDocker, String... services) {
    shop.isUnprotected = true;
    dialect = Optional.of(byDocker ? Dialect.DOCKER : Dialect.COMPOSE);
    deploy(services);
    shop.isUnprotected = false;
    world.pass(20);
    if (byDocker) {
      world.change(draft -> shop.stack().revisions().forEach(draft::remove));
    }
  }

  private String giveAnonymousVolume() {
    String node = nodesOf("db").getFirst();
    Disks.report(world, "shop_db", _ -> VOLUME);
    disks.fill(VOLUME, node);
    String task = world.running("shop_db").getFirst().id().value();
    List<DataReport.UsedMount> mounts =
        List.of(new DataReport.UsedMount(VOLUME, "/db", true, true));
    disks.containers.put(
        node, List.of(new DataReport.DataUser("c", true, task, "shop", "db", mounts)));
    return node;
  }

  private void assertNothingRestarts(String... services) {
    List<String> before = tasks();
    assertThat(deploy(services).changes()).isEmpty();
    assertThat(deploy(services).changes()).isEmpty();
    assertThat(tasks()).isEqualTo(before);
    assertThat(StackReport.status(shop.stack()).drift()).isEmpty();
    shop.stack()
        .services()
        .forEach(
            service -> assertThat(TaskStaleness.hasDirtyTask(world.state(), service)).isFalse());
  }

  private List<String> tasks() {
    return world.state().tasks().stream()
        .map(task -> task.id() + " " + task.desiredState())
        .toList();
  }

  private List<String> pins(String node) {
    return Labels.pins(world.node(node).spec());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void data_is_pinned_where_it_is_in_use(boolean byDocker) {
    start(byDocker, NAMED);
    String node = nodesOf("db").getFirst();
    disks.fill("shop_data", "n1", "n2", "n3");
    assertNothingRestarts(NAMED);
    assertThat(pins(node)).containsExactly("shop_data");
    assertThat(world.stored("shop_db").policies().pinned()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void an_anonymous_volume_is_kept_by_the_next_task(boolean byDocker) {
    start(byDocker, PLAIN);
    String node = giveAnonymousVolume();
    assertNothingRestarts(PLAIN);
    assertThat(pins(node)).containsExactly(VOLUME);
    shop.crash("shop_db");
    world.pass(20);
    assertThat(
            new TaskData(world.state(), world.running("shop_db").getFirst())
                .mounts(LocalData.volume(VOLUME)))
        .isTrue();
    assertThat(nodesOf("db")).containsExactly(node);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_rollback_to_the_time_before_keeps_the_volume(boolean byDocker) {
    start(byDocker, PLAIN);
    String node = giveAnonymousVolume();
    deploy(PLAIN.replace("db:1", "db:2"));
    assertThat(world.stored("shop_db").rollbackSpecs())
        .isNotEmpty()
        .allMatch(spec -> Specs.mounts(spec).size() == 1);
    shop.rollBack();
    world.pass(20);
    assertThat(world.stored("shop_db").spec().imageOrEmpty()).isEqualTo("db:1");
    assertThat(mounts("db").getFirst().source()).contains(VOLUME);
    assertThat(nodesOf("db")).containsExactly(node);
  }

  @Test
  void a_silent_node_is_not_taken_for_one_without_anonymous_volumes() {
    start(true, PLAIN);
    disks.silent.add(giveAnonymousVolume());
    assertThatThrownBy(() -> deploy(PLAIN)).hasMessageContaining("has anonymous volumes of db");
  }

  @Test
  void replicas_on_one_node_are_pinned_there() {
    String web =
        "web: {image: w, volumes: ['data:/d'], deploy: {replicas: 2, placement: {constraints: [node.hostname==n2]}}}";
    start(true, web);
    assertNothingRestarts(web);
    assertThat(pins("n2")).containsExactly("shop_data");
  }

  @Test
  void copies_on_several_nodes_stay_in_use() {
    String[] services = {
      "db: {image: 'db:1', volumes: ['data:/db', '/srv/own:/own']}",
      "web: {image: w, volumes: ['data:/d'], deploy: {replicas: 3}}"
    };
    start(true, services);
    String node = nodesOf("db").getFirst();
    disks.fill("shop_data", "n1", "n2", "n3");
    disks.fill("/srv/own", node);
    assertNothingRestarts(services);
    assertThat(pins(node)).singleElement().asString().startsWith("path.own");
  }

  @Test
  void no_job_runs_again_and_a_start_period_waits_for_the_next_task() {
    String job = "init: {image: i, volumes: ['data:/d'], deploy: {mode: replicated-job}}";
    String db =
        NAMED.replace(
            "]}", "], healthcheck: {test: a, interval: 2s}, deploy: {update_config: {}}}");
    start(false, job, db);
    world.end(world.running("shop_init"), TaskState.COMPLETE);
    assertNothingRestarts(job, db.replace("2s", "2s, start_period: 60s"));
    assertThat(
            world
                .stored("shop_db")
                .spec()
                .taskTemplateOrEmpty()
                .containerOrEmpty()
                .healthcheck()
                .orElseThrow()
                .startPeriod())
        .isPresent();
  }
}

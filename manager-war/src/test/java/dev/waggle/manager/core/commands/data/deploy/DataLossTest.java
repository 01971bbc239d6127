package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.protocol.data.DataReport.Content;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A service runs on without its data only after a consent that names it. */
class DataLossTest extends MovedProject {
  private static final String RENAMED = DB.replace("data:", "media:");
  private static final String BUILT = "web: {image: w, build: ., volumes: ['.:/app']}";

  private void release(String... services) {
    deploy(services);
    world.pass(40);
  }

  private void runOnData() {
    disks.fill("shop_data", "n2");
    release(DB);
  }

  private void assertNeedsConsent(String name, String... services) {
    ClusterState before = world.state();
    assertThatThrownBy(() -> deploy(services)).hasMessageEndingWith("add --use-data " + name);
    assertThat(world.state()).isSameAs(before);
    useData = List.of(name);
    assertThat(deploy(services).useData()).containsExactly(name);
    useData = List.of();
    assertThat(deploy(services).useData()).as("the next push").isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "db: {image: 'db:1', volumes: ['media:/db']}",
        "db: {image: 'db:1'}",
        "db: {image: 'db:1', volumes: ['data:/typo']}",
        "db: {image: 'db:2', volumes: ['data:/old', 'media:/db']}",
        "postgres: {image: 'db:1', volumes: ['media:/db']}"
      })
  void a_database_does_not_start_empty(String next) {
    runOnData();
    strict = next.startsWith("db");
    assertNeedsConsent("shop_data", next);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "db: {image: 'db:1', volumes: ['data:/db:ro']}",
        "db: {image: 'db:2', volumes: ['data:/new']}",
        "db: {image: 'db:1', volumes: ['data:/db', 'media:/more']}",
        "wiki: {image: wiki, volumes: ['media:/db']}"
      })
  void a_change_that_takes_no_data_from_a_service_passes(String next) {
    runOnData();
    assertThat(deploy(next).useData()).isEmpty();
  }

  @Test
  void the_advice_keeps_the_data() {
    runOnData();
    assertThatThrownBy(() -> deploy(RENAMED)).hasMessageContainingAll("n2", "\"name: shop_data\"");
    assertThat(
            shop.plan("services: {%s}\nvolumes: {media: {name: shop_data}}".formatted(RENAMED))
                .useData())
        .isEmpty();
  }

  @Test
  void data_counts_after_down_and_on_a_silent_node() {
    runOnData();
    disks.silent.add("n2");
    assertThat(shop.plan("services: {db: {image: 'db:1'}}").useData()).containsExactly("shop_data");
    disks.silent.clear();
    remove();
    assertNeedsConsent("shop_data", RENAMED);
  }

  @Test
  void an_empty_volume_and_a_slot_that_is_scaled_away_need_none() {
    String file =
        "services: {db: {image: db, volumes: ['data:/db'], deploy: {replicas: %s}}}\nvolumes: {data: {name: 'pg-{{.Task.Slot}}'}}";
    disks.fill("pg-1", "n1");
    disks.fill("pg-2", "n2");
    shop.deploy(file.formatted(2));
    disks.settle(world);
    assertThat(shop.plan(file.formatted(1)).useData()).isEmpty();
    disks.of("n1").put("pg-1", Content.EMPTY);
    disks.of("n2").put("pg-2", Content.EMPTY);
    assertThat(shop.plan("services: {db: {image: db}}").useData()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"EMPTY", "FILLED"})
  void the_way_back_is_open_while_the_new_volume_is_unused(Content content) {
    runOnData();
    useData = List.of("shop_data");
    release(RENAMED);
    disks.of(nodesOf("db").getFirst()).put("shop_media", content);
    if (content == Content.FILLED) {
      assertThatThrownBy(shop::rollBack).hasMessageEndingWith("--use-data shop_data");
    } else {
      assertThat(shop.rollBack().useData()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"true,{\"From\":2}", "false,{}"})
  void a_release_that_is_undone_needs_none(boolean isGood, String request) {
    runOnData();
    shop.deploy(
        "services: {%s}\nvolumes: {data: {}, media: {}}"
            .formatted(DB.replace("']", "', 'media:/m']")));
    disks.fill("shop_media", "n2");
    if (isGood) {
      disks.settle(world);
      world.pass(40);
      assertThatThrownBy(shop::rollBack).hasMessageEndingWith("--use-data shop_media");
    }
    assertThat(shop.rollBack(request).useData()).isEmpty();
  }

  @Test
  void an_external_volume_must_exist() {
    assertNeedsConsent("old", DB.replace("data:", "old:"));
  }

  @ParameterizedTest
  @ValueSource(strings = {BUILT, "web: {image: w, build: .}"})
  void files_that_a_task_has_written_beside_its_code_stop_a_release(String next) {
    directories.put(".", ClientDirectory.UNREAD.withCodeFile(Optional.of("app.py")));
    build(1);
    release(BUILT);
    build(2);
    release(BUILT);

    disks.written.put("shop_web", List.of("/app/db.sqlite3"));
    assertThat(deploy(next).useData()).as("no task is replaced").isEmpty();
    assertThatThrownBy(() -> shop.rollBack("{\"Revision\":1}"))
        .hasMessageContaining("/app/db.sqlite3");
    build(3);
    assertNeedsConsent("shop_web:files", next);
  }

  @ParameterizedTest
  @ValueSource(strings = {"slow", "silent", "down", "elsewhere"})
  void a_late_answer_about_written_files_is_no_verdict(String trouble) {
    directories.put(".", ClientDirectory.UNREAD.withCodeFile(Optional.of("app.py")));
    build(1);
    release(BUILT);
    String node = world.nodesOf("shop_web").getFirst();
    disks.written.put("shop_web", trouble.equals("slow") ? List.of("/app/db.sqlite3") : List.of());
    build(2);
    switch (trouble) {
      case "slow" -> {
        disks.slow.addAll(List.of("n1", "n2", "n3"));
        assertThatThrownBy(() -> deploy(BUILT)).hasMessageContaining("/app/db.sqlite3");
        disks.written.clear();
      }
      case "silent" -> {
        disks.silent.add(node);
        assertThatThrownBy(() -> deploy(BUILT)).hasMessageContaining(node + " does not answer");
        assertNeedsConsent("shop_web:files", BUILT);
      }
      case "down" -> world.set(node, NodeState.DOWN);
      default -> disks.silent.add(node.equals("n2") ? "n3" : "n2");
    }
    assertThat(deploy(BUILT).useData()).isEmpty();
  }
}

package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.protocol.data.DataReport;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StackBindsTest extends MovedProject {
  private static String db(String bind) {
    return "db: {image: 'db:1', volumes: ['" + bind + "']}";
  }

  @Test
  void a_directory_is_found_and_a_backup_of_its_parent_joins_it() {
    disks.fill("/srv/shop/data", "n3");
    disks.fill("/srv/shop/data/pg", "n3");
    assertThat(deploy(db("./data/pg:/db"), "backup: {image: b, volumes: ['./data:/d:ro']}").notes())
        .allMatch(note -> note.level() == Note.Level.INFO);
    assertThat(nodesOf("backup")).isEqualTo(nodesOf("db")).containsExactly("n3");
  }

  @Test
  void new_directories_within_each_other_get_one_node() {
    assertThat(
            deploy(db("./data/pg:/db"), "backup: {image: b, volumes: ['./data:/d:ro']}")
                .notes()
                .toString())
        .contains("so it starts empty");
    assertThat(nodesOf("backup")).hasSize(1).isEqualTo(nodesOf("db"));
  }

  @ParameterizedTest
  @CsvSource({"./pg,/srv/shop/pg", "../pg,/srv/pg"})
  void another_checkout_keeps_the_source(String written, String source) {

    disks.fill(source, "n2");
    deploy(db(written + ":/db"));
    directory = "/builds/7/shop";
    StackPlan plan = deploy(db(written + ":/db"));
    assertThat(plan.changes()).isEmpty();
    assertThat(plan.notes().toString()).contains("stays at " + source, "/builds/7");
    deploy(db(written + ":/db").replace("db:1", "db:2"));
    shop.rollBack();
    remove();
    directory = "/builds/8/shop";
    deploy(db(written + ":/db"));
    assertThat(mounts("db").getFirst().source()).contains(source);
    assertThat(nodesOf("db")).containsExactly("n2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"./pg", "../pg", "./"})
  void so_does_a_revision_of_an_older_version(String written) {
    shop.isUnprotected = true;
    deploy(db(written + ":/db"));
    world.change(
        draft -> draft.put(shop.stack().newest().orElseThrow().withMemory(Optional.empty())));
    world.upgrade();
    directory = "/builds/7/shop";
    assertThat(deploy(db(written + ":/db")).changes()).isEmpty();
  }

  @Test
  void the_plan_shows_both_paths_of_a_changed_line() {
    deploy(db("./pg:/db"));
    assertThat(deploy(db("./other:/db")).changes().getFirst().fields())
        .contains(
            new StackPlan.Field(
                "Mounts./db",
                StackPlan.Action.UPDATE,
                Optional.of("/srv/shop/pg"),
                Optional.of("/srv/shop/other")));
  }

  @Test
  void settings_that_nobody_writes_follow_a_checkout_on_the_nodes() {
    disks.fill("/srv/shop/conf", "n1", "n2", "n3");
    disks.fill("/srv/next/conf", "n1", "n2", "n3");
    deploy(db("./conf:/c:ro"));
    directory = "/srv/next";
    deploy(db("./conf:/c:ro"));
    assertThat(mounts("db").getFirst().source()).contains("/srv/next/conf");
    assertThat(world.stored("shop_db").policies().pinned()).isFalse();
  }

  @Test
  void a_project_that_has_moved_with_its_data_is_found_again() {
    deploy(db("./pg:/db"));
    remove();
    directory = "/srv/moved";
    disks.fill("/srv/moved/pg", "n3");
    deploy(db("./pg:/db"));
    assertThat(nodesOf("db")).containsExactly("n3");
    assertThat(Labels.pins(world.node("n1").spec())).isEmpty();
  }

  @Test
  void a_source_on_a_node_that_has_left_is_not_gone() {
    disks.fill("/srv/shop/pg", "n3");
    deploy(db("./pg:/db"));
    remove();
    Node node = world.node("n3");
    world.change(draft ->
        draft.put(
            node.withStatus(
                node.status().withState(NodeState.DOWN).withMessage(FrozenText.NODE_LEFT.text()))));
    directory = "/builds/7/shop";
    deploy(db("./pg:/db"));
    assertThat(mounts("db").getFirst().source()).contains("/srv/shop/pg");
    assertThat(nodesOf("db")).isEmpty();
  }

  @Test
  void a_file_that_its_task_has_filled_stays_a_bind() {
    shop.files.put("acme.json", "");
    disks.of("n2").put("/srv/shop/acme.json", DataReport.Content.EMPTY);
    deploy(db("./acme.json:/acme.json"));
    assertThat(nodesOf("db")).containsExactly("n2");
    shop.files.put("acme.json", "{}");
    assertThat(deploy(db("./acme.json:/acme.json")).changes()).isEmpty();
    deploy(db("./acme.json:/acme.json:ro"));
    assertThat(mounts("db")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/nfs/shop", "/etc/localtime", "/var/run/docker.sock"})
  void shared_storage_and_the_system_are_not_pinned(String path) {
    disks.fill(path, "n1", "n2", "n3");
    deploy(db(path + ":/a"));
    disks.silent.addAll(List.of("n1", "n2", "n3"));
    assertThat(deploy(db(path + ":/a")).changes()).isEmpty();
    assertThat(world.stored("shop_db").policies().pinned()).isFalse();
  }

  @Test
  void the_short_form_creates_a_missing_directory_and_the_long_form_is_warned() {
    String app = "app: {image: a, volumes: [{type: bind, source: /srv/app, target: /a}]}";
    assertThat(deploy(db("/srv/db:/db"), app).notes())
        .filteredOn(note -> note.text().contains("create_host_path"))
        .extracting(Note::key)
        .containsExactly("services.app.volumes[0]");
    assertThat(mounts("db").getFirst().bindOptions().orElseThrow().createMountpoint())
        .contains(true);
    disks.fill("/srv/db", nodesOf("db").getFirst());
    assertThat(deploy(db("/srv/db:/db"), app).changes()).isEmpty();
  }

  @Test
  void the_same_path_on_a_node_of_its_own_is_other_data() {
    String db =
        db("/data:/db")
            .replace("]}", "], deploy: {placement: {constraints: [node.hostname==%s]}}}");
    shop.submit(shop.command("blog", shop.request("services: {" + db.formatted("n1") + "}")));
    world.pass(3);
    deploy(db.formatted("n2"));
    assertThat(nodesOf("db")).containsExactly("n2");
  }

  @Test
  void replicas_with_a_directory_each_are_told_its_path() {
    assertThat(
            deploy(
                    "db: {image: d, scale: 2, volumes: [./x:/x], deploy: {placement: {max_replicas_per_node: 1}}}")
                .notes()
                .toString())
        .contains("each node has its own /srv/shop/x", ":ro");
  }

  @Test
  void a_checkout_on_an_excluded_node_is_not_followed() {
    String db =
        db("./conf:/c:ro")
            .replace("]}", "], deploy: {placement: {constraints: [node.hostname!=n3]}}}");
    disks.fill("/srv/shop/conf", "n1", "n2");
    deploy(db);
    directory = "/srv/next";
    disks.fill("/srv/next/conf", "n3");
    assertThat(deploy(db).changes()).isEmpty();
  }
}

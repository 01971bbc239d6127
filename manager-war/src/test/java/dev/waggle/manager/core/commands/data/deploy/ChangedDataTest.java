package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No deploy parts a service from its data in silence. */
class ChangedDataTest extends MovedProject {
  private static final String BARE = "db: {image: 'db:1'}";
  private static final String OF_COMPOSE = "a".repeat(64);
  private static final String AUTOSCALED =
      DB.replace(
          "]}",
          "], deploy: {resources: {reservations: {cpus: '0.1'}}, labels: {dev.waggle.autoscale: 3-4, dev.waggle.autoscale.cpu: 50%}}}");

  private static String warnings(StackPlan plan) {
    return plan.notes().stream()
        .filter(note -> note.level() == Note.Level.WARNING)
        .map(Note::text)
        .collect(Collectors.joining("\n"));
  }

  @ParameterizedTest
  @CsvSource({"data,shop_data", "./uploads,/srv/shop/uploads"})
  void the_backup_example_finds_the_data_of_an_unpinned_service(String source, String name)
      throws IOException {
    shop.isUnprotected = true;
    disks.fill(name, "n3");
    String db = DB.replace("data:", source + ":");
    deploy(db);
    String example =
        Files.readString(Path.of("../examples/backup/compose.yaml"))
            .split("\nservices:\n  ", 2)[1]
            .replaceAll("build: .*", "image: b")
            .replace("secrets: [backup]", "")
            .replace("  files:\n", "  files:\n    volumes: ['" + source + ":/data:ro']\n");
    assertThat(data(deploy(db, example)))
        .containsExactly(name + ": on n3; db and files stay there");
  }

  @Test
  void naming_an_anonymous_volume_warns_once() {
    String kept = AnonymousVolumes.name("shop_db", 1, "/db");
    deploy(BARE);
    disks.fill(kept, "n1");
    Disks.report(world, "shop_db", _ -> kept);
    assertThat(warnings(deploy(BARE))).isEmpty();
    assertThatThrownBy(() -> deploy(DB)).hasMessageEndingWith("--use-data " + kept);
    useData = List.of(kept);
    StackPlan plan = deploy(DB);
    assertThat(warnings(plan)).contains("no longer mounts", kept + " at /db", "n1");
    assertThat(data(plan)).contains(kept + ": on n1; no longer mounted");
    assertThat(warnings(deploy(DB))).isEmpty();
  }

  @Test
  void autoscaling_keeps_the_pin() {
    disks.fill("shop_data", "n2");
    deploy(DB);
    StackPlan plan = deploy(AUTOSCALED);
    assertThat(nodesOf("db")).containsExactly("n2", "n2", "n2");
    assertThat(plan.notes().toString())
        .contains("replicas run on one node", "=per-node")
        .doesNotContain("Task.Slot");
    assertThat(deploy(AUTOSCALED).changes()).isEmpty();
    deploy(AUTOSCALED.replace("db:1", "db:2"));
    shop.rollBack();
    assertThat(world.stored("shop_db").policies().autoscale()).isPresent();
    disks.settle(world);
    assertThat(nodesOf("db")).containsOnly("n2");
  }

  @Test
  void a_new_autoscaled_service_stays_with_its_volume() {
    deploy(
        AUTOSCALED,
        AUTOSCALED.replace("db", "web").replace("data:", "media:"),
        "backup: {image: b, volumes: ['media:/m']}");
    assertThat(nodesOf("db")).containsExactly("n1", "n1", "n1");
    assertThat(nodesOf("web")).hasSize(3).containsOnly(nodesOf("backup").getFirst());
  }

  @Test
  void each_plan_names_a_volume_of_compose_until_the_file_does() {
    compose("n3", false, OF_COMPOSE);
    deploy(BARE);
    String declaration = "{external: true, name: " + OF_COMPOSE + "}";
    assertThat(deploy(BARE).notes().toString()).contains(declaration, "docker volume prune");
    assertThat(shop.plan("services: {" + DB + "}\nvolumes: {data: " + declaration + "}").notes())
        .isEmpty();
  }

  @Test
  void a_volume_of_compose_is_awaited_while_it_has_a_pin() {
    compose("n3", false, OF_COMPOSE);
    deploy(BARE);
    disks.containers.clear();
    remove();
    Node node = world.node("n3");
    world.change(draft ->
        draft.put(
            node.withStatus(
                node.status().withState(NodeState.DOWN).withMessage(FrozenText.NODE_LEFT.text()))));
    deploy(BARE);
    assertThat(nodesOf("db")).isEmpty();
  }

  @Test
  void a_volume_of_compose_that_is_gone_warns() {
    compose("n3", false, OF_COMPOSE);
    deploy(BARE);
    disks.containers.clear();
    remove();
    disks.of("n3").clear();
    assertThat(warnings(deploy(BARE))).contains(OF_COMPOSE, "starts empty");
    assertThat(nodesOf("db")).hasSize(1);
  }
}

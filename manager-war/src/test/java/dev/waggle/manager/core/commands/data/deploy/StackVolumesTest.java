package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.core.commands.data.move.MoveChange;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.protocol.data.DataGuard;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StackVolumesTest extends MovedProject {
  private static final String KEPT = AnonymousVolumes.name("shop_db", 1, "/db");

  @Test
  void services_go_to_their_data_and_wait_for_it() {
    disks.fill("shop_data", "n3");
    String backup = "backup: {image: b, volumes: ['data:/db:ro']}";
    StackPlan plan = deploy(DB, backup);
    assertThat(data(plan)).containsExactly("shop_data: found on n3; backup and db stay there");
    assertThat(plan.notes())
        .singleElement()
        .returns(Note.Level.INFO, Note::level)
        .asString()
        .contains("dev.waggle.volumes=per-node");
    assertThat(nodesOf("backup")).isEqualTo(nodesOf("db")).containsExactly("n3");
    world.set("n3", NodeState.DOWN);
    assertThat(deploy(DB, backup).changes()).isEmpty();
    assertThat(world.waits("shop_db")).containsExactly("n3 has volume shop_data and is Down");
    assertThat(shop.plan(StackFiles.export(shop.stack(), false)).changes()).isEmpty();
  }

  @Test
  void it_is_refused_while_compose_writes() {
    compose("n2", true, "shop_data");
    assertThatThrownBy(() -> deploy(DB))
        .hasMessageContainingAll("shop-db-1", "On n2 run \"docker compose down\"");
    compose("n2", false, "shop_data");
    deploy(DB);
    assertThat(nodesOf("db")).containsExactly("n2");
  }

  @Test
  void copies_are_refused_unless_the_placement_chooses() {
    disks.fill("shop_data", "n2", "n3");
    assertThatThrownBy(() -> deploy(DB))
        .hasMessageContainingAll("compose.yaml:2", "--label-add dev.waggle.volume.shop_data=here");
    assertThat(data(deploy(on("n3"))))
        .containsExactly("shop_data: found on n3; db stays there; another copy is on n2");
  }

  @Test
  void the_old_copy_of_a_move_confuses_no_deploy() {
    disks.fill("shop_data", "n3");
    deploy(DB);
    NodeId to = world.node("n2").id();
    world.submit(
        (Command<String>)
            new MoveChange.Begin(List.of("shop_data"), world.node("n3").id(), to)::decide);
    disks.fill("shop_data", "n2");
    assertThat(deploy(DB).changes()).isEmpty();
    String id = world.node("n3").move().orElseThrow().id();
    world.submit((Command<String>) new MoveChange.Commit(id, "shop_data", to)::decide);
    assertThat(deploy(DB).changes()).isEmpty();
    world.submit(ServiceCommands.remove("shop_db"));
    disks.settle(world);
    deploy(DB);
    assertThat(nodesOf("db")).containsExactly("n2");
  }

  private static String on(String node) {
    return DB.replace(
        "]}", "], deploy: {placement: {constraints: [node.hostname==" + node + "]}}}");
  }

  @Test
  void a_placement_away_from_the_only_copy_is_refused() {
    disks.fill("shop_data", "n2");
    assertThatThrownBy(() -> deploy(on("n3")))
        .hasMessageContaining("is on n2, which the placement constraints exclude");
  }

  @Test
  void volumes_of_one_task_on_two_nodes_are_refused() {
    disks.fill("shop_data", "n2");
    disks.fill("shop_media", "n3");
    assertThatThrownBy(() -> deploy(DB.replace("]", ", 'media:/m']")))
        .hasMessageContaining("shop_media is on n3, but n2 has volume shop_data");
  }

  @Test
  void a_silent_node_is_awaited() {
    disks.fill("shop_data", "n3");
    disks.silent.add("n3");
    assertThat(data(deploy(DB.replace("]}", "], environment: [A=shop_data]}"))))
        .singleElement()
        .asString()
        .contains("db waits", "n3 does not answer");
    assertThat(shop.status().services().getFirst().text())
        .contains("dev.waggle.volume.shop_data=here");
    disks.silent.clear();
    disks.settle(world);
    assertThat(nodesOf("db")).containsExactly("n3");
  }

  @Test
  void an_init_job_starts_where_all_that_it_is_connected_to_may_run() {
    deploy(
        "init: {image: i, volumes: ['media:/m']}",
        "web: {image: w, volumes: ['media:/m', 'data:/d'], depends_on: {init: {condition: service_completed_successfully}}}",
        on("n3").replace("deploy:", "depends_on: [web], deploy:"));
    assertThat(nodesOf("init")).containsExactly("n3");
  }

  @Test
  void replicas_that_ask_for_copies_spread_unless_another_service_shares_their_volume() {
    deploy(
        DB,
        "web: {image: w, volumes: ['media:/m'], scale: 3, deploy: {placement: {max_replicas_per_node: 1}}}",
        "app: {image: a, volumes: ['data:/d'], scale: 2}");
    assertThat(nodesOf("web")).containsExactly("n1", "n2", "n3");
    assertThat(nodesOf("app")).hasSize(2).containsOnly(nodesOf("db").getFirst());
  }

  @Test
  void a_cache_opts_out() {
    disks.fill("shop_data", "n1", "n3");
    deploy(DB.replace("]}", "], deploy: {labels: [dev.waggle.volumes=per-node]}}"));
    world.set("n1", NodeState.DOWN);
    world.pass(5);
    assertThat(nodesOf("db")).containsExactly("n2");
  }

  @Test
  void one_engine_pins_nothing() {
    disks.oneEngine = true;
    disks.fill("shop_data", "n1");
    assertThat(data(deploy(DB)))
        .containsExactly("shop_data: the nodes share it, so it is not pinned");
    Disks.report(world, "shop_db", _ -> KEPT);
    assertThat(VolumePins.of(world.state()).isEmpty()).isTrue();
  }

  @Test
  void notes_name_volumes_that_the_user_may_have_meant() {
    directory = "/srv/My-Shop";
    useData = List.of("old");
    disks.fill("my-shop_data", "n2");
    assertThat(deploy(DB, "app: {image: a, volumes: ['old:/o']}").notes().toString())
        .contains("volume my-shop_data is on n2", "no node has the external volume old");
  }

  @Test
  void the_plan_says_that_a_volume_is_gone() {
    disks.fill("shop_data", "n2");
    deploy(DB);
    disks.of("n2").clear();
    assertThat(data(deploy(DB)).getFirst()).contains("is gone from n2");
    remove();
    assertThat(data(deploy(DB)).getFirst()).contains("was removed from n2, and starts empty");
  }

  @Test
  void an_images_volume_outlasts_the_stack_and_its_pin() {
    String db = "db: {image: 'db:1', deploy: {update_config: {order: start-first}}}";
    disks.imageVolumes.put("db:1", List.of("/db"));
    StackPlan plan = deploy(db);
    assertThat(data(plan).getFirst()).startsWith("shop_db:/db: anonymous");
    assertThat(plan.notes().toString()).contains("pinned-overlap");
    disks.fill(KEPT, "n1");
    Disks.report(world, "shop_db", _ -> KEPT);
    crowd("n1");
    world.force("shop_db");
    assertThat(world.running("shop_db")).isEmpty();
    remove();
    deploy(db);
    assertThat(nodesOf("db")).containsExactly("n1");
    remove();
    world.label("n1", Map.of());
    deploy(db);
    assertThat(new TaskData(world.state(), world.running("shop_db").getFirst()).guard())
        .contains(new DataGuard(List.of(KEPT), List.of(KEPT), true, false));
  }

  @Test
  void an_excluded_node_adds_no_mount() {
    compose("n3", false, "a".repeat(64));
    disks.of("n3").clear();
    assertThatThrownBy(() ->
            deploy("db: {image: db, deploy: {placement: {constraints: [node.hostname==n1]}}}"))
        .hasMessageContainingAll("of db on n3", "constraints");
  }

  @Test
  void the_first_pin_says_what_opting_out_costs() {
    assertThat(deploy(DB).notes().toString()).contains("not replicated", "may start empty");
  }

  @Test
  void an_anonymous_volume_of_compose_is_taken_over_for_good() {
    String volume = "a".repeat(64);
    compose("n3", true, volume);
    assertThatThrownBy(() -> deploy("db: {image: db}"))
        .hasMessageContaining("run \"docker compose stop\"");
    compose("n3", false, volume);
    assertThat(data(deploy("db: {image: db}")))
        .containsExactly("shop_db:/db: found on n3; db stays there");
    disks.containers.clear();
    assertThat(deploy("db: {image: db}").changes()).isEmpty();
    remove();
    deploy("db: {image: db}");
    assertThat(mounts("db").getFirst().source()).contains(volume);
    assertThat(nodesOf("db")).containsExactly("n3");
  }

  @Test
  void dockers_stack_keeps_its_dialect_beyond_its_removal() {
    deploy(DB, "web: {image: w}");
    world.change(draft -> shop.stack().revisions().forEach(draft::remove));
    remove();
    assertThat(deploy(DB).dialect()).isEqualTo(Dialect.DOCKER);
  }

  @Test
  void a_renamed_database_is_no_second_writer() {
    shop.noPrune = true;
    deploy(DB);
    assertThatThrownBy(() -> deploy(DB.replaceFirst("db", "postgres")))
        .hasMessageContainingAll("shop_db runs the same image", "--prune");
  }

  @Test
  void members_that_their_constraints_keep_apart_each_have_their_own() {
    assertThatThrownBy(() -> deploy(on("n1"), on("n2").replace("db:", "backup:")))
        .hasMessageContaining("no node meets the placement constraints of all");
    deploy(on("n1"), on("n2").replaceFirst("db", "second"));
    assertThat(nodesOf("second")).containsExactly("n2");
  }

  @Test
  void a_task_that_waits_searches_again_when_its_pin_is_removed() {
    disks.fill("shop_data", "n1");
    deploy(DB);
    world.set("n1", Availability.DRAIN);
    deploy(DB.replace("db:1", "db:2"));
    disks.of("n1").clear();
    disks.fill("shop_data", "n3");
    world.label("n1", Map.of());
    disks.settle(world);
    assertThat(nodesOf("db")).containsExactly("n3");
  }

  @Test
  void an_images_volume_is_found_on_a_machine_that_has_joined_anew() {
    deploy("db: {image: db}");
    Disks.report(world, "shop_db", _ -> KEPT);
    world.set("n1", NodeState.DOWN);
    disks.fill(KEPT, "n3");
    world.submit(NodeCommands.remove("n1", true));
    disks.settle(world);
    assertThat(nodesOf("db")).containsExactly("n3");
  }

  @Test
  void a_silent_node_may_have_anonymous_volumes_of_compose() {
    disks.silent.add("n3");
    assertThatThrownBy(() -> deploy("db: {image: db, volumes: [/db]}"))
        .hasMessageContainingAll("no answer from n3", "volumes.anonymous=keep");
    deploy(
        "db: {image: db, volumes: [/db], deploy: {labels: [dev.waggle.volumes.anonymous=keep]}}");
    assertThat(nodesOf("db")).hasSize(1);
  }

  @Test
  void readers_of_one_copy_have_an_empty_plan_the_second_time() {
    disks.fill("old", "n2");
    String[] readers = {
      "admin: {image: a, volumes: ['old:/o:ro']}",
      "web: {image: w, volumes: ['old:/o:ro'], scale: 2}"
    };
    deploy(readers);
    assertThat(deploy(readers).changes()).isEmpty();
    assertThat(nodesOf("web")).containsExactly("n2", "n2");
  }

  @Test
  void the_first_task_chooses_a_node_that_suits_the_others() {
    world.label("n3", Map.of("dev.waggle.privileged", "allow"));
    deploy(DB, "worker: {image: w, volumes: ['data:/d'], privileged: true, depends_on: [db]}");
    assertThat(nodesOf("db")).containsExactly("n3");
  }

  @Test
  void an_external_volume_on_a_file_server_is_pinned_unless_all_nodes_know_it() {
    String db = "db: {image: db, volumes: ['old:/db']}";
    disks.remote.put("n3", List.of("old"));
    assertThat(
            shop.plan("services: {" + db + "}\nvolumes: {old: {external: true}}")
                .data()
                .getFirst()
                .node())
        .contains("n3");
    List.of("n1", "n2").forEach(node -> disks.remote.put(node, List.of("old")));
    assertThat(data(deploy(db))).containsExactly("old: the nodes share it, so it is not pinned");
  }

  @Test
  void a_cache_beside_other_data_opts_out_by_its_own_label() {
    disks.fill("shop_data", "n3");
    disks.fill("shop_cache", "n1", "n2");
    assertThat(
            data(
                shop.plan(
                    "services: {"
                        + DB.replace("]", ", 'cache:/c']")
                        + "}\nvolumes: {data: {}, cache: {labels: [dev.waggle.volumes=per-node]}}")))
        .containsExactly("shop_data: found on n3; db stays there");
  }

  @Test
  void a_deploy_does_not_adopt_the_old_copy_of_a_move() {
    disks.fill("shop_data", "n1");
    world.change(
        draft -> draft.put(NodePins.withOldCopy(world.node("n1"), LocalData.volume("shop_data"))));
    assertThatThrownBy(() -> deploy(DB)).hasMessageContaining("old copy of shop_data on n1");
    disks.of("n1").clear();
    deploy(DB);
    assertThat(nodesOf("db")).hasSize(1);
  }
}

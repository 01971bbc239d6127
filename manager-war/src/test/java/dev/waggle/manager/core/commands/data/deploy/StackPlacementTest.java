package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.protocol.data.DataReport;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which nodes get a stack's replicas and its new data. */
class StackPlacementTest extends MovedProject {
  private static final String WEB = "web: {image: w, volumes: ['media:/m'], scale: 3}";
  private static final String FILES = "files: {image: f, volumes: ['media:/m']}";

  @ParameterizedTest
  @ValueSource(strings = {"media:/m", "media:/m:ro"})
  void replicas_stay_with_the_volume_that_compose_has_filled(String mount) {
    disks.fill("shop_media", "n2");
    String web = WEB.replace("media:/m", mount);
    assertThat(data(deploy(web))).containsExactly("shop_media: found on n2; web stays there");
    assertThat(nodesOf("web")).containsExactly("n2", "n2", "n2");
    assertThat(deploy(web).changes()).isEmpty();
  }

  @Test
  void replicas_stay_with_the_directory_that_compose_has_filled() {
    disks.fill("/srv/shop/uploads", "n2");
    deploy(WEB.replace("media:/m", "./uploads:/m:rw"));
    assertThat(nodesOf("web")).containsExactly("n2", "n2", "n2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "deploy: {placement: {max_replicas_per_node: 1}}",
        "deploy: {placement: {preferences: [{spread: node.labels.zone}]}}",
        "deploy: {labels: [dev.waggle.volumes=per-node]}",
        "ports: [{target: 80, published: 80, mode: host}]"
      })
  void placement_rules_and_per_node_win_over_a_filled_volume(String rule) {
    disks.fill("shop_media", "n2");
    assertThat(data(deploy(WEB.replace("}", ", " + rule + "}"))))
        .containsExactly("shop_media: not pinned, so each node has its own; found on n2");
    assertThat(nodesOf("web")).hasSize(3).contains("n1", "n3");
  }

  @Test
  void a_constraint_does_not_start_replicas_without_their_volume() {
    disks.fill("shop_media", "n2");
    assertThatThrownBy(() ->
            deploy(WEB.replace("}", ", deploy: {placement: {constraints: [node.hostname!=n2]}}}")))
        .hasMessageContaining("is on n2, which the placement constraints exclude");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "volumes: [slot:/m:ro], scale: 3",
        "volumes: [slot:/m], deploy: {replicas: 3, labels: [dev.waggle.autoscale=3-5, dev.waggle.autoscale.cpu=70%], resources: {reservations: {cpus: '0.1'}}}"
      })
  void slots_that_run_on_their_own_volumes_go_on(String settings) {
    var request =
        shop.request(
            "services: {web: {image: w, %s}}\nvolumes: {slot: {name: 'm{{.Task.Slot}}'}}"
                .formatted(settings));
    shop.deploy(request);
    disks.settle(world);
    world.running("shop_web").forEach(task -> disks.fill("m" + task.slot(), "n" + task.slot()));
    assertThat(shop.deploy(request).plan().orElseThrow().changes()).isEmpty();
  }

  @Test
  void a_project_in_usr_src_is_pinned() {
    directory = "/usr/src/shop";
    disks.fill("/usr/src/shop/pgdata", "n3");
    assertThat(data(deploy("db: {image: db, volumes: ['./pgdata:/db:rw']}")))
        .containsExactly("/usr/src/shop/pgdata: found on n3; db stays there");
  }

  @Test
  void new_volumes_get_one_node() {
    deploy(DB, FILES);
    assertThat(nodesOf("files")).hasSize(1).isEqualTo(nodesOf("db"));
  }

  @Test
  void a_later_volume_joins_the_others_on_a_crowded_node() {
    disks.fill("shop_data", "n2");
    deploy(DB);
    crowd("n2");
    deploy(DB, FILES);
    assertThat(nodesOf("files")).containsExactly("n2");
  }

  @Test
  void the_first_volume_goes_where_the_later_ones_may_follow() {
    deploy(
        DB,
        FILES.replace(
            "}", ", depends_on: [db], deploy: {placement: {constraints: [node.hostname==n3]}}}"));
    assertThat(nodesOf("db")).containsExactly("n3");
  }

  @Test
  void a_constraint_wins_over_the_stacks_node() {
    disks.fill("shop_data", "n2");
    deploy(DB, FILES.replace("}", ", deploy: {placement: {constraints: [node.hostname!=n2]}}}"));
    assertThat(nodesOf("files")).hasSize(1).doesNotContain("n2");
  }

  @Test
  void the_slots_of_a_service_spread() {
    disks.fill("shop_data", "n2");
    deploy(DB, "etcd: {image: e, scale: 3, volumes: ['/srv/etcd-{{.Task.Slot}}:/e']}");
    assertThat(nodesOf("etcd")).containsExactlyInAnyOrder("n1", "n2", "n3");
  }

  @Test
  void services_of_one_image_spread_although_one_node_is_crowded() {
    crowd("n2");
    List<String> names = List.of("a", "b", "c");
    Stream<String> members =
        names.stream().map(name -> name + ": {image: e, volumes: ['/srv/" + name + ":/e']}");
    deploy(Stream.concat(Stream.of(DB), members).toArray(String[]::new));
    assertThat(names.stream().flatMap(name -> nodesOf(name).stream()))
        .containsExactlyInAnyOrder("n1", "n2", "n3");
  }

  @Test
  void services_of_one_image_spread_before_its_volumes_are_known() {
    crowd("n2");
    disks.missingImages.add("kafka");
    deploy("a: {image: kafka}", "b: {image: kafka}", "c: {image: kafka}");

    assertThat(Stream.of("a", "b", "c").flatMap(name -> nodesOf(name).stream()))
        .containsExactlyInAnyOrder("n1", "n2", "n3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_later_service_avoids_the_others_only_if_their_image_has_a_volume(boolean hasVolume) {
    crowd("n2");
    deploy("a: {image: kafka}", "b: {image: kafka}");
    for (String name : hasVolume ? List.of("shop_a", "shop_b") : List.<String>of()) {
      String volume = AnonymousVolumes.name(name, 1, "/data");
      disks.fill(volume, world.nodesOf(name).getFirst());
      Disks.report(world, name, _ -> volume);
    }
    deploy("a: {image: kafka}", "b: {image: kafka}", "c: {image: kafka}");

    assertThat(nodesOf("c").equals(List.of("n2"))).isEqualTo(hasVolume);
  }

  @Test
  void an_images_tmp_is_no_data_and_is_not_taken_over_from_compose() {
    disks.imageVolumes.put("db", List.of("/tmp"));
    String volume = "a".repeat(64);
    disks.fill(volume, "n3");
    disks.containers.put(
        "n3",
        List.of(
            new DataReport.DataUser(
                "shop-db-1",
                false,
                "",
                "shop",
                "db",
                List.of(new DataReport.UsedMount(volume, "/tmp", true, true)))));
    StackPlan plan = deploy("db: {image: db, deploy: {update_config: {order: start-first}}}");

    assertThat(data(plan)).containsExactly("shop_db:/tmp: anonymous; each task gets an empty one");
    assertThat(plan.notes()).isEmpty();
    assertThat(mounts("db")).isEmpty();

    remove();
    deploy("db: {image: db, volumes: [/tmp]}");
    assertThat(mounts("db").getFirst().source()).as("the file asks for it").contains(volume);
  }
}

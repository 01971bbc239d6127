package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.service.ServiceAdjustment;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.StackPlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A volume is one volume. Several tasks may write uploads, but never a database's files. */
class OneVolumeTest extends MovedProject {
  private static final String FIRST = "update_config: {order: start-first}";
  private static final String AUTOSCALE =
      "labels: [dev.waggle.autoscale=1-3, dev.waggle.autoscale.cpu=70%], resources: {reservations: {cpus: '0.1'}}";
  private static final String WORKER = "worker: {image: w, volumes: ['media:/m']}";
  private static final String SECOND = "a second database server";
  private static final String VOLUMES =
      """
      volumes:
        data: {}
        slot: {name: "pg-{{.Task.Slot}}"}
        nfs: {driver_opts: {type: nfs, o: addr=files, device: ":/export"}}
      """;

  private static String web(String deploy) {
    return "web: {image: 'w:1', volumes: ['media:/m'], deploy: {%s}}".formatted(deploy);
  }

  private StackPlan deployDb(String keys) {
    StackPlan plan = shop.deploy("services: {db: {%s}}\n%s".formatted(keys, VOLUMES));
    disks.settle(world);
    return plan;
  }

  private StackPlan deployDb(String volume, String deploy) {
    return deployDb(
        "image: own, volumes: ['%s:/var/lib/postgresql'], deploy: {%s}".formatted(volume, deploy));
  }

  /** Whether the old task runs on while its successor starts. */
  private boolean overlaps(String service) {
    List<Task> old = world.running("shop_" + service);
    assertThat(old).isNotEmpty();
    world.force("shop_" + service);
    return world.running("shop_" + service).size() == old.size();
  }

  /** Stores what 0.6 did for replicas on new data: no pin. */
  private void deployUnpinned(String service) {
    deploy(service.replace("deploy: {", "deploy: {labels: [dev.waggle.volumes=per-node], "));
    ServiceSpec spec = shop.stack().services().getFirst().spec();
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    labels.remove("dev.waggle.volumes");
    labels.put("dev.waggle.volumes.anonymous", "keep");
    world.deploy(spec.withLabels(labels));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "replicas: 3",
        "replicas: 3, " + FIRST,
        "replicas: 3, " + AUTOSCALE,
        "replicas: 3, labels: [dev.waggle.volumes=pinned-overlap]"
      })
  void replicas_share_a_new_volume_and_the_plan_says_so(String deploy) {
    assertThat(deploy(web(deploy)).notes().toString())
        .contains("replicas run on one node", "shop_media");
    assertThat(nodesOf("web")).hasSize(3).containsOnly(nodesOf("web").getFirst());
    assertThat(deploy(web(deploy)).changes()).isEmpty();
  }

  @Test
  void the_forecast_warns_when_replicas_begin_to_depend_on_one_node() {
    deploy(web(""));
    ServiceSpec spec = world.stored("shop_web").spec();
    assertThat(world.forecast().plan(world.write(spec.withReplicas(3))).warnings())
        .anyMatch(text ->
            text.contains("3 replicas of shop_web run on n1, because of volume shop_media"));
  }

  @Test
  void replicas_on_copies_keep_them_through_releases_and_a_removal() {
    String web = web("replicas: 3");
    deployUnpinned(web);
    assertThat(deploy(web).changes()).isEmpty();
    deploy(web.replace("w:1", "w:2").replace("/m'", "/m', 'data:/d'"));
    assertThat(world.stored("shop_web").policies().pinned()).isFalse();
    disks.fill("shop_media", "n1", "n2");
    remove();
    deploy(web);
    assertThat(nodesOf("web")).containsExactly("n1", "n2", "n3");
  }

  @Test
  void replicas_on_one_copy_are_pinned_by_their_next_release() {
    List.of("n2", "n3").forEach(node -> world.set(node, Availability.DRAIN));
    String web = web("replicas: 2");
    deployUnpinned(web);
    List.of("n2", "n3").forEach(node -> world.set(node, Availability.ACTIVE));
    assertThat(deploy(web).changes()).isEmpty();
    deploy(web.replace("w:1", "w:2"));
    shop.converge();
    assertThat(nodesOf("web")).containsExactly("n1", "n1");
    assertThat(Labels.pins(world.node("n1").spec())).containsExactly("shop_media");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          true  | worker: {image: w, volumes: ['media:/m']}
          false | worker: {image: w, volumes: ['media:/m:ro']}
          false | worker: {image: w, volumes: ['data:/m']}
          false | worker: {image: w, volumes: ['media:/m'], scale: 0}
          false | backup: {image: b, volumes: ['media:/m'], deploy: {mode: replicated-job}}
          """)
  void uploads_keep_start_first_if_another_running_service_writes_them(
      boolean overlaps, String other) {
    assertThat(deploy(web(FIRST), other).notes().toString().contains("in spite of start-first"))
        .isNotEqualTo(overlaps);
    assertThat(overlaps("web")).isEqualTo(overlaps);
    disks.settle(world);
    world.pass(10);
    assertThat(world.status("shop_web")).startsWith("completed");
  }

  @Test
  void replicas_of_one_volume_keep_start_first() {
    deploy(web("replicas: 2, " + FIRST));
    assertThat(overlaps("web")).isTrue();
  }

  @Test
  void data_of_its_own_beside_the_uploads_has_one_writer() {
    deploy(web(FIRST).replace("/m'", "/m', 'data:/d'"), WORKER);
    assertThat(overlaps("web")).isFalse();
  }

  @Test
  void a_database_does_not_overlap_beside_another_writer() {
    StackPlan plan = deploy(web(FIRST).replace("/m'", "/var/lib/mysql'"), WORKER);
    assertThat(plan.notes().toString()).contains("in spite of").doesNotContain("pinned-overlap");
    assertThat(overlaps("web")).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          data | labels: [dev.waggle.volumes=pinned-overlap]
          data | labels: [dev.waggle.volumes=per-node]
          data | mode: global
          nfs  | replicas: 1
          """)
  void a_database_never_overlaps(String volume, String deploy) {
    deployDb(volume, FIRST + ", " + deploy);
    assertThat(overlaps("db")).isFalse();
  }

  @Test
  void nor_does_one_in_its_images_volume() {
    deployDb(
        "image: postgres, deploy: {labels: [dev.waggle.volumes=pinned-overlap], %s}"
            .formatted(FIRST));
    Disks.report(world, "shop_db", _ -> AnonymousVolumes.name("shop_db", 1, "/var/lib/postgresql"));
    assertThat(overlaps("db")).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "data | replicas: 2",
        "data | " + AUTOSCALE,
        "data | replicas: 2, labels: [dev.waggle.volumes=pinned-overlap]",
        "data | replicas: 2, labels: [dev.waggle.volumes=per-node]",
        "data | replicas: 2, placement: {preferences: [{spread: node.labels.zone}]}",
        "/srv/pg | replicas: 2",
        "nfs | replicas: 2, placement: {max_replicas_per_node: 1}, " + FIRST
      })
  void a_second_server_is_refused_at_the_first_deploy_and_later(String volume, String deploy) {
    assertThatThrownBy(() -> deployDb(volume, deploy))
        .hasMessageContainingAll("services.db", SECOND);
    assertThat(shop.stack().services()).isEmpty();
    deployDb(volume, "");
    assertThatThrownBy(() -> deployDb(volume, deploy)).hasMessageContaining(SECOND);
  }

  @Test
  void nodes_that_share_the_files_get_one_server() {
    disks.oneEngine = true;
    assertThatThrownBy(() -> deployDb("data", "mode: global")).hasMessageContaining(SECOND);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "image: 'redis:8', volumes: ['data:/data']",
        "image: own, volumes: ['data:/pg'], environment: [PGDATA=/pg/18]",
        "image: own, volumes: ['data:/d'], command: mongod --dbpath /d",
        "image: own, volumes: ['data:/var/lib/postgresql/data/']"
      })
  void no_scale_adds_a_server(String keys) {
    deployDb(keys);
    ServiceAdjustment scale =
        new ServiceAdjustment(Optional.of(2L), Optional.empty(), false, Optional.empty(), true);
    assertThatThrownBy(() -> world.submit(scale.command("shop_db"))).hasMessageContaining(SECOND);
    assertThatThrownBy(() -> world.scale("shop_db", 2)).hasMessageContaining(SECOND);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "image: postgres, volumes: ['slot:/var/lib/postgresql/data', 'data:/var/lib/postgresql/wal'], scale: 2",
        "image: postgres, volumes: ['data:/var/lib/postgresql'], scale: 2, deploy: {placement: {max_replicas_per_node: 1}}",
        "image: postgres, scale: 2",
        "image: exporter, volumes: ['data:/var/lib/postgresql:ro'], scale: 2",
        "image: app, volumes: ['data:/data'], scale: 2"
      })
  void servers_on_their_own_files_and_other_programs_pass(String keys) {
    deployDb(keys);
    assertThat(nodesOf("db")).hasSize(2);
  }

  @Test
  void servers_that_were_stored_earlier_can_be_changed_but_get_no_further_one() {
    deployDb("data", "replicas: 2, placement: {max_replicas_per_node: 1}");
    storeUnchecked(
        spec -> spec.withTaskTemplate(spec.taskTemplateOrEmpty().withPlacement(Optional.empty())));
    deployDb("data", "replicas: 2, " + FIRST);
    assertThatThrownBy(() -> deployDb("data", "replicas: 3")).hasMessageContaining(SECOND);
    assertThatThrownBy(() -> deployDb("/srv/new", "replicas: 2")).hasMessageContaining(SECOND);
  }

  @Test
  void a_count_that_no_rule_may_refuse_starts_no_second_server() {
    deployDb("data", "");
    storeUnchecked(spec -> spec.withReplicas(3));
    disks.settle(world);
    assertThat(nodesOf("db")).hasSize(1);
  }

  private void storeUnchecked(UnaryOperator<ServiceSpec> change) {
    Service db = world.stored("shop_db");
    world.change(draft -> draft.put(db.withSpec(change.apply(db.spec()))));
  }
}

package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.reading.forecast.Outage;
import dev.waggle.manager.core.reading.forecast.WhatIf;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.task.TaskState;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What stops if a machine dies. */
class OutageTest {
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final String HTTPS =
      """
      services:
        proxy: {image: traefik, ports: ["80:80", "443:443"], networks: [web], deploy: {mode: global}}
        certs: {image: lego, deploy: {replicas: 3}}
      networks: {web: {name: web}}
      """;
  private static final String SITE =
      """
      services:
        web: {image: web, x-waggle-site: 'shop.test:8000', depends_on: [migrate], deploy: {replicas: 3}}
        migrate: {image: web, depends_on: [db], deploy: {mode: replicated-job}}
      """;

  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;
  private LogMembers log = new LogMembers(NODES, Set.copyOf(NODES));

  OutageTest() {
    for (String name : NODES) {
      Node node = world.node(name);
      Node.Bookkeeping voter = node.bookkeeping().withRaft(Optional.of(name), Optional.empty());
      world.change(draft -> draft.put(node.withBookkeeping(voter)));
    }
    String ingress = "{\"Name\":\"ingress\",\"Ingress\":true}";
    world.submit(NetworkCommands.create(EngineJson.api().fromJson(ingress, NetworkSpec.class)));
  }

  private void https(String yaml) {
    shop.submit(shop.command("https", shop.request(yaml)));
  }

  private void deploy(String yaml) {
    shop.deploy(yaml);
    for (int round = 0; round < 4; round++) {
      shop.disks.settle(world);
      world.pass(15);
      shop.stack().services().stream()
          .filter(service -> service.spec().isJob())
          .map(job -> world.running(job.name()))
          .filter(tasks -> !tasks.isEmpty())
          .forEach(tasks -> world.end(tasks, TaskState.COMPLETE));
    }
  }

  /** Deploys a site on a file of the PostgreSQL recipe, without its build and its encryption. */
  private void deployOn(String file) throws IOException {
    Path recipe = Path.of("../examples/postgres");
    try (Stream<Path> all = Files.walk(recipe, FileVisitOption.FOLLOW_LINKS)) {
      for (Path path : all.filter(Files::isRegularFile).toList()) {
        shop.files.put(
            "postgres/" + recipe.relativize(path),
            Files.readString(path)
                .replaceAll("(?m)^    build:.*(\n      .*)*", "    image: pg")
                .replace("encrypted: \"\"", ""));
      }
    }
    shop.files.put(".env", "DB_PASSWORD=first-password");
    https(HTTPS);
    deploy("include: [postgres/" + file + "]\n" + SITE);
  }

  private Outage outage(String node) {
    return world.forecast().outages(node, false, log).nodes().getFirst();
  }

  private List<String> lines(String node) {
    return outage(node).affected().stream().map(Outage.Affected::text).toList();
  }

  private String nodeOf(String service) {
    return world.nodesOf("shop_" + service).getFirst();
  }

  @Test
  void a_single_database_stops_its_site_through_the_migration() throws IOException {
    deployOn("single.yaml");
    String node = nodeOf("db");

    assertThat(lines(node))
        .containsExactly(
            "https://shop.test stops: it is served by shop_web.",
            "shop_db stops: volume shop_data is pinned to " + node + ".",
            "shop_web stops: it depends on shop_db.");
    assertThat(String.join(" ", outage(node).notes())).contains("SQLite", "last backup", "DNS");
    Outage.OfNodes all = world.forecast().outages("", false, log);
    assertThat(all.nodes()).extracting(Outage::total).containsExactlyInAnyOrder(3, 0, 0);
    assertThat(EngineJson.api().toJson(all)).doesNotContain("first-password");
    WhatIf question = new WhatIf(Optional.of(List.of(node)), Optional.empty());
    assertThat(world.forecast().whatIf(question, log).outage()).contains(outage(node));
  }

  @Test
  void a_cluster_continues_until_it_loses_its_majority() throws IOException {
    deployOn("compose.yaml");
    assertThat(world.waits("shop_pg")).isEmpty();
    for (String node : NODES) {
      assertThat(lines(node))
          .containsExactly(
              "shop_pg continues: 2 of 3 members are left. Its clients may have to wait for a failover.");
      assertThat(outage(node).notes()).noneMatch(note -> note.contains("backup"));
    }

    world.set("n3", NodeState.DOWN);
    world.pass(30);
    assertThat(lines("n1"))
        .contains(
            "shop_pg stops: 1 of 3 members is left (1 unavailable already), which is no majority.");
    assertThat(outage("n3").title()).endsWith("(Down already)");
  }

  @Test
  void a_member_in_doubt_is_not_counted_on() throws IOException {
    deployOn("compose.yaml");
    world.set("n3", NodeState.DISCONNECTED);

    assertThat(lines("n1"))
        .contains(
            "shop_pg stops: 1 of 3 members is left (1 unavailable already), which is no majority.");
    assertThat(lines("n3")).anyMatch(line -> line.startsWith("shop_pg continues: 2 of 3"));
  }

  @Test
  void without_the_limit_a_volume_for_each_replica_may_be_the_only_copy() {
    deploy(
        """
        services: {shards: {image: a, volumes: ['own:/data'], deploy: {replicas: 3}}}
        volumes: {own: {name: 'shard-{{.Task.Slot}}'}}
        """);
    assertThat(lines("n1"))
        .containsExactly(
            "shop_shards continues: 2 of 3 members are left, without the data on the dead machine.");
    assertThat(outage("n1").notes()).anyMatch(note -> note.contains("last backup"));
  }

  @Test
  void a_task_that_moves_pauses_its_dependents_unless_nothing_can_move_it() {
    https(HTTPS);
    deploy(SITE + "  db: {image: cache}");
    String node = nodeOf("db");
    assertThat(lines(node))
        .containsExactly(
            "https://shop.test pauses: it is served by shop_web.",
            "shop_db pauses: it starts on another node.",
            "shop_web pauses: it depends on shop_db.");

    log = new LogMembers(List.of(node), Set.of(node));
    assertThat(lines(node)).contains("shop_db stops: no manager is left to move its task.");
    log = new LogMembers(NODES, Set.of(node, node.equals("n1") ? "n2" : "n1"));
    assertThat(lines(node))
        .contains(
            "shop_db stops: no task is moved without a quorum.",
            "https_certs continues: with 2 of 3 replicas, because no task is moved without a quorum.");
  }

  @Test
  void a_drain_of_the_only_manager_moves_tasks_and_names_those_that_leave_data() {
    deploy(
        """
        services:
          pinned: {image: a, volumes: ['one:/data']}
          loose: {image: b, volumes: ['two:/data'], deploy: {replicas: 3, placement: {max_replicas_per_node: 2}}}
          cache:
            image: c
            volumes: ['three:/data']
            deploy: {replicas: 3, labels: {dev.waggle.volumes: per-node}}
          everywhere: {image: d, volumes: ['four:/data'], deploy: {mode: global}}
        volumes: {one: {}, two: {}, three: {}, four: {}}
        """);
    String node = nodeOf("pinned");
    log = new LogMembers(List.of(node), Set.of(node));

    Outage drain = world.forecast().outages(node, true, log).nodes().getFirst();

    assertThat(drain.leaveData()).containsExactly("shop_loose");
    assertThat(drain.affected())
        .filteredOn(one -> one.fate().equals("stops"))
        .extracting(Outage.Affected::name)
        .containsExactly("shop_pinned");
    assertThat(outage(node).leaveData()).as("nothing moves without a manager").isEmpty();
  }

  @Test
  void each_obstacle_is_named() {
    world.label("n1", Map.of("big", "yes"));
    https(HTTPS.replace("global", "global, placement: {constraints: [node.labels.big==yes]}"));
    deploy(
        """
        services:
          web: {image: web, x-waggle-site: 'shop.test:8000', deploy: {replicas: 3}}
          bound: {image: a, deploy: {placement: {constraints: [node.labels.big==yes]}}}
          spread: {image: a, deploy: {replicas: 3, placement: {max_replicas_per_node: 1}}}
          once: {image: a, deploy: {replicas: 3, restart_policy: {condition: none}}}
          uploads: {image: a, volumes: ['/srv/hidden:/data'], deploy: {mode: global}}
        """);

    assertThat(lines("n1"))
        .satisfiesExactly(
            line ->
                assertThat(line).isEqualTo("https://shop.test stops: it is served by https_proxy."),
            line -> assertThat(line).startsWith("https_proxy stops: no other node runs"),
            line -> assertThat(line).startsWith("shop_bound stops").contains("constraints"),
            line -> assertThat(line).startsWith("shop_once continues").contains("restart policy"),
            line -> assertThat(line).contains("shop_spread", "2 of 3", "max replicas"),
            line ->
                assertThat(line)
                    .contains("shop_uploads", "without the data")
                    .doesNotContain("hidden"));
  }

  @Test
  void an_unknown_node_is_refused() {
    assertThatThrownBy(() -> outage("n9")).hasMessage("node n9 not found");
  }
}

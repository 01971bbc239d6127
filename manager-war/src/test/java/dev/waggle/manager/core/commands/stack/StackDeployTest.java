package dev.waggle.manager.core.commands.stack;

import static dev.waggle.manager.core.commands.stack.Shop.FILE;
import static dev.waggle.manager.core.commands.stack.Shop.WITH_JOB;
import static dev.waggle.manager.core.commands.stack.Shop.lines;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.commands.stackvalues.KeptInputs;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.stack.StackReport;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.lookup.PredefinedNetworks;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.RevisionText;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class StackDeployTest {
  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;

  @Test
  void all_objects_and_the_revision_are_one_entry() {
    assertThat(lines(shop.deploy(FILE).changes()))
        .containsExactly(
            "create shop_default",
            "create shop_key",
            "create shop_db Image Replicas",
            "create shop_web Image Replicas");
    Stack first = new Stack(world.entries().get(1).state(), "shop");
    assertThat(first.newest().orElseThrow().content()).isEqualTo(shop.stack().content());
    assertThat(StackReport.history(first).getFirst().by()).isEqualTo("anna @ n1");
  }

  @Test
  void a_refused_last_service_refuses_all_and_names_its_line() {
    assertThatThrownBy(() -> shop.deploy(FILE.replace("{file: key.txt}", "{external: true}")))
        .hasMessageStartingWith("compose.yaml:4: services.web: secret not found: key");
  }

  @Test
  void a_refusal_names_all_that_is_missing() {
    String file =
        """
        services:
          a: {image: app, secrets: [one]}
          b: {image: app, secrets: [one, two], configs: [page], networks: [edge]}
        secrets: {one: {external: true}, two: {external: true}}
        configs: {page: {external: true}}
        networks: {edge: {external: true}}
        """;
    assertThatThrownBy(() -> shop.deploy(file))
        .hasMessageContaining("services.a: secret not found: one.")
        .hasMessageEndingWith("Also missing: config page, network edge, secret two");
  }

  @Test
  void an_unchanged_stack_writes_nothing_also_after_a_restart_of_a_service() {
    shop.rollOut(FILE);
    world.force("shop_web");
    shop.converge();
    ClusterState before = world.state();

    assertThat(shop.deploy(FILE).changes()).isEmpty();
    assertThat(world.state()).isSameAs(before);
  }

  @Test
  void the_plan_names_what_changes_without_values_and_the_rest_is_not_written() {
    shop.rollOut(FILE);
    Service db = world.stored("shop_db");
    shop.files.putAll(Map.of("key.txt", "second-key", ".env", "TOKEN=second-token"));

    StackPlan plan =
        shop.deploy(FILE.replace("replicas: 2", "replicas: 3, resources: {limits: {memory: 64m}}"));

    assertThat(lines(plan.changes()))
        .containsExactly(
            "update shop_key Data",
            "update shop_web Env.TOKEN Secrets.shop_key Resources.Limits.Memory Replicas");
    assertThat(
            EngineJson.api()
                .toJson(List.of(plan, shop.status(), StackReport.history(shop.stack()))))
        .contains("64 M")
        .doesNotContain("second-", "first-");
    assertThat(world.stored("shop_db")).isEqualTo(db);
    assertThat(plan.unchanged()).isEqualTo(1);
  }

  @Test
  void a_check_covers_the_file_the_secrets_the_digests_and_the_stack() {
    List<Consumer<Shop>> changes =
        List.of(
            one -> one.files.put(".env", "TOKEN=x"),
            one -> one.files.put("key.txt", "x"),
            one -> one.registry.push("web:2", 'a'),
            one -> one.world.scale("shop_db", 2));
    for (Consumer<Shop> change : changes) {
      Shop one = new Shop();
      one.rollOut(FILE);
      String next = FILE.replace("web:1", "web:2");
      Optional<String> check = Optional.of(one.plan(next).check());
      change.accept(one);
      assertThatThrownBy(() -> one.deploy(one.request(next).withCheck(check)))
          .hasMessageEndingWith("nothing was done. Plan again");
    }
  }

  @Test
  void a_request_that_comes_again_with_its_check_does_nothing_twice() {
    DeployRequest request = shop.request(FILE).withCheck(Optional.of(shop.plan(FILE).check()));
    shop.deploy(request);
    world.scale("shop_db", 2);

    assertThat(shop.deploy(request).revision()).isEqualTo(1);
    assertThat(world.stored("shop_db").spec().replicas()).isEqualTo(2);
    assertThatThrownBy(() -> shop.deploy(request.withPrune(true)))
        .hasMessageContaining("not those of the plan, or a registry did not answer");
  }

  @Test
  void a_spared_service_is_a_warning_and_is_not_awaited() {
    shop.rollOut(FILE);
    DeployRequest less =
        shop.request("services: {db: {image: 'db:1'}}").withNoPrune(Optional.of(true));

    assertThatThrownBy(() -> shop.deploy(less.withStrict(true))).hasMessageContaining("--strict");
    assertThat(shop.deploy(less).answer(Optional.empty()).notes())
        .extracting(Note::text)
        .containsExactly("service shop_web is not in the file, and stays: --prune removes it");
    assertThat(shop.status().services())
        .extracting(StackStatus.Part::name)
        .containsExactly("shop_db");
    assertThat(lines(shop.deploy(less.withPrune(true)).plan().orElseThrow().changes()))
        .containsExactly("remove shop_web");
  }

  @Test
  void services_may_swap_their_ports_and_their_order() {
    world.change(draft -> PredefinedNetworks.make(world.now()).forEach(draft::put));
    String two =
        "services: {a: {image: a, ports: ['%s:80'], depends_on: [%s]}, b: {image: b, ports: ['%s:80'], depends_on: [%s]}}";
    shop.rollOut(two.formatted(81, "", 82, "a"));
    shop.rollOut(two.formatted(82, "b", 81, ""));

    assertThat(world.stored("shop_a").endpoint().portsOrEmpty())
        .extracting(PortConfig::publishedPortOrZero)
        .containsExactly(82L);
    assertThatThrownBy(
            () -> shop.submit(shop.command("other", shop.request(two.formatted(83, "", 81, "")))))
        .hasMessageContainingAll("already in use", "another number in ports");
  }

  @Test
  void a_subnet_that_is_taken_is_refused_with_the_key_to_change() {
    String file =
        "{services: {web: {image: web}}, networks: {default: {ipam: {config: [{subnet: 10.9.0.0/24}]}}}}";
    shop.deploy(file);

    assertThatThrownBy(() -> shop.submit(shop.command("other", shop.request(file))))
        .hasMessageContainingAll("network other_default", "overlaps", "ipam");
  }

  @Test
  void jobs_run_with_any_change_and_nothing_waits_for_the_rest_of_the_deploy() {
    String file = WITH_JOB.replace("[migrate]", "[migrate, db]") + "  db: {image: db}\n";
    shop.rollOut(file);
    assertThat(shop.plan(file).changes()).isEmpty();

    assertThat(lines(shop.deploy(file.replace("web:1", "web:2")).changes()))
        .containsExactly("run shop_migrate", "update shop_web Image");
    world.pass(2);
    assertThat(world.stored("shop_web").hold()).isPresent();
    world.end(world.running("shop_migrate"), TaskState.COMPLETE);
    assertThat(world.stored("shop_web").hold()).isEmpty();
  }

  @Test
  void a_harmless_change_of_a_network_is_a_warning_and_a_changed_mode_is_refused() {
    shop.rollOut(FILE);

    assertThat(shop.plan(FILE + "networks: {default: {labels: {a: b}}}").notes())
        .singleElement()
        .asString()
        .contains("shop_default keeps its settings");
    assertThatThrownBy(() -> shop.plan(FILE.replace("replicas: 2", "mode: global")))
        .hasMessageContaining("docker service rm shop_web");
  }

  @Test
  void what_belongs_to_another_stack_is_not_taken() {
    String shared = FILE.replace("{file:", "{name: shared, file:");
    shop.submit(shop.command("shop_a", shop.request(shared)));
    shop.deploy(shared);
    shop.files.put("key.txt", "other");

    assertThatThrownBy(() -> shop.deploy(shared))
        .hasMessageContaining("secret shared: it exists with other content");
    assertThatThrownBy(() -> shop.deploy("services: {a_db: {image: x}}"))
        .hasMessageContaining("is not of this stack");
  }

  @Test
  void a_deploy_that_is_too_large_names_its_largest_parts() {
    shop.files.putAll(Map.of("a", "a".repeat(990_000), "b", "b".repeat(980_000)));
    assertThatThrownBy(() ->
            shop.deploy(
                "services: {web: {image: x, configs: [a, b]}}\nconfigs: {a: {file: a}, b: {file: b}}"))
        .hasMessageMatching("the change takes .*: shop_a .*, shop_b .*");
  }

  @Test
  void a_moved_tag_is_deployed_and_a_silent_registry_restarts_nothing() {
    shop.registry.push("db:1", 'd');
    shop.registry.push("web:1", 'a');
    shop.rollOut(FILE);
    String moved = shop.registry.push("web:1", 'b');

    assertThat(
            shop.deploy(
                    shop.request(FILE)
                        .withResolveImage(Optional.of(DeployRequest.ResolveImage.CHANGED)))
                .changed())
        .isFalse();
    shop.rollOut(FILE);
    assertThat(shop.image("shop_web")).isEqualTo(moved);

    shop.registry.digests.remove("web:1");
    assertThat(shop.plan(FILE).changes()).isEmpty();
    assertThat(shop.plan(FILE).notes())
        .singleElement()
        .asString()
        .contains("digest of web:1: timeout.");
  }

  @Test
  void a_registry_secret_of_the_same_deploy_goes_only_to_its_registry() {
    shop.files.put("login", "anna:word");
    shop.deploy(
        FILE.replace("web:1", "registry.example.com/web:1")
            + "  login: {file: login, labels: {dev.waggle.registry: registry.example.com}}\n");

    assertThat(shop.registry.asked.get("registry.example.com/web:1")).isPresent();
    assertThat(shop.registry.asked.get("db:1")).isEmpty();
  }

  @Test
  void an_editor_gets_only_the_compose_file_and_keeps_the_rest_by_name() {
    shop.rollOut(FILE);
    StackRevision revision = shop.stack().newest().orElseThrow();
    RevisionText text = KeptInputs.text(shop.stack(), revision);
    shop.files.clear();

    assertThat(text.files()).isEqualTo(Map.of("compose.yaml", Shop.bytes(FILE)));
    assertThat(revision.source().orElseThrow().source().files()).doesNotContainKey("key.txt");
    assertThat(text.kept()).extracting(Input::name).containsExactly(".env", "key.txt", "TOKEN");
    assertThat(shop.deploy(shop.request(FILE)).changed()).isFalse();
  }

  @Test
  void an_export_plans_no_change() {
    shop.registry.push("web:1", 'a');
    shop.rollOut(FILE);
    world.scale("shop_web", 5);
    assertThat(shop.plan(StackFiles.export(shop.stack(), false)).changes()).isEmpty();
  }

  @Test
  void the_export_of_one_service_plans_no_change() {
    shop.noPrune = true;
    shop.rollOut(FILE);
    String yaml = StackFiles.export(world.state(), world.stored("shop_web"), false);
    assertThat(yaml).contains("  web:").doesNotContain("  db:", "#   ");
    assertThat(shop.plan(yaml).changes()).isEmpty();
  }

  @Test
  void the_forecast_counts_the_tasks_that_restart() {
    shop.rollOut(FILE);
    assertThat(
            world
                .forecast()
                .plan(shop.command("shop", shop.request(FILE.replace("web:1", "web:2"))))
                .summary())
        .contains("2 tasks are replaced, one at a time.");
  }

  @Test
  void a_migration_that_is_under_way_goes_on() {
    shop.deploy(WITH_JOB);
    world.pass(2);
    assertThat(lines(shop.deploy(WITH_JOB.replace("web:1", "web:2")).changes()))
        .containsExactly("update shop_web Image");
  }

  @Test
  void a_value_that_was_mistyped_into_its_key_is_not_shown() {
    shop.deploy("services: {web: {image: x}}");
    assertThat(
            lines(
                shop.plan("services: {web: {image: x, environment: ['KEY:c2VjcmV0==']}}")
                    .changes()))
        .containsExactly("update shop_web Env.KEY…");
  }

  @Test
  void a_new_env_file_wins_over_the_kept_value_of_a_secret() {
    String file = FILE.replace("file: key.txt", "environment: KEY");
    shop.files.put(".env", "TOKEN=t\nKEY=old");
    shop.deploy(file);
    shop.files.put(".env", "TOKEN=t\nKEY=new");
    shop.deploy(shop.request(file));
    assertThat(shop.key().spec().data()).contains(Shop.bytes("new"));
  }

  @Test
  void the_plan_warns_before_a_changed_job_is_stopped() {
    shop.deploy(WITH_JOB);
    world.pass(2);
    assertThat(shop.plan(WITH_JOB.replace(":1", ":2")).notes())
        .singleElement()
        .asString()
        .contains("job shop_migrate is running");
  }

  @Test
  void a_check_outlasts_the_end_of_a_job() {
    shop.deploy(WITH_JOB);
    world.pass(2);
    String next = WITH_JOB.replace("web:1", "web:2");
    String check = shop.plan(next).check();
    world.end(world.running("shop_migrate"), TaskState.COMPLETE);
    assertThat(shop.plan(next).check()).isEqualTo(check);
  }

  @Test
  void the_same_file_gives_effect_to_labels_that_an_older_leader_has_stored() {
    String file = asAnOlderLeaderStoresIt(1);

    assertThat(lines(shop.deploy(file).changes())).containsExactly("update shop_db Policies");

    assertThat(world.stored("shop_db").policies().pinned()).isTrue();
    assertThat(shop.plan(file).changes()).isEmpty();
  }

  @Test
  void stored_labels_that_cannot_take_effect_are_no_change() {
    String file = asAnOlderLeaderStoresIt(2); // the volume is on two nodes

    assertThat(shop.plan(file).changes()).isEmpty();
  }

  /** Returns the file of a pinned service whose label has no effect. */
  private String asAnOlderLeaderStoresIt(int replicas) {
    shop.isUnprotected = true;

    String file =
        """
        services:
          db:
            image: db:1
            volumes: ["data:/data"]
            deploy: {replicas: %d}
        volumes: {data: {}}
        """
            .formatted(replicas);
    shop.rollOut(file);
    Service db = world.stored("shop_db");
    Map<String, String> labels = new TreeMap<>(db.spec().labelsOrEmpty());
    labels.put("dev.waggle.volumes", "pinned");
    world.change(draft -> draft.put(db.withSpec(db.spec().withLabels(labels))));
    return file.replace("{replicas", "{labels: {dev.waggle.volumes: pinned}, replicas");
  }

  private String loopbackFile(boolean ingress) {
    world.submit(
        NetworkCommands.create(
            EngineJson.api()
                .fromJson("{\"Name\":\"net\",\"Ingress\":" + ingress + "}", NetworkSpec.class)));

    return "services: {db: {image: db, ports: ['127.0.0.1:5432:5432']}}";
  }

  @Test
  void a_loopback_port_that_another_stack_has_is_left_out_with_a_warning() {
    String file = loopbackFile(true);
    shop.submit(shop.command("blog", shop.request(file)));

    assertThat(shop.deploy(file).notes())
        .anyMatch(note -> note.text().contains("service blog_db has that number"));
    assertThat(world.stored("shop_db").spec().portsOrEmpty()).isEmpty();
    assertThat(shop.plan(file).changes()).isEmpty();
  }

  @Test
  void a_loopback_port_is_left_out_without_an_ingress_network() {
    assertThat(shop.deploy(loopbackFile(false)).notes())
        .anyMatch(note -> note.text().contains("--ingress"));
  }

  @Test
  void a_renamed_service_gets_its_loopback_port_when_the_old_one_is_pruned() {
    shop.noPrune = true;
    String file = loopbackFile(true);
    shop.deploy(file);
    String renamed = file.replace("{db:", "{sql:");

    assertThat(shop.deploy(renamed).notes())
        .anyMatch(note -> note.text().contains("service shop_db has that number"));
    shop.noPrune = false;
    shop.deploy(renamed);
    assertThat(world.stored("shop_sql").spec().hasLoopbackPort()).isTrue();
    assertThat(shop.plan(renamed).changes()).isEmpty();
  }

  @Test
  void a_refused_public_port_names_the_loopback_port_in_its_way() {
    String file = loopbackFile(true);
    shop.submit(shop.command("blog", shop.request(file)));

    assertThatThrownBy(() -> shop.deploy(file.replace("127.0.0.1:", "")))
        .hasMessageContainingAll("blog_db", "127.0.0.1", "another number");
  }

  @Test
  void scaling_keeps_the_tasks_and_says_how_to_renew_their_own_names() {

    shop.deploy("services: {db: {image: db}}");
    String remedy = "docker service update --force shop_db";

    assertThat(shop.plan("services: {db: {image: other, scale: 3}}").notes())
        .noneMatch(note -> note.text().contains(remedy));
    assertThat(shop.deploy("services: {db: {image: db, scale: 3}}").notes())
        .anyMatch(note -> note.text().contains(remedy) && !note.strict().isError());
  }
}

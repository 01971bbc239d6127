package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.stack.LogCodec;
import dev.waggle.manager.adapter.rest.stack.StackFiles;
import dev.waggle.manager.core.agents.nettable.WholeTables;
import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.FileRunRequest;
import dev.waggle.model.stack.RollbackRequest;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.stack.RunRequestBuilder;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackSource;
import dev.waggle.protocol.network.ServiceRow;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The stack {@code copy} beside {@code shop}: its names, its data, and its runs. */
class StackCopyTest {
  private static final String LEFT_OUT = "profiles: ['" + StackSource.LEFT_OUT + "']";
  private static final String SHARED = "labels: {dev.waggle.volumes.shared: 'true'}";
  private static final String NAMED = "networks: {default: {name: common}}";
  private static final String APP = "app: {image: app}";

  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;

  StackCopyTest() {}

  private static String file(String rest, String... services) {
    return "services:\n  " + String.join("\n  ", services) + "\n" + rest;
  }

  private static String db(String keys) {
    return "db: {image: db, networks: {default: {aliases: [sql]}}, " + keys + "}";
  }

  private static String web(String source, String keys) {
    return "web: {image: web, volumes: ['%s:/uploads'], %s}".formatted(source, keys);
  }

  private static String job(String source, String keys) {
    return "files: {image: restic, volumes: ['%s:/data'], deploy: {mode: replicated-job, %s}}"
        .formatted(source, keys);
  }

  private DeployRequest request(String yaml) {
    return shop.request(yaml).withDirectory(Optional.of("/srv/shop"));
  }

  private StackPlan deploy(String stack, String yaml) {
    StackPlan plan =
        shop.submit(shop.command(stack, request(yaml).withUseData(Optional.of(List.of("up")))))
            .plan()
            .orElseThrow();
    shop.disks.settle(world);
    return plan;
  }

  private void release(String stack, String yaml) {
    deploy(stack, yaml);
    world.pass(40);
  }

  private void down(String stack) {
    world
        .state()
        .servicesOfStack(stack)
        .forEach(one -> world.submit(ServiceCommands.remove(one.name())));
    world.pass(3);
  }

  /** Drops from the copy's revisions what 0.5 did not store. */
  private void forgetNames() {
    world.change(draft ->
        draft
            .state()
            .revisionsOf("copy")
            .forEach(old ->
                draft.put(
                    old.withSource(old.source().map(kept -> kept.withNames(Optional.empty()))))));
  }

  private static RunRequest run(String service) {
    return RunRequestBuilder.builder()
        .service(service)
        .command(List.of("restore"))
        .entrypoint(List.of())
        .env(List.of())
        .build();
  }

  private void runFromFile(String stack, String service, String yaml) {
    FileRunRequest run =
        new FileRunRequest(stack + "-run", run(stack + "_" + service), request(yaml));
    world.submit(
        StackFiles.load(new Stack(world.state(), stack), run.project())
            .run(run, shop.registry, shop.disks)
            .command());
    shop.disks.settle(world);
  }

  private List<ServiceRow> rowsOfCopy() {
    return world.state().nodes().stream()
        .flatMap(node -> WholeTables.of(world.state(), node.id()).services().stream())
        .filter(row -> row.stack().equals(Optional.of("copy")))
        .distinct()
        .toList();
  }

  private List<String> reserved() {
    return rowsOfCopy().stream()
        .filter(row -> row.name().isEmpty())
        .flatMap(row -> row.networks().stream())
        .flatMap(on -> on.aliases().stream())
        .toList();
  }

  private List<String> hostsOfRun() {
    return world
        .stored("copy-run")
        .spec()
        .taskTemplateOrEmpty()
        .containerOrEmpty()
        .hosts()
        .orElse(List.of());
  }

  @Test
  void a_run_has_the_names_of_its_stack_but_is_none_of_its_services() {
    String yaml = file(NAMED, APP, db(""));
    deploy("shop", yaml);
    deploy("copy", yaml);

    world.submit(OneOffCommands.create("once", run("copy_db"), Optional.empty()));
    runFromFile("copy", "db", yaml);

    assertThat(rowsOfCopy())
        .map(ServiceRow::name)
        .containsExactlyInAnyOrder("copy_app", "copy_db", "once", "copy-run");
    assertThat(rowsOfCopy())
        .filteredOn(row -> row.networks().getFirst().aliases().contains("db"))
        .map(ServiceRow::name)
        .containsExactly("copy_db");
    assertThat(world.state().servicesOfStack("copy")).hasSize(2);
    assertThat(deploy("copy", yaml).changes()).isEmpty();
    assertThat(hostsOfRun()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {LEFT_OUT, "profiles: [full]"})
  void the_names_of_a_service_that_is_not_deployed_are_reserved(String off) {
    deploy("shop", file(NAMED, APP, db("")));

    deploy(
        "copy",
        file(
            NAMED,
            APP,
            db(off + ", container_name: pg"),
            "cache: {image: c, networks: [default], " + off + "}",
            "mail: {image: m, " + off + "}"));
    assertThat(reserved()).containsExactlyInAnyOrder("db", "sql", "pg", "cache", "mail");

    deploy("copy", file(NAMED, APP, db("")));
    assertThat(reserved()).isEmpty();

    world.submit(ServiceCommands.remove("copy_db"));
    assertThat(reserved()).containsExactlyInAnyOrder("db", "sql");
  }

  @Test
  void a_stand_in_of_a_profile_hides_neither_a_domain_nor_a_service_on_another_network() {
    deploy("copy", file("", APP, db("profiles: [dev]")));
    assertThat(reserved()).isEmpty();

    deploy("copy", file(NAMED, APP, db("profiles: [dev]").replace("sql", "db.example.com")));
    assertThat(reserved()).containsExactly("db");
  }

  @Test
  void a_run_does_not_reach_the_original_by_a_name_that_only_its_file_has() {
    deploy("shop", file(NAMED, APP, db("")));
    deploy("copy", file(NAMED, APP));

    runFromFile("copy", "app", file(NAMED, APP, db("")));

    assertThat(hostsOfRun())
        .containsExactlyInAnyOrder("255.255.255.255 db tasks.db", "255.255.255.255 sql tasks.sql");
    assertThat(reserved()).as("the deployed tasks keep their names").isEmpty();
  }

  @Test
  void a_stack_of_an_older_version_keeps_the_service_of_another() {
    String yaml = file(NAMED, APP, db(LEFT_OUT));
    deploy("shop", file(NAMED, APP, db("")));
    deploy("copy", yaml);
    forgetNames();

    deploy("copy", yaml.replace("image: app", "image: app2"));
    runFromFile("copy", "app", yaml);

    assertThat(reserved()).isEmpty();
    assertThat(hostsOfRun()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ./uploads | {}                                                   | /srv/shop/uploads
          /mnt/up   | {}                                                   | /mnt/up
          up        | {name: pictures}                                     | pictures
          up        | {external: true}                                     | up
          up        | {name: pictures, driver: cloud}                      | pictures
          up        | {driver_opts: {type: none, o: bind, device: /mnt/up}} | /mnt/up
          up        | {driver_opts: {type: nfs, o: 'pass=x,addr=nas,rw', device: ':/up'}} | nas:/up
          """)
  void no_service_job_or_run_of_a_copy_writes_the_data_of_the_original(
      String source, String volume, String data) {
    String rest = "volumes: {up: " + volume + "}";
    String twoReplicas = "deploy: {replicas: 2, labels: {dev.waggle.volumes: per-node}}";
    String whole = file(rest, APP, web(source, twoReplicas), job(source, ""));
    String why = "it would write to " + data + ", which the stack shop uses in shop_web";
    deploy("shop", file(rest, APP, web(source, twoReplicas)));
    deploy("copy", file(rest, APP, web(source, LEFT_OUT)));

    assertThatThrownBy(() -> deploy("copy", file(rest, APP, web(source, twoReplicas))))
        .hasMessageContaining("compose.yaml:3: services.web: " + why);
    assertThatThrownBy(
            () -> deploy("copy", file(rest, APP, web(source, LEFT_OUT), job(source, ""))))
        .hasMessageContaining("compose.yaml:4: services.files: " + why);
    assertThatThrownBy(() -> runFromFile("copy", "files", whole))
        .hasMessageContainingAll(
            "compose.yaml:4: services.files: " + why, "at /data", "dev.waggle.volumes.shared=true");
    assertThat(world.state().serviceNamed("copy-run")).isEmpty();
    runFromFile("shop", "files", whole);
  }

  @Test
  void a_copy_may_read_and_may_write_its_own_data() {
    deploy("shop", file("", web("/mnt/up", ""), job("/mnt/up", "")));

    deploy(
        "copy",
        file(
            "volumes: {up: {}}",
            web("/mnt/up", "").replace("uploads", "uploads:ro"),
            job("up", "")));

    assertThat(world.state().servicesOfStack("copy")).hasSize(2);
  }

  @Test
  void another_project_may_write_and_so_may_a_copy_on_another_node() {
    String on = "deploy: {placement: {constraints: [node.hostname==%s]}}";
    deploy("shop", file("", web("./uploads", on.formatted("n1"))));

    deploy("copy", file("", web("./uploads", on.formatted("n2"))));
    String other = file("", "web: {image: web}", job("/srv/shop/uploads", ""));
    shop.submit(shop.command("other", request(other).withDirectory(Optional.of("/srv/other"))));

    assertThat(world.nodesOf("copy_web")).containsExactly("n2");
    assertThat(world.state().servicesOfStack("other")).hasSize(2);
  }

  @Test
  void the_label_lets_only_its_service_write() {
    deploy("shop", file("", job("/mnt/up", SHARED)));
    deploy("copy", file("", job("/mnt/up", SHARED)));
    String withTool = file("", job("/mnt/up", SHARED), job("/mnt/up", "").replace("files", "tool"));

    runFromFile("copy", "files", withTool);

    assertThatThrownBy(() -> deploy("copy", withTool))
        .hasMessageContaining("services.tool: it would write");
  }

  @Test
  void stacks_that_share_already_are_released_and_rolled_back() {
    String yaml = file("", APP, job("/mnt/up", ""));
    deploy("shop", yaml);
    deploy("copy", file("", APP, job("/mnt/up", SHARED)));
    deploy("copy", yaml);

    for (String stack : List.of("shop", "copy")) {
      assertThat(deploy(stack, yaml).changes()).isEmpty();
      assertThat(deploy(stack, yaml.replace("restic", "restic:2")).changes()).hasSize(1);
      runFromFile(stack, "files", yaml);
    }
    long sharing = new Stack(world.state(), "copy").newestNumber();
    deploy("copy", file("", APP, job("/mnt/own", "")));
    shop.submit(
        StackCommand.rollback(
            "copy",
            EngineJson.api()
                .fromJson(
                    "{\"Revision\":" + sharing + ",\"UseData\":[\"/mnt/own\"]}",
                    RollbackRequest.class),
            (_, wanted) -> wanted,
            new LogCodec()));
    assertThat(world.stored("copy_files").spec().toString()).contains("/mnt/up");
  }

  @Test
  void a_reader_is_no_original() {
    String yaml = file("", web("/mnt/up", ""));
    shop.disks.fill("/mnt/up", "n1");
    release("copy", yaml.replace("uploads", "uploads:ro"));

    assertThat(deploy("shop", yaml).changes()).isNotEmpty();
  }

  @Test
  void the_original_returns_after_down_beside_a_copy_that_may_write() {
    String yaml = file("volumes: {up: {driver_opts: {type: nfs, device: ':/up'}}}", web("up", ""));
    release("shop", yaml);
    release("copy", yaml.replace("'], ", "'], deploy: {" + SHARED + "}"));
    down("shop");

    assertThat(deploy("shop", yaml).changes()).isNotEmpty();
  }

  @Test
  void a_stack_whose_job_shared_data_returns_after_down() {
    String yaml = file("", APP, job("/mnt/up", ""));
    shop.disks.fill("/mnt/up", "n1");
    release("shop", yaml);
    release("copy", file("", APP, job("/mnt/up", SHARED)));
    down("shop");

    assertThat(deploy("shop", yaml).changes()).isNotEmpty();
  }

  @Test
  void a_copy_that_was_removed_gets_no_right_by_that() {
    release("shop", file("", APP, job("/mnt/up", "")));
    release("copy", file("", APP, job("/mnt/up", SHARED)));
    down("copy");

    assertThatThrownBy(() -> deploy("copy", file("", APP, job("/mnt/up", ""))))
        .hasMessageContaining("it would write to /mnt/up");
  }

  @Test
  void the_path_of_a_removed_stack_counts_only_on_the_nodes_that_have_it() {
    String on = "deploy: {placement: {constraints: [node.hostname==%s]}}";
    shop.disks.fill("/mnt/up", "n1");
    release("shop", file("", web("/mnt/up", on.formatted("n1"))));
    down("shop");

    assertThatThrownBy(() -> deploy("copy", file("", web("/mnt/up", on.formatted("n1")))))
        .hasMessageContaining("which the stack shop used");
    assertThat(deploy("copy", file("", web("/mnt/up", on.formatted("n2")))).changes()).isNotEmpty();
  }

  @Test
  void stacks_that_share_by_the_label_of_an_older_version_keep_their_tools() {
    String web = web("/mnt/up", "deploy: {labels: {dev.waggle.volumes: pinned-overlap}}");
    shop.disks.fill("/mnt/up", "n1");
    deploy("shop", file("", web));
    deploy("copy", file("", web));

    runFromFile("shop", "files", file("", web, job("/mnt/up", "")));

    assertThat(world.state().serviceNamed("shop-run")).isPresent();
  }

  @Test
  void a_copy_does_not_take_over_the_data_of_an_original_that_is_down() {
    String yaml = file("volumes: {up: {name: pictures}}", web("up", ""));
    shop.disks.fill("pictures", "n1");
    release("shop", yaml);
    down("shop");

    assertThatThrownBy(() -> deploy("copy", yaml))
        .hasMessageContaining("it would write to pictures, which the stack shop used in shop_web");

    for (String node : List.of("n1", "n2", "n3")) {
      shop.disks.of(node).remove("pictures");
      world.change(draft -> draft.put(NodePins.without(world.node(node), "pictures")));
    }
    assertThat(deploy("copy", yaml).changes()).as("once the data is gone").isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_restore_of_a_copy_spares_the_original_when_only_its_web_has_a_new_volume(boolean isDown) {
    String rest = "volumes: {own: {}}";
    shop.disks.fill("/mnt/up", "n1");
    release("shop", file(rest, web("/mnt/up", "")));
    release("copy", file(rest, web("own", "")));
    if (isDown) {
      down("shop");
    }

    assertThatThrownBy(
            () -> runFromFile("copy", "files", file(rest, web("own", ""), job("/mnt/up", ""))))
        .hasMessageContaining("it would write to /mnt/up");
  }

  @Test
  void the_plan_tells_of_a_name_that_is_taken_from_another_stack_until_the_file_frees_it() {
    deploy("shop", file(NAMED, db("")));

    assertThat(deploy("copy", file(NAMED, APP, db("profiles: [dev]"))).notes().toString())
        .contains("the name db belongs", "use its full name, shop_db");

    assertThat(deploy("copy", file(NAMED, APP)).notes().toString()).doesNotContain("shop_db");
    assertThat(reserved()).isEmpty();
    assertThat(deploy("third", file(NAMED, APP, db(""))).notes().toString())
        .doesNotContain("shop_db");
  }

  @Test
  void a_stack_of_an_older_version_keeps_the_service_of_another_after_down_but_not_with_only() {
    String yaml = file(NAMED, APP, db("profiles: [dev]"));
    deploy("shop", file(NAMED, db("")));
    deploy("copy", yaml);
    forgetNames();
    down("copy");

    deploy("copy", yaml);
    assertThat(reserved()).isEmpty();

    down("copy");
    shop.files.put(StackSource.ONLY_FILE, "services: {}");
    shop.submit(
        shop.command(
            "copy", request(yaml).withCompose(List.of("compose.yaml", StackSource.ONLY_FILE))));
    assertThat(reserved()).contains("db");
  }

  @Test
  void a_migration_runs_the_image_that_its_application_keeps() {
    String web = "web: {image: 'r.test/app:stable', pull_policy: missing}";
    String running = shop.registry.push("r.test/app:stable", 'a');
    deploy("shop", file("", web));
    shop.registry.push("r.test/app:stable", 'b');

    runFromFile("shop", "migrate", file("", web, web.replace("web:", "migrate:")));

    assertThat(shop.image("shop-run")).isEqualTo(running);
  }
}

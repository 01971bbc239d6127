package dev.waggle.manager.core.commands.data.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.agents.nettable.WholeTables;
import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.commands.stack.Checkout;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.manager.core.commands.stack.StackSwitch;
import dev.waggle.manager.core.commands.stackkey.KeyRule;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.StackKey;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.stack.CopyPlan;
import dev.waggle.model.stack.CopyRequest;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.stack.StackContent;
import dev.waggle.protocol.network.ServiceRow;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The backups of {@code shop} go into {@code shop-staging}. */
class BackupCopyTest {

  private static final String STAGING = "shop-staging";
  private static final String RUN = "copy-run";
  private static final CopyRequest ALL = new CopyRequest("shop", List.of(), List.of());

  private static final String APP =
      """
      volumes: {rows: {}, media: {}}
      secrets: {password: {file: key.txt}, backup: {file: backup.env}}
      services:
        db:
          image: postgres:18
          environment: {POSTGRES_DB: shop, POSTGRES_PASSWORD_FILE: /run/secrets/password}
          secrets: [password]
          volumes: ["rows:/var/lib/postgresql"]
        cache: {image: "redis:8"}
        web: {image: "web:1", volumes: ["media:/media"]}
        worker: {image: "web:1"}
        mail: {image: "web:1", deploy: {mode: replicated-job, labels: {dev.waggle.cron: "@daily"}}}
      """;

  private static final String JOBS =
      """
        backup:
          extends: {file: "waggle:backup", service: postgres}
          build: !reset null
          image: backup:1
          environment: {POSTGRES_DB: shop, PGUSER: saver, POSTGRES_PASSWORD: of-production}
        files:
          extends: {file: "waggle:backup", service: files}
          build: !reset null
          image: backup:1
          volumes: ["media:/data"]
      """;

  private static final String COPY =
      APP.replace("POSTGRES_DB: shop", "POSTGRES_DB: stage, POSTGRES_USER: tester, BASH_ENV: x");

  private final Checkout checkout = new Checkout();
  private final Shop shop = checkout.shop;
  private final PolicyWorld world = shop.world;

  private void deploy(String production, String staging) {
    shop.files.put("backup.env", "RESTIC_PASSWORD=key");
    shop.deploy(production);
    shop.disks.settle(world);
    shop.files.put("key.txt", "of-staging");
    shop.submit(shop.command(STAGING, shop.request(staging)));
    shop.disks.settle(world);
    world.change(
        draft -> draft.put(new Stack(draft.state(), STAGING).values().withEnvironment("staging")));
  }

  private CopyPlan plan(CopyRequest request) {
    return new BackupCopy(world.state(), STAGING, request).plan();
  }

  private void stop(CopyRequest request) {
    world.submit(BackupCopy.stop(STAGING, request));
    world.pass(20);
  }

  private Command<?> creation(String job) {
    return BackupCopy.run(STAGING, new CopyRequest.Run(RUN, ALL, job, "0123abcd"));
  }

  private ContainerSpec run(String job) {
    stop(ALL);
    world.submit(creation(job));
    world.submit(creation(job));
    shop.disks.settle(world);
    return world.stored(RUN).spec().taskTemplateOrEmpty().containerOrEmpty();
  }

  private void assertRefused(String words) {
    assertThatThrownBy(() -> plan(ALL)).hasMessageContaining(words);
    assertThatThrownBy(() -> decide(BackupCopy.stop(STAGING, ALL))).hasMessageContaining(words);
  }

  private void decide(Command<?> command) {
    command.decide(new Draft(world.state()), world.now()).orThrow();
  }

  @Test
  void a_database_run_has_the_keys_of_production_and_the_login_and_networks_of_staging() {
    deploy(APP + JOBS, COPY);
    StackContent before = new Stack(world.state(), STAGING).content();

    ContainerSpec run = run("shop_backup");

    assertThat(run.args()).contains(List.of("copy", "0123abcd"));
    assertThat(run.env().orElseThrow())
        .contains("PGHOST=shop-staging_db", "POSTGRES_DB=stage", "POSTGRES_USER=tester")
        .noneMatch(entry -> entry.matches("(PGUSER|POSTGRES_PASSWORD|BASH_ENV)=.*"));
    assertThat(
            run.variable("POSTGRES_PASSWORD_FILE")
                .flatMap(run::secretAt)
                .orElseThrow()
                .secretName())
        .contains("shop-staging_password");
    assertThat(run.secretAt("/run/secrets/backup").orElseThrow().secretName())
        .contains("shop_backup");
    assertThat(shop.stack().withNames(world.stored(RUN).spec()).taskNetworks())
        .map(on -> on.target().orElseThrow())
        .containsExactly("shop-staging_default");
    assertThat(world.tasks(RUN)).singleElement().matches(task -> task.nodeId().isPresent());
    assertThat(new Stack(world.state(), STAGING).content()).isEqualTo(before);
    assertThat(
            WholeTables.of(world.state(), world.tasks(RUN).getFirst().nodeId().orElseThrow())
                .services())
        .filteredOn(row -> row.name().equals(RUN))
        .map(ServiceRow::stack)
        .containsExactly(Optional.of(STAGING));
    assertRefused(RUN + " has not ended");
  }

  @Test
  void the_jobs_of_the_compose_key_can_copy() {
    deploy(APP, COPY);
    checkout.files.putAll(shop.files);
    checkout.files.put(
        "compose.yaml",
        APP.replace("media: {}", "media: {x-waggle-backup: 1h}")
            .replace("postgres:18", "postgres:18\n    x-waggle-backup: 1h"));
    checkout.files.put("key.txt", "first-key");
    shop.deploy(checkout.request("shop"));

    assertThat(plan(ALL).parts())
        .map(CopyPlan.Part::target)
        .containsExactly("shop-staging_db", "shop-staging_media");
    assertThat(run("shop_backup-db").env().orElseThrow())
        .contains("PGHOST=shop-staging_db", "POSTGRES_DB=stage");
  }

  @Test
  void a_files_run_follows_the_volume_of_staging() {
    String placed = "\"web:1\", deploy: {placement: {constraints: [node.hostname==%s]}}, volumes";
    deploy(
        APP.replace("\"web:1\", volumes", placed.formatted("n2"))
            + JOBS
            + "    deploy: {placement: {constraints: [node.hostname==n2]}}",
        COPY.replace("media", "own")
            .replace(":/own", ":/media")
            .replace("\"web:1\", volumes", placed.formatted("n3")));

    assertThat(run("shop_files").mountsOrEmpty())
        .map(mount -> mount.source().orElseThrow() + ":" + mount.target().orElseThrow())
        .containsExactly("shop-staging_own:/data");
    assertThat(world.tasks(RUN).getFirst().nodeId()).contains(world.node("n3").id());
  }

  @Test
  void the_key_of_staging_neither_sees_the_run_nor_starts_anything_beside_it() {
    deploy(APP + JOBS, COPY);
    StackKey key = new StackKey(STAGING, "client ci");
    Command<?> start =
        KeyRule.guard(
            key, StackSwitch.START.command(STAGING, new ServiceNames(List.of("shop-staging_web"))));
    run("shop_files");

    assertThat(key.owns(world.state(), world.stored(RUN).spec().labelsOrEmpty())).isFalse();
    assertThatThrownBy(() -> decide(start)).hasMessageContaining("is restoring data");

    world.submit(ServiceCommands.remove(RUN));
    world.submit(start);
    assertThatThrownBy(() -> decide(creation("shop_backup")))
        .hasMessageContaining("shop-staging_web was started");
  }

  @Test
  void a_login_file_must_be_a_secret_of_the_target() {
    deploy(APP + JOBS, COPY.replace("/run/secrets/password", "/run/secrets/backup"));
    assertRefused("must name one of its secrets");
  }

  @Test
  void a_login_file_must_not_be_a_template() {
    deploy(APP + JOBS, COPY.replace("key.txt", "key.txt, template_driver: golang"));
    assertRefused("without a template");
  }

  @Test
  void a_second_attempt_starts_what_the_first_has_stopped_and_nothing_else() {
    deploy(APP + JOBS, COPY);
    world.submit(
        StackSwitch.STOP.command(STAGING, new ServiceNames(List.of("shop-staging_worker"))));
    stop(ALL);
    stop(ALL);

    assertThat(world.running("shop-staging_web")).isEmpty();
    assertThat(List.of("shop-staging_db", "shop-staging_cache", "shop_web"))
        .allMatch(name -> !world.running(name).isEmpty());
    assertThat(plan(ALL).started()).containsExactly("shop-staging_mail", "shop-staging_web");
    CopyPlan half = plan(ALL.withNames(List.of("db")));
    assertThat(half.parts())
        .containsExactly(
            new CopyPlan.Part("shop-staging_db", "shop_backup", List.of("shop_backup")));
    assertThat(half.started()).isEmpty();
    assertThatThrownBy(() -> shop.submit(shop.command(STAGING, shop.request(COPY))))
        .hasMessageContaining("Once the data is restored");
  }

  @Test
  void a_job_for_a_further_database_keeps_its_name() {
    deploy(APP + JOBS.replace("POSTGRES_DB: shop", "POSTGRES_DB: blog"), COPY);
    assertThat(run("shop_backup").variable("POSTGRES_DB")).contains("blog");
  }

  @Test
  void the_replicated_database_is_loaded_through_its_proxy_with_the_login_of_its_members() {
    String cluster =
        APP.replace(
                "  db:\n",
                "  db: {image: 'haproxy:3'}\n  pg:\n    deploy: {replicas: 3, labels: {dev.waggle.max-unavailable: '1'}}\n")
            .replace("rows: {}", "rows: {name: '{{.Service.Name}}-{{.Task.Slot}}'}");
    deploy(cluster + JOBS, cluster.replace("POSTGRES_DB: shop", "POSTGRES_DB: stage"));

    assertThat(plan(ALL).stopped()).doesNotContain("shop-staging_db", "shop-staging_pg");
    assertThat(run("shop_backup").env().orElseThrow())
        .contains("PGHOST=shop-staging_db", "POSTGRES_DB=stage");
  }

  @Test
  void what_may_be_production_needs_the_names_of_its_data() {
    deploy(APP + JOBS, COPY + JOBS);
    assertRefused("has backups of its own");
    assertRefused("--use-data 'shop-staging_db,shop-staging_media'");
    assertThat(plan(ALL.withUseData(List.of("shop-staging_db", "shop-staging_media"))).started())
        .contains("shop-staging_backup");

    shop.deploy(APP);
    assertThatThrownBy(() -> new BackupCopy(world.state(), "shop", ALL.withFrom(STAGING)))
        .hasMessageContaining("shop may be production: it was deployed without --env");
    assertThatThrownBy(() -> new BackupCopy(world.state(), "shop", ALL))
        .hasMessageContaining("into itself");
    assertRefused("shop has no backup job");
  }

  @Test
  void shared_data_is_refused() {
    String named = "media: {name: uploads}";
    deploy(
        APP.replace("media: {}", named) + JOBS,
        COPY.replace("media: {}", named).replace(":/media", ":/media:ro"));
    assertRefused("shares uploads with shop_");
  }

  @Test
  void a_proxy_is_no_database_and_the_rest_can_be_named() {
    deploy(
        APP + JOBS,
        COPY.replace("postgres:18", "pgbouncer:1").replace("/var/lib/postgresql", "/etc/pool"));
    assertRefused("or name what to copy: media");
    assertThat(plan(ALL.withNames(List.of("media"))).parts()).hasSize(1);
    assertThatThrownBy(() -> plan(ALL.withNames(List.of("db"))))
        .hasMessageContaining("choose from media");
  }

  @Test
  void a_job_of_0_6_is_refused() {
    deploy(
        APP
            + "  backup: {image: 'backup:1', environment: {BACKUP_KIND: postgres}, deploy: {mode: replicated-job}}",
        COPY);
    assertRefused("replace it by x-waggle-backup");
  }

  @Test
  void nothing_of_the_target_may_run_on_the_data_that_the_restore_does_not_stop() {
    deploy(APP + JOBS, COPY.replace("postgresql\"]", "postgresql\", \"media:/media\"]"));
    assertRefused("copy them one at a time");
    CopyRequest files = ALL.withNames(List.of("media"));
    assertThat(plan(files).started()).contains("shop-staging_db");

    world.submit(
        OneOffCommands.create("shell", RunRequest.of("shop-staging_web", "sh"), Optional.empty()));
    assertThatThrownBy(() -> plan(files)).hasMessageContaining("shell has not ended");
  }

  @Test
  void a_stopped_database_is_refused() {
    deploy(APP + JOBS, COPY);
    world.submit(StackSwitch.STOP.command(STAGING, new ServiceNames(List.of())));
    assertRefused("waggle stack start --stack shop-staging db");
  }
}

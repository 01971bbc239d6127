package dev.waggle.compose.convert;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.Sources;
import dev.waggle.model.policy.BackupJob;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupKeysTest {
  private static final String DB = "services: {db: {image: 'postgres:17', x-waggle-backup: 1h}}\n";

  private static StackSource source(String yaml) {
    return Stacks.source(
        yaml,
        "backup.env",
        "A=b",
        "db.env",
        "POSTGRES_DB=shop\nMAIL_KEY=x",
        "word",
        "w",
        ".env",
        "DB_PASSWORD=w");
  }

  private static LoadedStack load(StackSource source, String environment) {
    Sources files = Sources.of(source);
    Sources client =
        new Sources() {
          @Override
          public Entry read(String path, int maxBytes) {
            return files.read(path, maxBytes);
          }

          @Override
          public Optional<String> variable(String name) {
            return files.variable(name);
          }

          @Override
          public String environment() {
            return environment;
          }
        };
    return ComposeLoader.load(Optional.of("demo"), Dialect.COMPOSE, source, client);
  }

  private static LoadedStack load(String yaml) {
    LoadedStack loaded = load(source(yaml), "");
    assertThat(loaded.notes()).noneMatch(Note::isError);
    return loaded;
  }

  private static ServiceSpec job(LoadedStack loaded, String name) {
    return loaded.service("demo_backup-" + name).orElseThrow();
  }

  private static ContainerSpec container(ServiceSpec spec) {
    return spec.taskTemplateOrEmpty().containerOrEmpty();
  }

  private static List<String> networks(ServiceSpec spec) {
    return spec.taskNetworks().stream().map(one -> one.target().orElseThrow()).toList();
  }

  private static String cron(LoadedStack loaded, String name) {
    return job(loaded, name).labelsOrEmpty().getOrDefault(Label.CRON.key(), "");
  }

  private static List<String> names(LoadedStack loaded) {
    return loaded.specs().services().stream().map(ServiceSpec::nameOrEmpty).toList();
  }

  @Test
  void the_job_gets_the_login_the_image_and_the_networks_and_nothing_else() {
    LoadedStack loaded =
        load(
            """
            services:
              store:
                image: postgis/postgis:17-3.5
                x-waggle-backup: {every: 6h, keep: --keep-last 3, formerly: [backup], job: {environment: [BACKUP_SKIP=a]}}
                env_file: db.env
                environment: [POSTGRES_PASSWORD_FILE=/run/secrets/word]
                secrets: [tls, {source: password, target: word}]
                networks: {back: {aliases: [sql]}}
            networks: {back: {internal: true}}
            secrets: {tls: {file: word}, password: {file: word}}
            """);

    ServiceSpec job = job(loaded, "store");
    assertThat(container(job).env().orElseThrow())
        .contains("BACKUP_KIND=postgres", "PGHOST=store", "POSTGRES_DB=shop", "BACKUP_SKIP=a")
        .contains("BACKUP_KEEP=--keep-last 3", "BACKUP_FORMERLY=demo_backup")
        .doesNotContain("MAIL_KEY=x");
    assertThat(container(job).secretsOrEmpty())
        .extracting(secret -> secret.secretName().orElseThrow())
        .containsExactlyInAnyOrder("demo_backup", "demo_password");
    assertThat(networks(job)).containsExactly("demo_back", "demo_backup");
    assertThat(job.taskNetworks().getFirst().aliases()).contains(List.of("backup-store"));
    assertThat(loaded.builds().get("demo_backup-store").mentions("postgis/postgis:17-3.5"))
        .isTrue();
    assertThat(cron(loaded, "store")).matches("[0-4] \\*/6 \\* \\* \\*");
  }

  @ParameterizedTest
  @CsvSource({"db", "pg"})
  void the_replicated_database_is_called_through_its_proxy(String service) {
    ServiceSpec job =
        job(
            load("include: [waggle:postgres]\nservices: {" + service + ": {x-waggle-backup: 1d}}"),
            service);
    assertThat(container(job).env().orElseThrow())
        .contains("PGHOST=db", "POSTGRES_PASSWORD_FILE=/run/secrets/db_password");
    assertThat(networks(job)).containsExactly("demo_default");
  }

  @Test
  void a_named_kind_and_a_bind_mount_get_their_jobs() {
    LoadedStack loaded =
        load(
            """
            services:
              db: {image: own, environment: {MYSQL_DATABASE: a}, x-waggle-backup: {every: 1h, kind: mariadb}}
              web: &web
                image: web
                volumes: [{type: bind, source: ./files/uploads, target: /up, x-waggle-backup: 15m}]
              worker: *web
            """);
    assertThat(BackupJob.of(job(loaded, "db")).orElseThrow().kind())
        .isEqualTo(BackupJob.Kind.MYSQL);
    assertThat(BackupJob.of(job(loaded, "uploads")).orElseThrow().files().orElseThrow().source())
        .contains("/project/files/uploads");
    assertThat(container(job(loaded, "uploads")).variable("BACKUP_KEEP").orElseThrow())
        .contains("--keep-hourly");
  }

  @Test
  void minutes_do_not_collide_and_the_database_comes_first() {
    LoadedStack few = load(DB + "volumes: {v5: {x-waggle-backup: 15m}}");
    assertThat(cron(few, "db")).matches("[0-4] \\* \\* \\* \\*");
    assertThat(cron(few, "v5")).matches("([5-9]|1[0-4])-59/15 \\* \\* \\* \\*");
    assertThat(
            cron(
                load(DB + "volumes: {v4: {x-waggle-backup: 1h}, v5: {x-waggle-backup: 15m}}"),
                "v5"))
        .isEqualTo(cron(few, "v5"));

    List<String> volumes = IntStream.range(0, 30).mapToObj(number -> "v" + number).toList();
    LoadedStack many =
        load(
            DB
                + "volumes: {"
                + String.join(": {x-waggle-backup: 1h}, ", volumes)
                + ": {x-waggle-backup: 1h}}");
    assertThat(volumes.stream().map(name -> cron(many, name)))
        .doesNotHaveDuplicates()
        .doesNotContain(cron(many, "db"));
  }

  @Test
  void a_job_follows_the_profiles_of_its_data() {
    String yaml =
        """
        services:
          web: {image: web}
          db: {image: postgres, profiles: [own], env_file: absent.env, x-waggle-backup: 1h, volumes: ["logs:/logs"]}
        volumes: {logs: {x-waggle-backup: 1h}}
        """;
    assertThat(names(load(yaml))).containsExactly("demo_web");
    assertThat(load(yaml).specs().secrets()).isEmpty();
    assertThat(names(load(source(yaml).withProfiles(List.of("own")), "")))
        .contains("demo_backup-db", "demo_backup-logs");
  }

  @ParameterizedTest
  @CsvSource({"db, demo_backup-db", "backup-db, demo_db"})
  void only_chooses_the_job_by_its_own_name(String leftOut, String deployed) {
    LoadedStack loaded =
        load(DB + "---\nservices: {" + leftOut + ": {profiles: !override ['--only']}}");
    assertThat(names(loaded)).containsExactly(deployed);
  }

  @Test
  void missing_keys_are_refused_but_an_environment_needs_none() {
    assertThat(load(Stacks.source(DB), "").notes())
        .anyMatch(note ->
            note.isError()
                && note.format().matches("compose.yaml:1.*backup.env.*RESTIC_PASSWORD=.*"));
    LoadedStack staging = load(Stacks.source(DB), "staging");
    assertThat(staging.isRefused()).isFalse();
    assertThat(names(staging)).containsExactly("demo_db");
    assertThat(names(load(Stacks.source(DB.replace("1h", "off")), ""))).containsExactly("demo_db");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {db: {image: postgres, x-waggle-backup: 7h}} | the nearest is 6h
          {db: {image: postgres, x-waggle-backup: 30s}} | the nearest is 5m
          {db: {image: postgres, x-waggle-backup: ""}} | must be an interval
          {db: {image: postgres, x-waggle-backup: [1h]}} | must be an interval
          {db: {image: postgres, x-waggle-backup: {evry: 1h}}} | unknown key
          {db: {image: postgres, x-waggle-backup: {every: 1h, formerly: a b}}} | name of a service
          {db: {image: postgres, network_mode: host, x-waggle-backup: 1h}} | remove network_mode
          {db: {image: mongo, x-waggle-backup: 1h}} | kind: postgres
          {db: {image: mysql, x-waggle-backup: 1h}} | MYSQL_DATABASE: NAME
          {db: {image: postgres, deploy: {x-waggle-backup: 1h}}} | would save nothing
          {db: {image: own, volumes: ["up:/var/lib/mysql"]}} | move the key to the service db
          {db: {image: web}, backup-up: {image: web}} | another service or key
          {up: {image: postgres, x-waggle-backup: 1h}} | another service or key
          """)
  void a_key_that_cannot_work_is_refused(String services, String advice) {
    LoadedStack loaded =
        load(source("volumes: {up: {x-waggle-backup: 1h}}\nservices: " + services), "");
    assertThat(loaded.notes()).anyMatch(note -> note.isError() && note.text().contains(advice));
  }
}

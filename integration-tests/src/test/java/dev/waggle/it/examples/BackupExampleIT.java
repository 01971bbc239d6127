package dev.waggle.it.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.data.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Follows {@code docs/guides/backup.md} with real PostgreSQL and restic. The worker has the data.
 */
@Timeout(1800)
class BackupExampleIT {
  private static final int WORKER = 2;
  private static final String SHOP = "cd /srv/shop; ";
  private static final String DEPLOY = SHOP + "waggle stack deploy --resolve-image never";
  private static final String BACKUP = SHOP + "waggle stack run --rm backup-db ";
  private static final String FILES = SHOP + "waggle stack run --rm backup-uploads ";
  private static final String APP = SHOP + "waggle stack exec -T app ";
  private static final String PSQL = SHOP + "waggle stack exec -T db psql -U postgres -qAt ";
  private static final String ORDERS = "select count(*) from orders";

  @AutoClose private static ExampleSwarm example;
  private final Terminal manager = example.node(1);
  private final Path project = example.hosts().srv(1).resolve("shop");
  private final String server = example.bucket();
  private final String repository = "rest:http://" + server + "/shop";

  @BeforeAll
  static void form() throws IOException {
    example = ExampleSwarm.of("bkup", "10.55.62", 1, 1);
    example.load(List.of(1, WORKER), "postgres:18.7-alpine");
    example.load(List.of(1), "restic/restic:0.19.1", "rest-server:local");
  }

  @Test
  void rows_and_files_outlast_their_machine() throws IOException {
    deploy();
    sql("create role clerk; alter database postgres set work_mem = '7MB'");
    sql("create function current_database() returns name return 'shadowed'::name");
    sql("alter database postgres set search_path = public, pg_catalog");
    sql("create table orders (id serial primary key); grant all on orders to clerk");
    sql("insert into orders select from generate_series(1, 999)");
    manager.run(APP + "sh -c 'echo cat >/uploads/photo; chown -R 33 /uploads'");
    manager.run(SHOP + BackupManual.backUpAndList());
    verifyAndGetATableBack();
    manager.run("docker service update --quiet --force shop_backup-db");
    String snapshots = snapshots();
    assertThat(snapshots).containsOnlyOnce("/postgres.dump");

    cutADump();
    removeTheWorkerByForce();
    refuseTheNewData();
    assertThat(snapshots()).isEqualTo(snapshots);

    holdTheTable();
    assertThat(manager.run(BACKUP + "restore --replace")).contains("Created the role clerk");
    assertThat(manager.run(FILES + "restore --replace 2>&1 || true"))
        .contains("stack stop --stack shop app");
    manager.run(SHOP + "waggle stack stop app");
    assertThat(manager.run(1, FILES + "restore")).contains("Add --replace");
    manager.run(FILES + "restore --replace; waggle stack start app");
    assertRestored();
    assertThat(snapshots()).isEqualTo(snapshots);

    manager.run("docker service update --quiet --force shop_backup-db");
    manager.run(FILES + "now");
    assertThat(snapshots()).as("two of each machine").hasLineCount(4);

    String before = repositoryAndRows();
    rehearse();
    copyIntoStaging();
    assertThat(repositoryAndRows()).isEqualTo(before);
    moveToTheReturnedWorker();
    restoreAsDocumented();
    refuseWrongSettings();
  }

  private void deploy() throws IOException {
    example.startBucket("-v /srv/restic:/data");
    manager.checkOut("backed-up.yaml", "/srv/shop");
    manager.run(SHOP + "echo word >db_password");
    Files.writeString(project.resolve("compose.override.yaml"), BackupManual.jobs(""));
    writeSecret(repository, "a $ecret");
    String availability = "docker node update " + example.hosts().name(1) + " --availability ";
    manager.run(availability + "drain; " + DEPLOY + "; " + availability + "active");
  }

  /** Ends with the orders 1 to 1000. */
  private void verifyAndGetATableBack() throws IOException {
    String before = repositoryAndRows();
    assertThat(manager.run(SHOP + String.join("\n", BackupManual.commands("## Verify a backup"))))
        .contains("postgres: tables: 1, rows: 999");
    String id = manager.run(BACKUP + "list | grep postgres.dump | cut -c -8");
    sql("delete from orders where id > 500; insert into orders default values");

    for (String line : BackupManual.commands("### Get one table back")) {
      manager.run(SHOP + line.replaceFirst("[0-9a-f]{8}$", id).replace("exec db", "exec -T db"));
    }

    assertThat(sql(ORDERS + "; select nextval('orders_id_seq')").lines())
        .containsExactly("1000", "1001");
    assertThat(repositoryAndRows().lines().findFirst()).isEqualTo(before.lines().findFirst());
  }

  private String repositoryAndRows() {
    return manager.run("find /srv/restic -type f -exec cksum {} + | sort | cksum")
        + "\n"
        + sql("select md5(string_agg(id::text, ',' order by id)) from orders");
  }

  private void cutADump() {
    holdTheTable();
    manager.run(SHOP + "(" + BACKUP + "now || echo status $?) >dump.log 2>&1 &");
    String end = "select pg_terminate_backend(pid)::text from pg_stat_activity where ";
    manager.await(PSQL + "-c \"" + end + "application_name = 'pg_dump'\"", "true");
    manager.await(SHOP + "cat dump.log", "pg_dump: error", "status 1");
  }

  private void holdTheTable() {
    manager.run(PSQL + "-c 'begin; lock orders; select pg_sleep(1000)' >/dev/null 2>&1 &");
    manager.await(PSQL + "-c 'select wait_event from pg_stat_activity'", "PgSleep");
  }

  /** These were the manual's steps in 0.6. */
  private void rehearse() throws IOException {
    String id = manager.run(BACKUP + "list | grep postgres.dump | tail -1 | cut -c -8");
    manager.run(DEPLOY + " --only db --share-secrets rehearsal");
    manager.run(BACKUP.replace("--rm", "--stack rehearsal --rm") + "restore " + id);
    assertThat(manager.run(PSQL.replace("-T", "--stack rehearsal -T") + "-c '" + ORDERS + "'"))
        .isEqualTo("1000");
    assertThat(manager.run("docker stack services rehearsal"))
        .doesNotContain("rehearsal_app", "rehearsal_backup");
    rehearseTheFiles();
    assertThat(manager.run("waggle volume ls")).contains("shop_data").doesNotContain("rehearsal");
  }

  private void rehearseTheFiles() throws IOException {
    Files.writeString(
        project.resolve("rehearsal.yaml"),
        """
        name: rehearsal
        services:
          files:
            extends: {file: "waggle:backup", service: files}
            volumes: ["restored:/data"]
        volumes: {restored: {}}
        secrets: {backup: {file: backup.env}}
        """);
    String files = " --stack rehearsal -c compose.yaml -c compose.override.yaml -c rehearsal.yaml ";
    String run = SHOP + "waggle stack run" + files + "--rm ";
    String id = manager.run(FILES + "list | grep ' /data' | tail -1 | cut -c -8");
    manager.run(run + "files restore " + id);
    assertThat(manager.run(run + "--entrypoint ls files /data")).contains("photo");
    assertThat(manager.run(SHOP + "waggle stack down --yes" + files + "-v"))
        .contains("Removed volume rehearsal_data", "Removed volume rehearsal_restored");
  }

  /** Staging has another database name, user and password, and no keys. */
  private void copyIntoStaging() throws IOException {
    Files.writeString(project.resolve("db_password.staging"), "other");
    Files.writeString(
        project.resolve("compose.staging.yaml"),
        "services: {db: {environment: {POSTGRES_DB: stage, POSTGRES_USER: tester}}}");
    manager.run(DEPLOY + " --env staging");
    manager.run(
        SHOP + BackupManual.commands("## Copy production into staging").getFirst() + " --yes");

    String exec = SHOP + "waggle stack exec --env staging -T ";
    assertThat(manager.run(exec + "db psql -U tester -qAt stage -c '" + ORDERS + "'"))
        .isEqualTo("1000");
    assertThat(manager.run(exec + "app cat /uploads/photo")).isEqualTo("cat");
    assertThat(manager.run("docker service ls; docker secret ls"))
        .doesNotContain("-run-", "staging_backup");
    manager.run(SHOP + "waggle stack down --yes --env staging -v");
  }

  private void loseTheWorker() {
    example.swarm().nodes().powerOff(WORKER);
    manager.await("docker node ls", "Down");
  }

  private void moveToTheReturnedWorker() {
    String worker = example.hosts().name(WORKER);
    assertThat(manager.run("docker info")).contains("shop_data started empty");
    example.swarm().nodes().powerOn(WORKER);
    String invitation = manager.run("docker swarm join-token worker | grep 'swarm join'");
    example.node(WORKER).run("docker swarm leave --force; " + invitation);
    manager.await("docker info", "shop_data has turned up", "shop_uploads has turned up");
    for (String volume : List.of("shop_data", "shop_uploads")) {
      manager.run("waggle volume rm --yes --node " + worker + " " + volume);
      manager.run("waggle volume move " + volume + " " + worker);
    }
    assertThat(manager.run("docker info")).doesNotContain("shop_data", "shop_uploads");
  }

  private void restoreAsDocumented() throws IOException {
    loseTheWorker();
    String recover =
        BackupManual.commands("### When a machine is lost")
            .getFirst()
            .replace("host3", example.hosts().name(WORKER));
    // The only node that is left has the old copies of the moves.
    for (int volumes = 0; volumes < 2; volumes++) {
      String refusal = manager.run(1, recover + " --yes");
      assertThat(refusal).contains("has an old copy");
      manager.run(refusal.split("\"", -1)[1] + " --yes");
    }
    assertThat(manager.run(1, recover)).contains("snapshot of", "confirm with --yes");
    assertThat(manager.run(recover + " --yes"))
        .contains("shop_data is restored", "shop_uploads is restored", "is removed");
    manager.run(APP + "touch /uploads/later");
    manager.run(recover + " --yes");
    manager.run(APP + "rm /uploads/later");
    assertThat(sql(ORDERS)).isEqualTo("1000");
    assertThat(manager.run(APP + "cat /uploads/photo")).isEqualTo("cat");
  }

  /** These were the manual's steps in 0.4, and users' scripts have them. */
  private void removeTheWorkerByForce() {
    loseTheWorker();
    manager.run("docker node rm --force " + example.hosts().name(WORKER));
    manager.await(PSQL + "-c \"create table orders as select 0; select 'migrated'\"", "migrated");
    manager.await(APP + "sh -c 'echo dog | tee /uploads/photo'", "dog");
  }

  private void refuseTheNewData() {
    manager.run("docker service update --detach --force shop_backup-db");
    manager.await("docker service inspect -f '{{json .UpdateStatus}}' shop_backup-db", "paused");
    manager.await(SHOP + "waggle stack logs backup-db", "not the database of the last one");
    assertThat(manager.run(1, FILES + "now")).contains("not the volume of the last one");
    assertThat(manager.run(1, BACKUP + "restore")).contains("Add --replace");
  }

  private void assertRestored() {
    assertThat(sql(ORDERS + "; show work_mem").lines()).containsExactly("1000", "7MB");
    String aside = sql("select datname from pg_database where datname like '%restor%'");
    assertThat(manager.run(PSQL + "-c '" + ORDERS + "' " + aside)).isEqualTo("1");
    String files = "sh -c 'cd /uploads; cat photo .backup/before*/photo; stat -c %u . photo'";
    assertThat(manager.run(APP + files).lines()).containsExactly("cat", "dog", "33", "33");
  }

  private void refuseWrongSettings() throws IOException {
    manager.run(APP + "sh -c 'echo other text >/uploads/.backup/id'");
    assertThat(manager.run(1, FILES + "accept")).contains("damaged").doesNotContain("other text");
    assertThat(manager.run(1, SHOP + "waggle stack run --rm -e PG_MAJOR=19 backup-db now"))
        .contains("postgres:18-alpine");
    writeSecret(repository, "wrong");
    assertThat(manager.run(1, DEPLOY + "; " + BACKUP + "now"))
        .contains("wrong password", "Cannot open the repository");
    writeSecret("/backups", "word");
    assertThat(manager.run(1, DEPLOY + "; " + BACKUP + "now")).contains("A path would be lost");
  }

  /** Keeps one snapshot, so that a single wrong backup would delete the real data. */
  private void writeSecret(String address, String password) throws IOException {
    Files.write(
        project.resolve("backup.env"),
        List.of(
            "RESTIC_REPOSITORY=" + address,
            "RESTIC_PASSWORD=" + password,
            "BACKUP_KEEP=--keep-last 1"));
  }

  private String snapshots() {
    return manager.run(BACKUP + "list | grep shop_backup");
  }

  private String sql(String statements) {
    return manager.run(PSQL + "-c \"" + statements + "\"");
  }
}

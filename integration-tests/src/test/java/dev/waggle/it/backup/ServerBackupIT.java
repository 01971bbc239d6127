package dev.waggle.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.backup.BackupEngine.Job;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The database jobs save and restore a whole server, with the real programs. */
@Timeout(1800)
class ServerBackupIT {
  private static final String INVOICES = "select count(*) from invoices";
  private static final String ORDERS = "select count(*) from orders";
  private static final String NO_DISK = "--read-only --tmpfs /tmp --tmpfs /root";
  private static final Path RELEASED =
      Path.of("src/test/resources/released/e96d416/restic/jobs").toAbsolutePath();

  /** Its dump has 200 MB, but PostgreSQL and restic compress it to little. */
  private static final String PAGES =
      "create table pages as select repeat('x', 1000000) as text from generate_series(1, 200)";

  @AutoClose private static BackupEngine engine;
  private Server server = Server.POSTGRES;
  private Job job;

  @BeforeAll
  static void start() throws IOException {
    String[] images = Arrays.stream(Server.values()).map(one -> one.image).toArray(String[]::new);
    engine = BackupEngine.start("bsrv", "10.55.121", images);
  }

  @AfterEach
  void freeTheDisk() {
    engine.freeTheDisk();
  }

  @ParameterizedTest
  @EnumSource
  void a_job_that_finds_no_server_names_the_variable_for_its_host(Server kind) {
    begin(kind, "host");
    engine.run(job.with("-d --name lost -e PGHOST=other -e MYSQL_HOST=other").line("now"));
    engine
        .shell()
        .await(
            "docker logs lost 2>&1",
            "Waiting for other",
            kind == Server.POSTGRES ? "set PGHOST" : "set MYSQL_HOST");
    engine.run("docker rm -f lost");
  }

  @ParameterizedTest
  @EnumSource
  void databases_and_roles_come_back_on_an_empty_server(Server kind) {
    begin(kind, "whole");
    fill();
    String write = "while echo 'insert into visits values (1)' | %s; do :; done >/dev/null 2>&1 &";
    engine.run(write.formatted(server.root("shop")));
    assertThat(job.run(0, "now"))
        .contains("Saved databases: shop, " + server.oddName() + ", ledger.");
    String repository = job.repository();

    assertThat(job.run(0, "verify"))
        .contains("shop: tables: 2", "ledger: tables: 1, rows: 1", "Verified the snapshot");
    restoreOnANewServer();
    loadACopyUnderAnotherName();
    assertThat(job.repository()).as("reading never writes").isEqualTo(repository);

    assertThat(job.run(0, "now")).contains("ledger, yesterday.").doesNotContain("before_restore");
    refreshTheCopy();
    replaceOnlyWhatIsAskedFor();
    restoreADroppedDatabase();
    saveWithLessThanAll();
    job.damage();
    assertThat(job.run(1, "verify")).doesNotContain("Verified");
  }

  @Test
  void a_snapshot_without_roles_restores_with_its_owners_and_rights() {
    begin(Server.POSTGRES, "alone");
    sql("shop", server.createUser("app", "a") + "create table orders as select 1 as id");
    sql("shop", "alter table orders owner to app");
    String owned = job.with(NO_DISK).now(1);
    job.run(0, "verify " + owned);
    sql(
        "shop",
        """
        create role "The ""Readers"\""; grant select on orders to "The ""Readers"\"";
        create role tenant; create role auditor; create policy own on orders to tenant, auditor;
        create role migrator; create role later;
        alter default privileges for role migrator grant select on tables to later;
        create role tuned; alter role tuned in database shop set work_mem = '7MB'\
        """);
    String granted = job.with(NO_DISK).now(1);

    newServer();
    assertThat(job.run(1, "restore")).contains("no complete snapshot");
    assertThat(job.run(0, "restore " + owned)).contains("alter role app login password");
    job.run(0, "verify " + granted);
    job.run(0, "restore --replace " + granted);

    assertThat(sql("shop", "select count(*) from pg_roles where rolcanlogin")).isEqualTo("1");
    sql("shop", "alter role app login password 'new'");
    assertThat(as(server.client("app", "new", "shop"), ORDERS)).isEqualTo("1");
  }

  @Test
  void tables_keep_their_tablespaces_only_if_the_server_has_them() {
    String place = "select tablespace from pg_tables where tablename = 'orders'";
    begin(Server.POSTGRES, "spaces");
    createTablespace("fast");
    sql("shop", "create table orders tablespace fast as select 1 as id");
    sql("shop", "create database ledger tablespace fast");
    job.run(0, "now");
    job.run(0, "verify");

    job.run(0, "restore --replace");
    assertThat(sql("shop", place)).isEqualTo("fast");

    newServer();
    job.run(0, "restore");
    assertThat(sql("shop", place + ";" + ORDERS)).isEqualTo("1");

    createTablespace("another");
    assertThat(job.run(0, "restore --replace-all")).contains("Restored ledger");
    assertThat(sql("shop", place + ";" + ORDERS)).isEqualTo("1");
  }

  private void createTablespace(String name) {
    engine.run("docker exec -u postgres db mkdir /tmp/" + name);
    sql("shop", "create tablespace %s location '/tmp/%1$s'".formatted(name));
  }

  @Test
  void a_dump_that_half_fits_the_disk_is_streamed_or_named_as_lacking() {
    begin(Server.POSTGRES, "half");
    sql("shop", PAGES);
    engine.leaveFree(250);
    String streamed = job.now(1);

    sql("shop", "create database ledger; create database notes");
    assertThat(named("notes").run(1, "accept"))
        .contains(
            "Saved databases: notes, ledger.", "shop, for which this node's disk has no room");

    engine.freeTheDisk();
    assertThat(job.run(0, "verify " + streamed)).contains("rows: 200");
  }

  @Test
  void jobs_that_dump_at_once_share_the_disk() {
    List<String> names = List.of("one", "two", "three");
    begin(Server.POSTGRES, "share");
    job.run(0, "now");
    sql("shop", PAGES);
    engine.leaveFree(450);
    String root = server.root("shop");
    String locks = "echo \"select count(*) from pg_locks where %s\" | " + root;
    engine.run("echo 'begin; lock pages; select pg_sleep(999)' | " + root + " >/dev/null 2>&1 &");
    engine.shell().await(locks.formatted("relation = 'pages'::regclass"), "1");

    names.forEach(name -> job.with("-d --rm=false --name " + name).run(0, "now"));
    engine.shell().await(locks.formatted("not granted"), "3");
    sql("shop", "select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'PgSleep'");

    assertThat(engine.run("docker wait one two three").lines())
        .as(engine.run("for job in one two three; do docker logs $job; done"))
        .containsOnly("0");
    assertThat(job.run(0, "list")).contains("4 snapshots").doesNotContain("incomplete");
  }

  @Test
  void verify_gives_way_when_another_takes_the_room() {
    begin(Server.POSTGRES, "way");
    job.run(0, "now");
    job.with("-d --rm=false --name verify").run(0, "verify");
    engine.run(
        "until docker logs verify | grep -q 'scratch server'; do sleep 0.1; done; docker pause store");
    try {
      engine.leaveFree(500);
      engine.shell().await("docker logs verify", "Nothing was verified");
      assertThat(engine.run("docker wait verify")).isNotEqualTo("0");
    } finally {
      engine.run("docker unpause store");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"POSTGRES", "MARIADB"})
  void the_jobs_of_0_5_for_each_database_of_a_server_stay_independent(Server kind) {
    begin(kind, "each");
    Job ledger = named("ledger").with("-e BACKUP_SERVICE=shop_backup-ledger");
    sql("shop", "create table orders as select 1 as id; create database ledger");
    sql("ledger", "create table invoices as select 1 as id");
    List.of(job, ledger).forEach(old -> old.with("-v " + RELEASED + ":/backup:ro").run(0, "now"));

    assertThat(job.run(0, "now")).contains("Saved databases: shop.", "shop_backup-ledger");
    assertThat(job.with(NO_DISK).run(1, "now"))
        .contains("the roles")
        .doesNotContain("ledger. Free");
    job.run(0, "now");
    sql("ledger", "insert into invoices values (2)");
    assertThat(ledger.run(0, "now")).contains("Saved databases: ledger.");

    newServer();
    job.run(0, "restore");
    ledger.run(0, "restore");
    job.run(0, "restore --replace-all");
    assertThat(sql("shop", ORDERS) + sql("ledger", INVOICES)).isEqualTo("12");
    assertThat(job.run(0, "now")).as("after a restore").contains("Saved databases: shop.");

    job.run(
        0, "restic rewrite --forget --host shop_backup-ledger --new-time '2020-01-01 00:00:00'");
    assertThat(job.run(0, "now")).as("its job is gone").contains("Saved databases: shop, ledger.");
  }

  @ParameterizedTest
  @EnumSource(names = {"POSTGRES", "MARIADB"})
  void a_failed_dump_fails_the_run_unless_the_account_may_not_read_that_database(Server kind) {
    begin(kind, "clerk");
    boolean postgres = kind == Server.POSTGRES;
    sql("shop", server.createUser("clerk", "c") + "create database ledger; create database hidden");
    sql("hidden", "create table wages (id int)");
    sql("ledger", "create table invoices as select 1 as id");
    sql(
        "ledger",
        postgres
            ? "grant select on invoices to clerk"
            : "grant all on shop.* to clerk; grant all on ledger.* to clerk; grant insert on hidden.* to clerk");
    Job clerk = job.with(Server.AS_CLERK);
    assertThat(clerk.run(0, "now"))
        .contains("Saved databases: shop, ledger.", "hidden is not saved");

    // The table loses its file.
    if (postgres) {
      String file = sql("ledger", "checkpoint; select pg_relation_filepath('invoices')");
      engine.run("docker exec db sh -c 'rm $PGDATA/%s'".formatted(file));
    } else {
      sql("ledger", "alter table invoices discard tablespace");
    }

    assertThat(clerk.run(1, "now")).contains("is incomplete", "ledger, whose dump has failed");
  }

  @ParameterizedTest
  @EnumSource(names = {"POSTGRES", "MARIADB"})
  void a_copy_brings_no_login_and_leaves_both_stacks_backups_going(Server kind) {
    begin(kind, "copy");
    sql("shop", server.createUser("app", "a") + "create table orders as select 1 as id");
    sql("shop", "grant select on orders to app");
    String copy = "copy " + job.now(0);
    assertThat(job.run(1, copy)).contains("Nothing was copied");
    String repository = job.repository();
    newServer();
    sql("shop", "create database staging");
    Job own = named("staging").with("-e RESTIC_REPOSITORY=rest:http://store:8000/own-" + kind);
    own.run(0, "now");

    named("staging").run(0, copy);
    named("staging").run(0, copy);

    assertThat(sql("staging", ORDERS)).isEqualTo("1");
    assertThat(job.repository()).isEqualTo(repository);
    engine.shell().run(0, "! " + server.client("app", "a", "staging") + " </dev/null");
    assertThat(own.run(0, "now")).doesNotContain("before_copy");
  }

  private void begin(Server kind, String scene) {
    server = kind;
    String name = scene + "-" + kind.name().toLowerCase(Locale.ROOT);
    job = engine.job(name, kind.kind, "IMAGE=" + kind.image).with(Server.VARIABLES);
    newServer();
  }

  private void newServer() {
    engine.run(
        "docker rm -fv db; docker run -d --name db --network shop "
            + Server.VARIABLES
            + " "
            + server.image);
    engine.shell().await("echo 'select 6 * 7' | " + server.root("shop") + " || true", "42");
  }

  private void fill() {
    sql("shop", "create table orders (id int); insert into orders values (1), (2)");
    sql("shop", "create table visits (id int); create database ledger");
    sql("shop", "create database " + server.quote(server.oddName()));
    sql("ledger", "create table invoices (id int); insert into invoices values (1)");
    sql("shop", server.createUser("former", "f"));
    sql("shop", server.createUser("reports", "r") + server.createUser("clerk", "c"));
    sql("shop", "create role readers;" + server.letReportsRead() + "; grant readers to clerk");
    sql("shop", "grant select on visits to clerk");
    if (server != Server.POSTGRES) {
      // The first database needs a later one, and a grant has outlived its table.
      sql("shop", "create view billed as select * from ledger.invoices");
      sql("ledger", "create table gone (id int); grant select on gone to reports; drop table gone");
    }
  }

  private void restoreOnANewServer() {
    newServer();
    sql("shop", server.createUser("clerk", "new") + "create database ledger");
    sql("ledger", "create table invoices (id int)");
    assertThat(job.run(1, "now")).contains("not the database of the last one");

    assertThat(job.run(0, "restore"))
        .contains("Restored ledger", "Restored " + server.oddName())
        .containsPattern("grants that the server lacks(?s).*GRANT .*clerk");

    assertThat(sql("ledger", INVOICES)).isEqualTo("1");
    assertThat(as(server.client("reports", "r", "shop"), ORDERS)).isEqualTo("2");
    assertThat(
            as(server.client("clerk", "new", server == Server.POSTGRES ? "shop" : ""), "select 1"))
        .as("a role that exists keeps its password")
        .isEqualTo("1");
  }

  private void loadACopyUnderAnotherName() {
    sql("shop", "insert into orders values (3)");
    sql("ledger", "insert into invoices values (2)");

    assertThat(named("yesterday").run(0, "restore")).contains("yesterday is a copy of shop");

    assertThat(sql("yesterday", ORDERS)).isEqualTo("2");
    assertThat(sql("shop", ORDERS)).isEqualTo("3");
  }

  /** The snapshot now has a database of the copy's name, too. */
  private void refreshTheCopy() {
    sql("shop", "drop user former");

    assertThat(named("yesterday").run(0, "restore --replace")).doesNotContain("Created");
    assertThat(job.run(0, "restore --database=ledger --as=old")).doesNotContain("Created");

    assertThat(sql("yesterday", ORDERS) + sql("old", INVOICES)).isEqualTo("32");
    assertThat(job.run(1, "restore --database=old")).contains("has no dump of old");
    sql("shop", "drop database old");
  }

  private void replaceOnlyWhatIsAskedFor() {
    sql("shop", "delete from orders");
    sql("ledger", "insert into invoices values (3)");

    assertThat(job.run(1, "restore --replace")).contains("ledger", "--replace --database=shop");
    assertThat(sql("shop", ORDERS)).isEqualTo("0");
    job.run(0, "restore --replace --database=shop");
    assertThat(sql("shop", ORDERS) + sql("ledger", INVOICES)).isEqualTo("33");

    job.run(0, "restore --replace-all");
    assertThat(sql("shop", ORDERS) + sql("ledger", INVOICES)).isEqualTo("32");
  }

  private void restoreADroppedDatabase() {
    sql("shop", "drop database ledger");
    job.run(0, "restore --database=ledger");
    assertThat(sql("ledger", INVOICES)).isEqualTo("2");

    sql("ledger", "drop database shop");
    assertThat(job.run(1, "now")).contains("no database shop", "backup restore");
    job.run(0, "restore --database=shop");
    assertThat(sql("shop", ORDERS)).isEqualTo("3");
  }

  private void saveWithLessThanAll() {
    sql(
        "shop",
        server.createUser("clerk", "c").replace("create", "alter") + server.letReportsRead());
    if (server != Server.POSTGRES) {
      sql("shop", "drop view billed");
    }
    assertThat(job.with(Server.AS_CLERK).run(0, "now"))
        .contains("warning: ", "Saved databases: shop")
        .doesNotContain("root-word");
    String whole = job.now(0);

    Job cramped = job.with(NO_DISK);
    assertThat(cramped.run(1, "verify")).contains("Nothing was verified", "can spare 0 MB");
    assertThat(cramped.run(1, "now")).contains("saved alone", "is incomplete", "ledger");
    assertThat(job.run(1, "restore")).contains(whole, "is newer, but incomplete");
    assertThat(cramped.with("-e 'BACKUP_SKIP=.*'").run(1, "now")).contains("the roles");
  }

  private Job named(String database) {
    return job.with("-e " + server.databaseVariable + "=" + database);
  }

  private String sql(String database, String statements) {
    return as(server.root(database), statements);
  }

  private static String as(String client, String statements) {
    return engine.run(client + " <<'END'\n" + statements + "\nEND");
  }
}

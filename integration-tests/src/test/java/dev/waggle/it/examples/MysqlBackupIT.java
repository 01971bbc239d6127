package dev.waggle.it.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.data.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The guards of the backup job, with real MySQL and MariaDB and an ordinary user. */
@Timeout(1800)
class MysqlBackupIT {
  /** An option file must escape or quote each of these signs. */
  private static final String PASSWORD = "hidden \"#\\s'$x";

  private static final String ROWS = "select group_concat(hex(note) order by id) from seen";
  private static final String BEE = "F09F909D";

  @AutoClose private static ExampleSwarm example;
  private final Terminal manager = example.node(1);
  private String kind = "";

  @BeforeAll
  static void form() throws IOException {
    example = ExampleSwarm.of("mysq", "10.55.64", 1, 0);
    example.load(
        List.of(1), "mysql:8.4", "mariadb:11.8", "restic/restic:0.19.1", "rest-server:local");
    example.startBucket("");
  }

  @ParameterizedTest
  @CsvSource({"mariadb, 11.8", "mysql, 8.4"})
  void no_snapshot_and_no_row_is_lost_silently(String kind, String version) throws IOException {
    this.kind = kind;
    deploy(version);
    sql(
        """
        alter database character set latin1;
        create table orders (id int primary key, note text character set utf8mb4);
        insert into orders values (1, x'F09F909D');
        create view seen as select * from orders\
        """);
    job(0, "backup now");

    String snapshots = job(0, "backup list | grep mysql.sql");
    failADump();
    sql("drop database my_shop; create database my_shop");
    assertThat(job(1, "backup now"))
        .contains("not the database of the last one", "--stack " + kind + " backup restore");
    assertThat(job(0, "backup list | grep mysql.sql")).isEqualTo(snapshots);

    job(0, "backup restore");
    assertThat(sql(ROWS + "; select @@character_set_database").lines())
        .containsExactly(BEE, "latin1");

    sql("insert into orders values (2, 'A'); create table newer (id int)");
    assertThat(job(1, "backup restore")).contains("Add --replace only", "was not lost");
    killARestore();
    failARestore();
    refuseWhileInUse();
    String aside = job(0, "backup restore --replace").replaceAll("(?s).*--prune (\\w+).*", "$1");
    assertThat(sql(ROWS + "; show tables like 'newer'")).isEqualTo(BEE);

    restoreOverATrigger(aside);
    assertThat(sql(ROWS)).isEqualTo(BEE + ",41");
    manager.run("docker stack rm " + kind);
  }

  private void deploy(String version) throws IOException {
    manager.checkOut("mysql.yaml", "/srv/" + kind);
    manager.run(inProject("cp -r " + ExampleSwarm.EXAMPLES + "/backup ."));
    Path project = example.hosts().srv(1).resolve(kind);
    Files.writeString(project.resolve("db_password"), PASSWORD + "\n");
    Files.write(
        project.resolve(".env"),
        List.of(
            "KIND=" + kind,
            "IMAGE=" + kind + ":" + version,
            "PREFIX=" + kind.toUpperCase(Locale.ROOT)));
    Files.write(
        project.resolve("backup.env"),
        List.of(
            "RESTIC_REPOSITORY=rest:http://" + example.hosts().address(1, 8000) + "/" + kind,
            "RESTIC_PASSWORD=word",
            "BACKUP_KEEP=--keep-last 1"));
    manager.run(inProject("waggle stack deploy --resolve-image never"));
    manager.await(client() + "-e 'select 42 + @@skip_networking' || true", "42");
  }

  private void failADump() {
    sql("create table gone (id int); create view broken as select id from gone; drop table gone");
    assertThat(job(1, "backup now")).contains("broken");
    sql("drop view broken");
  }

  private String snapshotOf(String statements) {
    return job(
            0,
            "backup restic backup --host bad --stdin-filename mysql.sql --stdin-from-command --"
                + " echo '%s'".formatted(statements))
        .replaceAll("(?s).*snapshot (\\w+) saved.*", "$1");
  }

  /** The next restore that fails must go back to the data from before this one. */
  private void killARestore() {
    String slow = snapshotOf("create table half (id int); do sleep(2000)");
    String run = "waggle stack run --rm backup restore --replace " + slow;
    manager.run(inProject("(" + run + " || echo status $?) >restore.log 2>&1 &"));
    manager.await(client() + "-e 'show processlist'", "sleep(2000)");
    example.engine(1).run("docker ps -q -f name=" + kind + "_backup-run | xargs docker kill");
    manager.await(inProject("cat restore.log"), "status ");
    // The server may have noticed that its client is gone.
    String kills = "select concat('kill ', id, ';') from information_schema.processlist";
    manager.run("%s-e \"%s where user = 'clerk'\" | (%1$s) || true".formatted(client(), kills));
    assertThat(job(1, "backup accept")).contains("the database is incomplete");
  }

  /** The snapshot is readable, and the server refuses it after its first table. */
  private void failARestore() {
    String bad = snapshotOf("create table half (id int); nonsense");
    assertThat(job(1, "backup restore --replace " + bad)).contains("has its former data again");
    assertThat(job(1, "backup restore --replace 00000000")).contains("nothing was restored");
    assertThat(sql(ROWS + "; show tables like 'half'")).isEqualTo(BEE + ",41");
  }

  private void refuseWhileInUse() {
    String login = "sh -c '%s -uclerk -p\"$(cat /run/secrets/db_password)\" -h 127.0.0.1 my_shop";
    String sleep = login.formatted(kind) + " -e \"do sleep(1000)\"' >/dev/null 2>&1 &";
    manager.run(inProject("waggle stack exec -T db " + sleep));
    manager.await(client() + "-e 'show processlist'", "sleep(1000)");
    assertThat(job(1, "backup restore --replace")).contains("is in use");
    sql("kill " + sql("select id from information_schema.processlist where user = 'clerk'"));
  }

  /** MySQL lets only root create a trigger, so a failed restore could not be undone. */
  private void restoreOverATrigger(String snapshot) {
    sql("create trigger same before insert on orders for each row set new.id = new.id");
    boolean needsRoot = kind.equals("mysql");
    if (needsRoot) {
      assertThat(job(1, "backup restore --replace")).contains("may not create triggers");
    }
    job(
        0,
        (needsRoot ? "-e MYSQL_ROOT_PASSWORD=root-word " : "")
            + "backup restore --replace "
            + snapshot);
  }

  private String job(int exit, String words) {
    String output = manager.run(exit, inProject("waggle stack run --rm " + words));
    assertThat(output).doesNotContain("hidden", "root-word");
    return output;
  }

  private String sql(String statements) {
    return manager.run(client() + "my_shop -e \"" + statements + "\"");
  }

  private String client() {
    return inProject("waggle stack exec -T db " + kind + " -N ");
  }

  private String inProject(String line) {
    return "cd /srv/" + kind + "; " + line;
  }
}

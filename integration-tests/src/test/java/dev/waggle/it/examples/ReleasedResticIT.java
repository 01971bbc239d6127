package dev.waggle.it.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The present backup jobs restore the repositories that those of 0.5 and 0.6 wrote, into a new
 * swarm. The READMEs beside the repositories say what they hold.
 */
@Timeout(1800)
class ReleasedResticIT {
  private static final Path RELEASED = Path.of("src/test/resources/released").toAbsolutePath();
  private static final String PSQL = "db psql -h 127.0.0.1 -U postgres -d shop -qAtc ";
  private static final String FILES =
      "find . -path ./.backup -prune -o -exec stat -c \"%n %A %u:%g\" {} +";

  /** The second row of each database, in UTF-8. Only the newer snapshots have it. */
  private static final String BEE = "2 f09f909d";

  @AutoClose private static ExampleSwarm example;

  /** The stack {@code shop} has the repositories of 0.5, and {@code books} those of 0.6. */
  private String stack = "shop";

  @BeforeAll
  static void start() throws IOException {
    example = ExampleSwarm.of("rstc", "10.55.66", 1, 0);
    example.load(List.of(1), "postgres:18.6-alpine", "mysql:8.4", "mariadb:11.8");
    example.load(List.of(1), "restic/restic:0.19.1", "rest-server:local");
    example.startBucket("-v /srv/restic:/data");
    deploy("shop", "e96d416", "");
    // Only root restores a whole server.
    deploy("books", "7423cb7", "MYSQL_ROOT_PASSWORD=root-word");
  }

  private static void deploy(String stack, String release, String variable) throws IOException {
    Path project = Files.createDirectory(example.hosts().srv(1).resolve(stack));
    run(
        stack,
        "mkdir /srv/restic/%s; cp -r %s/backup %s/e96d416/restic/compose.yaml ."
            .formatted(stack, ExampleSwarm.EXAMPLES, RELEASED));
    for (String repository : List.of("postgres", "mysql", "files")) {
      Path archive = RELEASED.resolve(release, "restic", repository + ".tar.gz");
      run(stack, "tar -xzf %s -C /srv/restic/%s".formatted(archive, stack));
      Files.write(
          project.resolve(repository + ".env"),
          List.of(
              "RESTIC_REPOSITORY=rest:http://%s/%s/%s"
                  .formatted(example.bucket(), stack, repository),
              "RESTIC_PASSWORD=released data",
              variable));
    }
    run(stack, "waggle stack deploy --resolve-image never");
  }

  @Test
  void postgres_gets_its_rows_back() {
    String rows =
        PSQL
            + "\"select id || ' ' || encode(convert_to(item, 'UTF8'), 'hex') from items order by id\"";

    restoreNewest("backup");
    assertThat(exec(rows).lines()).containsExactly(honey("postgres"), BEE);
    assertThat(exec(PSQL + "'select picture from orders where id = 1'")).isEqualTo("\\x00ff");
    assertThat(exec(PSQL + "'insert into orders default values returning id'")).isEqualTo("3");

    job(0, "backup restore --replace 777d1c12");
    assertThat(exec(rows)).isEqualTo(honey("postgres"));
  }

  /** Both jobs share one repository, so each must find its own snapshots. */
  @ParameterizedTest
  @CsvSource({"mysql, 182ab14f", "mariadb, 5503789c"})
  void mysql_gets_its_rows_back(String kind, String older) {
    String sql = "-e MYSQL_PWD=word %s %1$s -h 127.0.0.1 -u clerk shop -Nse ".formatted(kind);
    String rows = sql + "\"select concat(id, ' ', lower(hex(item))) from items order by id\"";

    restoreNewest("backup-" + kind);
    assertThat(exec(rows).lines()).containsExactly(honey(kind), BEE);
    assertThat(exec(sql + "'select hex(picture) from orders where id = 1'")).isEqualTo("00FF");
    assertThat(exec(sql + "'insert into orders () values (); select last_insert_id()'"))
        .isEqualTo("3");

    job(0, "backup-%s restore --replace %s".formatted(kind, older));
    assertThat(exec(rows)).isEqualTo(honey(kind));
  }

  @Test
  void a_volume_gets_its_files_back_with_owners_and_modes() {
    restoreNewest("backup-uploads");
    assertThat(inUploads(FILES).lines())
        .containsExactlyInAnyOrder(
            ". drwxr-x--- 1000:1000",
            "./.hidden -rw------- 0:0",
            "./empty drwxr-xr-x 0:0",
            "./link lrwxrwxrwx 0:0",
            "./my pictures drwxr-xr-x 33:33",
            "./my pictures/bee.bin -rw-r--r-- 33:33",
            "./note.txt -rw-r--r-- 0:0");
    assertThat(inUploads("cat note.txt .hidden; readlink link; xxd -p my*/bee.bin").lines())
        .containsExactly("second", "hidden", "note.txt", "00ff");

    job(0, "backup-uploads restore --replace 0177f72d");
    assertThat(inUploads("grep -H . *").lines())
        .containsExactly("deleted.txt:gone", "note.txt:first");
  }

  @ParameterizedTest
  @CsvSource({
    "postgres, backup, b7bc7f74",
    "mysql, backup-mysql, 1713d5de",
    "mariadb, backup-mariadb, c7ccadbd"
  })
  void a_whole_server_gets_its_databases_and_roles_back(
      String kind, String service, String incomplete) {
    stack = "books";
    boolean postgres = kind.equals("postgres");
    String login =
        postgres
            ? "-e PGPASSWORD=%2$s db psql -h db -U %1$s -d '%3$s' -qAtc 'select * from %4$s'"
            : "-e MYSQL_PWD=%2$s %5$s %5$s -h %5$s -u %1$s '%3$s' -Nse 'select * from %4$s'";
    String root = postgres ? "postgres" : "root";
    String word = postgres ? "word" : "root-word";
    String orders = login.formatted("reports", "r", "shop", "orders", kind);

    restoreNewest(service);
    assertThat(exec(orders)).isEqualTo("honey of " + kind);
    assertThat(exec(login.formatted(root, word, "ledger", "invoices", kind))).isEqualTo("7");
    assertThat(exec(login.formatted(root, word, "a b/%c", "notes", kind))).isEqualTo("8");

    job(0, service + " restore --replace " + incomplete);
    assertThat(exec(orders).lines()).containsExactly("honey of " + kind, "wax");
  }

  @Test
  void a_volume_gets_its_sqlite_databases_back() {
    stack = "books";

    restoreNewest("backup-uploads");
    assertThat(inUploads(FILES).lines())
        .containsExactlyInAnyOrder(
            ". drwxr-x--- 1000:1000",
            "./my app drwxr-xr-x 33:33",
            "./my app/wal.db -rw-r----- 33:33",
            "./note.txt -rw-r--r-- 0:0",
            "./plain.db -rw------- 0:0");
    assertThat(inUploads("cat note.txt")).isEqualTo("first");
    assertThat(job(0, "backup-uploads verify"))
        .as("the snapshot of the restored volume")
        .contains("my app/wal.db: tables: 1, rows: 2", "plain.db: tables: 1, rows: 1");

    job(0, "backup-uploads restore --replace 14ee5454");
    assertThat(inUploads("cat note.txt")).isEqualTo("second");
  }

  /** A release's tags must still keep an empty database or volume from becoming the newest. */
  private void restoreNewest(String service) {
    assertThat(job(1, service + " now")).contains("No backup was taken: this is not the");
    assertThat(job(0, service + " verify")).contains("Verified the snapshot");
    job(0, service + " restore");
    job(0, service + " now");
  }

  private static String honey(String kind) {
    return "1 " + HexFormat.of().formatHex(("honey of " + kind).getBytes(UTF_8));
  }

  private String job(int exit, String arguments) {
    return example
        .node(1)
        .run(exit, "cd /srv/%s; waggle stack run --rm %s".formatted(stack, arguments));
  }

  private String inUploads(String line) {
    return exec("-w /uploads web sh -ec '" + line + "'");
  }

  private String exec(String arguments) {
    return run(stack, "waggle stack exec -T " + arguments);
  }

  private static String run(String stack, String line) {
    return example.node(1).run("cd /srv/%s; %s".formatted(stack, line));
  }
}

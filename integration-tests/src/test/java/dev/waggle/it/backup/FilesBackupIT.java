package dev.waggle.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.backup.BackupEngine.Job;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files job with real SQLite and restic: what is the default, and what blocks a backup. */
@Timeout(1800)
class FilesBackupIT {
  private static final int SNAPSHOTS = 50;
  private static final String DATABASE =
      "sqlite3 app.db 'create table t (v); create index i on t (v); insert into t values (111)'";
  private static final String DAMAGE = "printf z | dd of=app.db bs=1 seek=8191 conv=notrunc";

  /** Each transaction rewrites rows all over the table and its index. */
  private static final String WRITER =
      """
      { echo "pragma journal_mode = $2; pragma synchronous = off; pragma busy_timeout = 60000;
          create table t (id integer primary key, v); create index i on t (v);
          insert into t select value, randomblob(200) from generate_series(1, 20000);"
        while :; do echo 'update t set v = randomblob(200) where id % 500 = abs(random()) % 500;'; sleep 0.01; done
      } | sqlite3 -bail "$1"
      """;

  @AutoClose private static BackupEngine engine;

  @BeforeAll
  static void start() throws IOException {
    engine = BackupEngine.start("bfil", "10.55.122", "postgres:18.7-alpine");
  }

  private static Job job(String name) {
    return engine.job(name, "files", "SQLITE=1").with("-v " + name + ":/data");
  }

  private static String inVolume(Job job, String script) {
    return job.with("-i -w /data --entrypoint sh").run(0, "-e <<'END'\n" + script + "\nEND");
  }

  @Test
  void each_snapshot_of_busy_sqlite_databases_is_consistent() {
    Job job = job("busy");
    engine.run("cat >/srv/writer <<'END'\n" + WRITER + "END");
    inVolume(job, "mkdir 'a [b]'; chown 70 . 'a [b]'");
    Job writer = job.with("-d --label writer -u 70 -v /srv/writer:/writer --entrypoint sh");
    writer.run(0, "/writer /data/wal.db wal");
    writer.run(0, "/writer '/data/a [b]/100%? *' delete");
    engine
        .shell()
        .await(
            job.line("now >/dev/null; ") + job.line("verify"),
            "wal.db: tables: 1, rows: 20000",
            "*: tables: 1, rows: 20000");

    List<String> snapshots = Stream.generate(() -> job.now(0)).limit(SNAPSHOTS).toList();

    assertThat(engine.run("docker ps -qf label=writer")).as("no writer has failed").hasLineCount(2);
    engine.run("docker rm -f $(docker ps -qf label=writer)");
    assertThat(snapshots)
        .doesNotHaveDuplicates()
        .allSatisfy(id ->
            assertThat(job.run(0, "verify " + id)).contains("wal.db: tables: 1", "*: tables: 1"));

    String repository = job.repository();
    job.run(0, "restore --replace");
    assertThat(job.repository()).isEqualTo(repository);
    assertThat(inVolume(job, "stat -c '%u %n' wal* a*/*").lines())
        .containsExactly("70 wal.db", "70 a [b]/100%? *");
    assertThat(
            inVolume(
                    job,
                    "sqlite3 wal.db 'pragma integrity_check'; sqlite3 a*/* 'select count(*) from t'")
                .lines())
        .containsExactly("ok", "20000");
    job.run(0, "now");
  }

  @ParameterizedTest
  @ValueSource(strings = {"store", "append-only"})
  void an_incomplete_snapshot_fails_its_run_and_is_restored_only_by_its_id(String server) {
    Job job = job(server).with("-e RESTIC_REPOSITORY=rest:http://%s:8000/%1$s".formatted(server));
    inVolume(job, "echo first >note");
    job.run(0, "now");
    inVolume(job, "echo second >note; touch locked; chmod 0 locked");

    Job limited = job.with("--cap-drop DAC_OVERRIDE");
    assertThat(limited.run(1, "now")).contains("locked", "The snapshot is incomplete");

    job.run(0, "restore --replace");
    assertThat(inVolume(job, "cat note")).isEqualTo("first");
    job.run(0, "restore --replace " + job.run(0, "list | grep incomplete | cut -c -8"));
    assertThat(inVolume(job, "cat note")).isEqualTo("second");
  }

  @Test
  void incomplete_snapshots_push_out_no_complete_one() {
    Job job = job("keep").with("-e 'BACKUP_KEEP=--keep-last 1'");
    inVolume(job, "touch locked; chmod 0 locked");
    job.run(0, "now");
    String whole = job.now(0);

    // restic does not read a file that has not changed.
    inVolume(job, "echo changed >locked");
    job.with("--cap-drop DAC_OVERRIDE").run(1, "now");
    job.with("--cap-drop DAC_OVERRIDE").run(1, "now");

    assertThat(job.run(0, "list")).contains(whole, "incomplete", "2 snapshots");
  }

  @Test
  void an_upload_that_looks_like_a_damaged_database_is_saved_and_verified() {
    Job job = job("upload");
    inVolume(job, "{ printf 'SQLite format 3\\0'; seq 999; } >upload");
    inVolume(job, DATABASE + ";" + DAMAGE + "; mv app.db 'sent*'");
    String sum = inVolume(job, "md5sum upload");

    assertThat(job.run(0, "now")).contains("saved as a plain file");
    inVolume(job, "echo other >sent-too");
    job.run(0, "now");

    assertThat(job.run(0, "verify")).contains("warning: /data/upload ", "warning: /data/sent* ");
    job.run(0, "restore --replace");
    assertThat(inVolume(job, "md5sum upload")).isEqualTo(sum);
  }

  @Test
  void verify_finds_a_corrupt_database_and_a_damaged_snapshot_also_without_room() {
    Job job = job("damaged");
    inVolume(job, "seq 99999 >numbers");
    String good = job.now(0);
    Job cramped = job.with("--read-only --tmpfs /tmp --tmpfs /root");
    assertThat(cramped.run(0, "verify")).contains("no room", "Verified");

    inVolume(job, DATABASE + "; touch -d 2020-01-01 app.db");
    job.run(0, "now");
    inVolume(job, DAMAGE);
    job.run(0, "now");
    assertThat(job.run(1, "verify")).contains("/data/app.db is damaged");
    inVolume(job, "seq 999 | dd of=app.db bs=1 seek=16 conv=notrunc");
    assertThat(job.run(0, "now")).contains("saved as a plain file");
    assertThat(job.run(1, "verify")).contains("/data/app.db is damaged");

    job.damage();
    assertThat(job.run(1, "verify " + good)).doesNotContain("Verified");
    assertThat(cramped.run(1, "verify " + good)).doesNotContain("Verified");
  }

  @Test
  void the_files_of_a_server_are_a_backup_only_while_it_is_stopped() {
    Job job = job("server");
    engine.run(
        "docker run -d --name pg -e POSTGRES_PASSWORD=a -v server:/var/lib/postgresql postgres:18.7-alpine");
    engine.shell().await("docker exec pg pg_isready -h 127.0.0.1 || true", "accepting");

    assertThat(job.run(1, "verify " + job.now(1))).contains("/data/18/docker (PostgreSQL");

    engine.run("docker stop -t 60 pg");
    job.run(0, "verify " + job.now(0));
  }

  @Test
  void jobs_that_start_at_once_create_one_repository() {
    Job job = job("race").with("-d --rm=false -e 'BACKUP_KEEP=--keep-last 1'");
    String options = "--name race-$n -e BACKUP_SERVICE=shop_$n -v race-$n:/data";
    Job each = new Job(engine, "race", job.options().replace("-v race:/data", options));
    engine.run("for n in a b c; do %s & done; wait".formatted(each.line("now")));

    assertThat(engine.run("docker wait race-a race-b race-c").lines()).containsOnly("0");
    assertThat(engine.run("ls /srv/restic/race/keys")).hasLineCount(1);
  }

  @Test
  void a_job_takes_over_the_snapshots_of_those_that_are_gone_but_not_another_stacks() {
    Job job = job("former");
    inVolume(job, "echo first >note");
    Stream.of("shop_old", "shop_gone", "shop_eu_backup", "shop_live")
        .forEach(name -> job.with("-e BACKUP_SERVICE=" + name).run(0, "now"));
    job.run(
        0,
        "restic rewrite --forget -H shop_old -H shop_gone -H shop_eu_backup --new-time '2020-01-01 00:00:00'");
    Job heir = job.with("-e BACKUP_FORMERLY=shop_old -e 'BACKUP_KEEP=--keep-last 1'");

    assertThat(heir.with("-e BACKUP_STACK=test -e BACKUP_SERVICE=test_backup").run(1, "verify"))
        .contains("no complete snapshot");
    assertThat(heir.run(0, "restore --replace")).contains("shop_old");
    inVolume(job, "mv .backup/follows .backup/id");
    heir.run(0, "now");

    assertThat(job.run(0, "list")).contains("shop_eu_backup", "shop_live", "3 snapshots");
  }

  @Test
  void the_secret_may_come_from_any_editor() {
    Job job = job("secret");
    engine.run("printf 'RESTIC_PASSWORD=word \\r\\n' >/srv/backup.env");
    job.run(0, "now");
    engine.run(
        "printf '\\357\\273\\277 export RESTIC_PASSWORD = \"word\" \\r\\n \\r\\n' >/srv/backup.env");
    job.run(0, "list");
    engine.run("echo RESTIC_PASSWORD=word | iconv -t UTF-16 >/srv/backup.env");
    assertThat(job.run(1, "list")).contains("Save its file as UTF-8");
  }

  @Test
  void an_interrupt_ends_restic_and_a_killed_jobs_lock_holds_up_no_backup() {
    Job job = job("signal").with("-e 'BACKUP_KEEP=--keep-last 1'");
    String locks = "ls /srv/restic/signal/locks | wc -l";
    job.run(0, "now");
    inVolume(job, "truncate -s 1000G slow");

    job.with("-d --name slow").run(0, "now");
    engine.shell().await(locks, "1");
    assertThat(engine.run("docker wait slow & docker stop -t 200 slow >/dev/null; wait"))
        .isEqualTo("130");
    assertThat(engine.run(locks)).isEqualTo("0");

    job.with("-d --name killed").run(0, "now");
    engine.shell().await(locks, "1");
    engine.run("docker kill killed");
    inVolume(job, "rm slow");
    assertThat(job.run(0, "now")).contains("a later backup will delete the old snapshots");
  }
}

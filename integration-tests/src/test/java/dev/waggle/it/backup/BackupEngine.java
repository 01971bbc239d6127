package dev.waggle.it.backup;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.data.Terminal;
import dev.waggle.it.examples.ExampleSwarm;
import java.io.IOException;
import java.nio.file.Path;

/**
 * One engine that runs the jobs of {@code examples/backup} as plain containers, with a repository.
 */
record BackupEngine(Hosts hosts) implements AutoCloseable {
  static BackupEngine start(String prefix, String network, String... images) throws IOException {
    Hosts.require("micromamba");
    BackupEngine engine = new BackupEngine(Swarms.hosts(prefix, network));
    engine.hosts.up(1);
    engine.moveToADiskOfItsOwn();
    ExampleSwarm.load(engine.hosts, 1, images);
    ExampleSwarm.load(engine.hosts, 1, "restic/restic:0.19.1", "rest-server:local");
    engine.run("docker network create shop");
    String server =
        "docker run -d --network shop --name %s -v /srv/restic:/data rest-server:local --no-auth %s";
    engine.run(server.formatted("store", ""));
    engine.run(server.formatted("append-only", "--append-only"));
    return engine;
  }

  private void moveToADiskOfItsOwn() {
    hosts.powerOff(1);
    hosts.addDisk(1, disk(), 12);
    hosts.powerOn(1);
    // As on XFS, root gets no more than what is reported as free.
    run("mount -o remount,resuid=65534,resgid=65534 " + disk());
  }

  private Path disk() {
    return hosts.directory(1).resolve("data");
  }

  /** Fills the disk of the containers, but for these megabytes. */
  void leaveFree(int megabytes) {
    freeTheDisk();
    run(
        "cd %s; sync -f .; fallocate -l $(($(stat -f -c '%%a * %%S' .) - (%d << 20))) filler"
            .formatted(disk(), megabytes));
  }

  void freeTheDisk() {
    run("rm -f " + disk().resolve("filler"));
  }

  /** A job with a repository of its own, which has the job's name. */
  record Job(BackupEngine engine, String name, String options) {
    Job with(String more) {
      return new Job(engine, name, options + " " + more);
    }

    String line(String words) {
      return "docker run --rm %s job-%s %s".formatted(options, name, words);
    }

    String run(int exit, String words) {
      return engine.shell().run(exit, line(words));
    }

    /** Takes a backup, and returns its snapshot's id. */
    String now(int exit) {
      run(exit, "now");
      return run(
          0, "restic snapshots --json | grep -o 'short_id\":\"[^\"]*' | tail -1 | tail -c 9");
    }

    /** Returns a checksum of all files of the repository. */
    String repository() {
      return engine.run("find /srv/restic/" + name + " -type f -exec cksum {} + | sort | cksum");
    }

    /** Changes one byte in each file of data, as a bad disk would. */
    void damage() {
      engine.run(
          ("for file in $(find /srv/restic/%s/data -type f); do"
                  + " printf 'damage' | dd of=$file bs=1 seek=40 conv=notrunc; done")
              .formatted(name));
    }
  }

  Job job(String name, String kind, String buildArgument) {
    run(
        "docker build -q -t job-%s --build-arg %s ../examples/backup"
            .formatted(name, buildArgument));
    run("echo RESTIC_PASSWORD=word >/srv/backup.env");
    return new Job(
        this,
        name,
        ("--network shop -v /srv/backup.env:/run/secrets/backup -e BACKUP_STACK=shop -e BACKUP_KEEP="
                + " -e BACKUP_SERVICE=shop_backup -e BACKUP_KIND=%s -e RESTIC_REPOSITORY=rest:http://store:8000/%s")
            .formatted(kind, name));
  }

  Terminal shell() {
    return Terminal.ofEngine(hosts, 1);
  }

  String run(String line) {
    return shell().run(line);
  }

  @Override
  public void close() {
    hosts.down();
  }
}

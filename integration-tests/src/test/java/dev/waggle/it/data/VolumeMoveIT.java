package dev.waggle.it.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.testing.Background;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** PostgreSQL and a pinned directory move between a manager and a worker, also under faults. */
@Timeout(1800)
class VolumeMoveIT {
  private static final int HOME = 2;
  private static final int AWAY = 3;
  private static final String UPLOADS = "/srv/shop/uploads";

  @AutoClose private static FaultSwarm swarm;
  private static Rows rows;
  private final Hosts hosts = swarm.hosts();
  private final Terminal manager = new Terminal(hosts, 1, swarm.nodes().socket(1));
  private final Terminal home = Terminal.ofEngine(hosts, HOME);
  private final Terminal away = Terminal.ofEngine(hosts, AWAY);

  @BeforeAll
  static void deploy() throws IOException {
    Hosts.assumePossible();
    Hosts.assumeInstalled("pg_ctlcluster", "flock", "tc", "mkfs.ext4");
    swarm = FaultSwarm.of(Swarms.ofWaggle(Swarms.hosts("move", "10.55.87")), 2, 1);
    Rows.importImages(swarm);
    Hosts hosts = swarm.hosts();
    Path disk = hosts.directory(AWAY).resolve("small");
    hosts.addDisk(AWAY, disk);
    Files.createSymbolicLink(hosts.srv(AWAY).resolve("shop"), disk);

    Terminal manager = new Terminal(hosts, 1, swarm.nodes().socket(1));
    manager.checkOut("shop.yaml", "/srv/shop");
    manager.run(
        """
        for node in %1$s %2$s; do docker node update --availability pause $node; done
        cd /srv/shop; waggle stack deploy --resolve-image never
        docker node update --availability active %2$s\
        """
            .formatted(hosts.name(1), hosts.name(AWAY)));
    Terminal home = Terminal.ofEngine(hosts, HOME);
    home.run("head -c 40m /dev/urandom >" + UPLOADS + "/film");
    rows = new Rows(home);
    rows.begin();
  }

  @Test
  void the_shop_moves_outlasts_a_power_cut_and_moves_back() {
    String kept = home.run("docker volume ls -qf name=shop_notes");
    List<String> items = List.of("shop_data", kept, UPLOADS);
    int other = swarm.leader() == 1 ? HOME : 1;
    Terminal follower = new Terminal(hosts, other, swarm.nodes().socket(other));
    List<String> firstRemovals =
        items.stream().map(item -> printedRemoval(follower.run(move(item, AWAY)), HOME)).toList();
    hosts.blackout();
    swarm.machines().forEach(swarm.nodes()::launch);
    swarm.machines().forEach(swarm.nodes()::awaitAnswer);
    swarm.awaitHealthy();
    List<String> before = rows.acknowledged();
    rows.moveTo(away);
    rows.checkAndWrite("the move");
    assertThat(away.run("docker volume inspect shop_data")).contains("com.docker.stack.namespace");
    assertThat(manager.run(move("shop_data", AWAY))).contains("already on");
    assertThat(home.run("ls $(docker info -f '{{.DockerRootDir}}')/waggle-old-copies"))
        .contains("shop_data", kept, "uploads");

    for (String item : items) {
      String said = manager.run(move(item, HOME));
      assertThat(said).contains(item + ".before-move-");
      manager.run(printedRemoval(said, AWAY));
    }
    assertThat(away.run("ls $(docker info -f '{{.DockerRootDir}}')/waggle-old-copies"))
        .doesNotContain("shop_data", kept, "uploads");
    firstRemovals.forEach(
        stale -> assertThat(manager.run(1, stale + " --yes")).contains("no old copy"));
    rows.moveTo(home);
    rows.checkAndWrite("the move back");
    assertThat(home.run("cat " + UPLOADS + ".before-move-*/rows").lines()).isEqualTo(before);
    assertTargetIsClean();
  }

  @Test
  void a_volume_that_binds_a_directory_takes_it_along() {
    home.run("mkdir /srv/pages; echo text >/srv/pages/one");
    manager.run(
        "docker service create -q --no-resolve-image --name wiki --stop-grace-period 1s -l dev.waggle.volumes=pinned --mount src=pages,dst=/data,volume-driver=local,volume-opt=type=none,volume-opt=o=bind,volume-opt=device=/srv/pages busybox sleep 100000");
    manager.run(move("pages", AWAY));
    assertThat(
            away.run("cat /srv/pages/one; docker exec $(docker ps -qf name=wiki) cat /data/one")
                .lines())
        .containsExactly("text", "text");
    manager.run("docker service rm wiki");
  }

  @Test
  void a_container_beside_the_swarm_is_refused_before_anything_stops() {
    home.run("docker run -d --name outsider --network none -v shop_data:/data busybox sleep 1000");
    String running = home.run("docker ps -qf name=shop_");
    assertThat(manager.run(1, move("shop_data", AWAY))).contains("container outsider");
    assertThat(home.run("docker ps -qf name=shop_")).isEqualTo(running);
    home.run("docker rm -f outsider");
  }

  @Test
  void a_killed_client_takes_the_move_back() {
    interrupt("shop_data", 137, () -> manager.run("kill -9 $(cat /srv/client)"));
  }

  @Test
  void a_killed_manager_takes_the_move_back() {
    assertThat(interrupt("shop_data", 1, () -> restart(1))).contains("repeat this command");
  }

  @Test
  void a_killed_target_deletes_its_staging() {
    assertThat(interrupt("shop_data", 1, () -> restart(AWAY))).contains(hosts.name(AWAY));
  }

  @Test
  void a_hung_target_ends_the_move() {
    Runnable hang =
        () -> {
          swarm.nodes().signal(AWAY, "STOP");
          home.await("docker ps", "shop_db");
          swarm.nodes().signal(AWAY, "CONT");
        };
    assertThat(interrupt("shop_data", 1, hang)).contains(hosts.name(AWAY));
  }

  @Test
  void a_disk_that_fills_up_ends_the_move_and_refuses_the_next() {
    String fill =
        "cd /srv/shop; fallocate -l $(($(df -m --output=avail . | tail -1) - 100))m filler";
    assertThat(interrupt(UPLOADS, 1, () -> away.run(fill))).contains("not enough disk space");
    assertThat(manager.run(1, move(UPLOADS, AWAY) + " --dry-run"))
        .contains("not enough disk space");
    away.run("rm /srv/shop/filler");
  }

  /** Causes the fault during a slow copy. Returns what the command has printed. */
  private String interrupt(String item, int exit, Runnable fault) {
    home.run("tc qdisc replace dev eth0 root tbf rate 4mbit burst 64k latency 50ms");
    CompletableFuture<String> command =
        Background.supply(
            () -> manager.run(exit, move(item, AWAY) + " & echo $! >/srv/client; wait $!"));
    try {
      away.await(findStaging() + " -exec ls {} +", "data");
      fault.run();
      command.join();
    } finally {
      home.run("tc qdisc del dev eth0 root");
    }
    swarm.awaitHealthy();
    rows.checkAndWrite("the fault");
    assertTargetIsClean();
    return command.join();
  }

  private void assertTargetIsClean() {
    away.await("echo \"[$(" + findStaging() + ")]\"", "[]");
    assertThat(away.run("docker volume ls; ls /srv/shop/")).doesNotContain("shop_", "uploads");
  }

  private String findStaging() {
    return "find " + hosts.directory(AWAY) + " -maxdepth 2 -name '.waggle-move-*'";
  }

  private void restart(int host) {
    swarm.nodes().end(host, "KILL");
    swarm.nodes().launch(host);
    swarm.nodes().awaitAnswer(host);
  }

  private String printedRemoval(String said, int host) {
    String start = "  waggle volume rm --old --node " + hosts.name(host);
    return said.lines().filter(line -> line.startsWith(start)).findFirst().orElseThrow();
  }

  private String move(String item, int host) {
    return "waggle volume move " + item + " " + hosts.name(host);
  }
}

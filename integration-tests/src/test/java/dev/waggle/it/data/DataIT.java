package dev.waggle.it.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real PostgreSQL runs under Docker Compose on one machine, the box, and then as a stack. */
@Timeout(1800)
class DataIT {
  private static final int BOX = 3;
  private static final int OTHER = 2;
  private static final String SHOP = "cd /srv/shop; ";
  private static final String SECOND_CHECKOUT = "cd /srv/builds/2/shop; ";
  private static final String DEPLOY = "waggle stack deploy --resolve-image never";
  private static final String NAME_THE_NODE = "docker node update --label-add";

  @AutoClose private static FaultSwarm swarm;
  private final Hosts hosts = swarm.hosts();
  private final Terminal manager = new Terminal(hosts, 1, swarm.nodes().socket(1));
  private final Terminal box = Terminal.ofEngine(hosts, BOX);
  private final String boxName = hosts.name(BOX);
  private final Rows rows = new Rows(box);

  @BeforeAll
  static void form() throws IOException {
    Hosts.assumePossible();
    Hosts.assumeInstalled("docker-compose", "pg_ctlcluster", "flock");
    Files.deleteIfExists(Terminal.TRANSCRIPT);
    swarm = FaultSwarm.of(Swarms.ofWaggle(Swarms.hosts("rows", "10.55.7")), 1, 2);
    Rows.importImages(swarm);
  }

  @Test
  void a_compose_project_keeps_its_rows_through_the_move_and_all_events() {
    runUnderCompose();
    move();
    updateAndRollBack();
    box.run("docker kill $(docker ps -qf name=shop_)");
    check("a crash");
    drain();
    cutPower();
    manager.run("docker stack rm --detach=false shop");
    manager.run(SECOND_CHECKOUT + DEPLOY);
    checkWithBackup("stack rm");
    assertThat(manager.run("waggle volume ls").lines())
        .anySatisfy(line -> assertThat(line).contains("shop_data", boxName, "shop_db"));
    refuseASecondWriter();
    moveThereAndBack();
    leaveAndJoin();
  }

  @Test
  void copies_on_two_machines_are_refused_until_the_named_command_decides() {
    for (int host : swarm.workers()) {
      Terminal.ofEngine(hosts, host)
          .run(
              "docker run --rm --network none -v twice_pages:/data busybox touch /data/"
                  + hosts.name(host));
    }
    manager.checkOut("wiki.yaml", "/srv/twice");
    String refusal = manager.run(1, "cd /srv/twice; " + DEPLOY);
    assertThat(refusal).contains("twice_pages", hosts.name(OTHER), boxName, NAME_THE_NODE);
    assertThat(manager.run("docker service ls")).doesNotContain("twice_app");

    manager.run(
        refusal.substring(refusal.indexOf(NAME_THE_NODE), refusal.indexOf("NODE")) + boxName);
    manager.run("cd /srv/twice; " + DEPLOY);
    assertThat(box.run("docker exec $(docker ps -qf name=twice_app) ls /data")).isEqualTo(boxName);
    manager.run("docker stack rm twice");
  }

  @Test
  void the_volume_of_an_image_in_a_new_stack_outlasts_all_but_down_with_volumes() {
    manager.checkOut("diary.yaml", "/srv/diary");
    manager.run("cd /srv/diary; RELEASE=1 " + DEPLOY);
    manager.run("cd /srv/diary; RELEASE=2 " + DEPLOY);
    manager.run("docker stack rm --detach=false diary");
    manager.run("cd /srv/diary; RELEASE=3 " + DEPLOY);

    String stack = "cd /srv/diary; RELEASE=4 waggle stack ";
    manager.run(stack + "stop");
    assertThat(manager.run("docker service ps diary_app")).doesNotContain("Running");
    manager.run(stack + "start");
    assertThat(manager.run(stack + "exec -T app cat /data/releases").lines())
        .containsExactly("1", "2", "3", "3");

    assertThat(manager.run(1, stack + "down -v")).contains("volume diary_app.1.data-", "--yes");
    manager.run(stack + "down -v --yes");
    assertThat(manager.run("waggle volume ls; docker stack ls")).doesNotContain("diary");
  }

  private void runUnderCompose() {
    // The scheduler prefers nodes with fewer tasks.
    manager.run(
        "docker service create -q --no-resolve-image --name ballast --replicas 3 --stop-grace-period 1s --constraint node.hostname==%s busybox sleep 100000"
            .formatted(boxName));
    box.checkOut("shop.yaml", "/srv/shop");
    box.run(SHOP + "docker-compose up -d --pull never");
    rows.begin();
  }

  private void move() {
    manager.checkOut("shop.yaml", "/srv/shop");
    assertThat(manager.run(1, SHOP + DEPLOY))
        .containsPattern("docker compose (down|stop)")
        .contains(boxName);
    assertThat(manager.run("docker service ls")).doesNotContain("shop_");
    check("the refusal");

    box.run(SHOP + "docker-compose stop");
    assertThat(manager.run(SHOP + DEPLOY))
        .contains("shop_data", "/srv/shop/uploads", boxName, "in spite of start-first");
    box.run(SHOP + "docker-compose down");
    checkWithBackup("the move");
  }

  private void updateAndRollBack() {
    manager.checkOut("shop.yaml", "/srv/builds/2/shop");
    manager.run(SECOND_CHECKOUT + "RELEASE=2 " + DEPLOY);
    assertRelease("2");
    checkWithBackup("an update");

    manager.run("waggle stack rollback shop");
    assertRelease("1");
    check("a rollback");
  }

  private void assertRelease(String number) {
    assertThat(
            box.run(
                    "for id in $(docker ps -qf name=shop_); do docker exec $id sh -c 'echo $RELEASE'; done")
                .lines())
        .containsExactly(number, number, number);
  }

  private void drain() {
    manager.run("docker node update --availability drain " + boxName);
    awaitWaiting("and is drained", "waggle volume move");
    box.await("echo \"[$(docker ps -qf name=shop_)]\"", "[]");
    manager.run("docker node update --availability active " + boxName);
    check("a drain");
  }

  /** While the box is off, the managers cannot know whether it has a new stack's volume. */
  private void cutPower() {
    swarm.nodes().powerOff(BOX);
    try {
      awaitWaiting("and is Down", "--label-rm");
      manager.checkOut("wiki.yaml", "/srv/wiki");
      assertThat(manager.run(4, "cd /srv/wiki; " + DEPLOY + " --timeout 10s"))
          .contains("wiki_pages", boxName, NAME_THE_NODE);
      manager.await("docker service ps --no-trunc wiki_app", "Pending", NAME_THE_NODE);
    } finally {
      swarm.nodes().powerOn(BOX);
    }
    check("a power cut");
    manager.await("docker stack services wiki", "1/1");
  }

  private void refuseASecondWriter() {
    assertThat(manager.run(1, SHOP + DEPLOY + " staging"))
        .contains("shop_uploads", "second writer");
    assertThat(manager.run("docker service ls")).doesNotContain("staging_");
  }

  /** {@link VolumeMoveIT} has the faults during a move. */
  private void moveThereAndBack() {
    String anonymous =
        box.run("docker inspect -f '{{(index .Mounts 0).Name}}' $(docker ps -qf name=shop_notes)");
    List<String> items = List.of("shop_data", anonymous, "/srv/shop/uploads");
    List<String> outdated = move(items, OTHER);
    assertThat(box.run("docker ps")).doesNotContain("shop_");

    List<String> current = move(items, BOX);
    outdated.forEach(removal -> manager.run(1, removal));
    current.forEach(manager::run);
    rows.checkAndWrite("the printed removals");
    assertThat(Terminal.ofEngine(hosts, OTHER).run("docker volume ls; find /srv"))
        .doesNotContain("shop_", anonymous, "uploads");
  }

  /** Returns the commands that the moves print for the old copies on their source. */
  private List<String> move(List<String> items, int host) {
    List<String> removals = new ArrayList<>();
    for (String item : items) {
      String said = manager.run("waggle volume move " + item + " " + hosts.name(host));
      removals.add(
          said.substring(said.lastIndexOf("waggle volume rm")).lines().findFirst().orElseThrow());
    }
    rows.moveTo(Terminal.ofEngine(hosts, host));
    rows.checkAndWrite("volume move");
    return removals;
  }

  private void leaveAndJoin() {
    Terminal node = new Terminal(hosts, BOX, swarm.nodes().socket(BOX));
    String former = node.run("docker info -f {{.Swarm.NodeID}}");
    String invitation = manager.run("docker swarm join-token worker | grep 'swarm join'");
    node.run("docker swarm leave");
    manager.await("docker node ls", "Down");
    assertThat(manager.run(1, "docker node rm " + former)).contains("shop_data", "volume reset");
    node.run(invitation);
    rows.checkAndWrite("leaving and joining");
    manager.run("docker node rm " + former);
  }

  private void awaitWaiting(String why, String remedy) {
    for (String service : List.of("db", "uploads", "notes")) {
      manager.await("waggle explain shop_" + service, boxName, why, remedy);
    }
  }

  /** The old database has shut down before the job ran, so all rows are in the table's file. */
  private void checkWithBackup(String event) {
    assertThat(manager.run("docker service logs --raw shop_backup").lines())
        .as("backup after %s", event)
        .containsAll(rows.acknowledged());
    check(event);
  }

  private void check(String event) {
    rows.checkAndWrite(event);
    for (int host : swarm.allBut(BOX)) {
      assertThat(Terminal.ofEngine(hosts, host).run("docker ps -a; docker volume ls; find /srv"))
          .as("%s after %s", hosts.name(host), event)
          .doesNotContain("shop_", "uploads");
    }
  }
}

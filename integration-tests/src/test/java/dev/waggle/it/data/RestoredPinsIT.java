package dev.waggle.it.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The swarm is restored from a backup that is older than the forced removal of a node with data.
 */
@Timeout(1200)
class RestoredPinsIT {
  private static final int REMOVED = 2;
  private static final int SUCCESSOR = 3;
  private static final String ROWS = "cat $(docker volume inspect -f '{{.Mountpoint}}' rows)/rows";

  @AutoClose private static FaultSwarm swarm;
  private final Hosts hosts = swarm.hosts();
  private final Terminal manager = new Terminal(hosts, 1, swarm.nodes().socket(1));
  private final Terminal removed = Terminal.ofEngine(hosts, REMOVED);
  private final Terminal successor = Terminal.ofEngine(hosts, SUCCESSOR);

  @BeforeAll
  static void form() throws IOException {
    Hosts.assumePossible();
    swarm = FaultSwarm.of(Swarms.ofWaggle(Swarms.hosts("repi", "10.55.143")), 1, 2);
  }

  @Test
  void no_task_starts_on_the_old_copy_and_the_advice_leads_to_the_newer_one() {
    deployAndBackUp();
    hosts.powerOff(REMOVED);
    manager.await("docker node ls", "Down");
    manager.run("docker node rm --force " + hosts.name(REMOVED));
    successor.await(ROWS + " || true", "started");

    restore();
    manager.await("waggle explain db || true", "has a copy that was created since");
    String warning = manager.run("docker info 2>&1 | grep 'created since'");
    List<String> advice =
        Pattern.compile("\"(docker [^\"]+)\"")
            .matcher(warning)
            .results()
            .map(found -> found.group(1))
            .toList();
    assertThat(advice).hasSize(2);
    assertThat(manager.run(1, "waggle volume move rows " + hosts.name(SUCCESSOR)))
        .contains("created since");
    manager.run("docker service scale -d db=0");
    advice.forEach(manager::run);
    manager.run("docker service scale db=1");

    assertThat(successor.run(ROWS).lines()).hasSize(2);
    assertThat(removed.run(ROWS).lines()).hasSize(1);
    assertThat(manager.run("docker info 2>&1")).doesNotContain("created since");
  }

  private void deployAndBackUp() {
    manager.run(
        """
        docker node update --availability drain %s; docker node update --availability pause %2$s
        docker service create -q --no-resolve-image --name db --stop-grace-period 1s -l dev.waggle.volumes=pinned \\
          --mount src=rows,dst=/data busybox sh -c 'echo started >>/data/rows; sleep 100000'
        docker node update --availability active %2$s
        echo passphrase >/srv/pass; waggle backup /srv/swarm.bak --passphrase-file /srv/pass\
        """
            .formatted(hosts.name(1), hosts.name(SUCCESSOR)));
  }

  private void restore() {
    swarm.nodes().end(1, "KILL");
    manager.run("rm -r " + swarm.nodes().dataDirectory(1));
    swarm.nodes().launch(1);
    swarm.nodes().awaitAnswer(1);
    swarm.nodes().powerOn(REMOVED);
    manager.run(
        "waggle restore /srv/swarm.bak --passphrase-file /srv/pass --advertise-addr "
            + hosts.address(1));
    swarm.awaitHealthy();
  }
}

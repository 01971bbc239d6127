package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.OverlaySwarm.ALL;
import static dev.waggle.it.chaos.OverlaySwarm.OUTSIDE;
import static dev.waggle.it.chaos.OverlaySwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleBuild;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Networks and ports on machines without an engine. */
@Timeout(900)
class OverlayProcessesIT {
  private final Hosts hosts = Swarms.bareHosts("ovlp", "10.51.4");
  @AutoClose private OverlaySwarm swarm;

  @BeforeEach
  void make_machines() throws IOException {
    swarm = new OverlaySwarm(hosts);
  }

  @Test
  void processes_on_three_machines_have_names_and_ports_and_outlive_their_node() {
    swarm.form();
    List<String> tasks = serveAndAsk(ALL);
    swarm
        .faults()
        .withLongGrace(() ->
            Reply.answered(
                swarm.underLoad(
                    8080,
                    ALL,
                    () -> {
                      swarm.faults().nodes().end(2, "KILL");
                      swarm.faults().nodes().launch(2);
                      swarm.faults().nodes().awaitAnswer(2);
                      swarm.faults().awaitHealthy(); // until then its tasks are suspect
                      askByName("again", tasks);
                    })));
    removeAll(ALL);
  }

  @Test
  void the_three_nodes_of_up_share_one_kernel() {
    up("", 3);
    serveAndAsk(List.of(1));
    Reply.answered(swarm.tryFrom(1, "127.0.0.1:8080"));
    removeAll(List.of(1));
  }

  @Test
  void an_ordinary_user_is_told_what_a_port_needs_and_that_works() {
    up("setpriv --reuid 65534 --regid 65534 --clear-groups", 1);
    String create = " service create --no-resolve-image --name web -p 8080:80 none sleep 100";
    new Background(hosts, 1, "docker -H unix://" + swarm.client(1).socket() + create)
        .awaitPrinted("--publish mode=host,published=N,target=N");
    assertThat(swarm.docker("service ps web")).contains("ports need root or Docker");
    swarm.docker("service rm web");

    swarm.create("own", "-p mode=host,published=8081,target=8081", hosts.traffic() + " serve 8081");
    soon(() -> swarm.ask(8081, List.of(1)));
    soon(() -> assertThat(swarm.docker("service ps own")).contains("*:8081->8081/tcp"));
  }

  /**
   * Runs {@code up} from a world-readable copy. The copy is read-only, or {@code up} would spend a
   * minute on a class archive. The process ends with its test host.
   */
  private void up(String asUser, int nodes) {
    Path home = hosts.directory(1).resolve("u");
    WaggleBuild build = Swarms.present();
    swarm.on(
        1,
        "mkdir -m 777 %s && cp -a %s %s %s"
            .formatted(home, build.script().getParent(), build.node(), home));
    new Background(
            hosts,
            1,
            "cd %s && mount --bind -o ro node node && HOME=$PWD XDG_STATE_HOME=$PWD WAGGLE_HOME=$PWD/node WAGGLE_ENGINE=unix://$PWD/none %s bin/waggle up --nodes %d"
                .formatted(home, asUser, nodes))
        .awaitPrinted("tasks of hello run");
    swarm.manageBy(home.resolve("waggle/up/1/waggle.sock"));
  }

  private List<String> serveAndAsk(List<Integer> machines) {
    swarm.docker("network create -d overlay app");
    swarm.create("web", "--mode global --network app -p 8080:80");
    List<String> tasks = swarm.awaitTasks("web", 3);
    for (int host : machines) {
      soon(() ->
          assertThat(swarm.ask(8080, List.of(host))).map(Reply::task).hasSameElementsAs(tasks));
    }
    assertThat(swarm.ask(8080, machines)).map(Reply::client).containsOnly(hosts.address(OUTSIDE));
    askByName("asker", tasks);
    return tasks;
  }

  /** Runs a global job that calls the service and an external host as soon as it starts. */
  private void askByName(String job, List<String> tasks) {
    Path answers = hosts.directory(1).resolve(job);
    swarm.on(1, "install -m 666 /dev/null " + answers);
    swarm.create(
        job,
        "--mode global-job --network app",
        "sh -c '%s ask 30 web:80 outside.test:80 >>%s'".formatted(hosts.traffic(), answers));
    soon(() -> assertThat(swarm.docker("service ls -f name=" + job)).contains("3/3 completed"));
    assertThat(Reply.answered(swarm.on(1, "cat " + answers))).map(Reply::task).containsAll(tasks);
  }

  private void removeAll(List<Integer> machines) {
    swarm.docker("service ls -q | xargs docker service rm");
    for (int host : machines) {
      soon(() -> assertThat(swarm.on(host, "ip link")).doesNotContain("wp-", "wb-", "wx-"));
    }
  }
}

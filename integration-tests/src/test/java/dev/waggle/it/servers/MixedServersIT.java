package dev.waggle.it.servers;

import static dev.waggle.it.servers.Machine.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.it.compat.Client;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.WaggleBuild;
import dev.waggle.it.compat.WaggleSwarm;
import dev.waggle.it.container.ServiceWriter;
import dev.waggle.it.container.UnixHttp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The downloaded servers and a {@code bin/waggle node} as the managers of one swarm. */
class MixedServersIT {
  private static final int PLAIN = Product.downloaded().size() + 1;

  private final Hosts hosts = new Hosts(Machine.TOOL, "wam", "10.73.0", Path.of("/tmp/wam-hosts"));
  private final WaggleSwarm plain =
      new WaggleSwarm(
          hosts,
          new WaggleBuild(
              Machine.ROOT.resolve("bin/waggle"), Path.of(System.getProperty("waggle.node.dir"))));
  private final List<AppServer> servers = new ArrayList<>();
  private boolean started;

  @AfterEach
  void stop() {
    servers.forEach(server -> server.keepLog("mixed-" + server.machine.number()));
    if (started) {
      plain.stop();
    }
  }

  @Test
  void each_is_redeployed_while_a_client_writes_and_no_write_or_container_is_lost()
      throws IOException {
    Hosts.assumePossible();
    assumeTrue(PLAIN >= 3, "needs two servers or more: make app-servers");
    Machine first = form();
    Web.create(first);
    servers.forEach(server -> Web.awaitAt(server.machine));
    List<String> containers = containers();
    for (AppServer server : servers) {
      String fetch = "exec %s wget -qO- web/page".formatted(Web.container(server.machine));
      assertThat(first.docker(fetch)).isEqualTo("hello");
    }

    ServiceWriter writer = ServiceWriter.start("mixed", new UnixHttp(plain.socket(PLAIN)));
    try (writer) {
      for (AppServer server : servers) {
        int before = writer.acknowledged().size();
        server.redeploy();
        awaitWhole(server.machine);
        eventually("more writes").until(() -> writer.acknowledged().size() > before);
      }
    }

    assertThat(first.docker("service ls --format {{.Name}}").lines())
        .containsAll(writer.acknowledged())
        .noneMatch(writer.refused()::containsKey);
    assertThat(containers()).doesNotContain("").isEqualTo(containers);
    servers.forEach(server -> Web.awaitAt(server.machine));
  }

  /** Forms the swarm and returns its leader, the first server's machine. */
  private Machine form() {
    started = true;
    hosts.up(PLAIN);
    for (Product product : Product.downloaded()) {
      AppServer server = product.installOn(new Machine(hosts, servers.size() + 1, 0));
      servers.add(server);
      server.start();
      server.set(server.usualSettings());
      server.deploy();
    }
    plain.launch(PLAIN);
    plain.awaitAnswer(PLAIN);
    Machine first = servers.getFirst().machine;
    first.docker("swarm init --advertise-addr " + first.address());
    String join =
        "swarm join --token %s %s:2377"
            .formatted(first.docker("swarm join-token -q manager"), first.address());
    // On a busy machine a join may time out and continue in the background.
    servers.stream().skip(1).forEach(server -> new Client(server.machine.socket()).docker(join));
    new Client(plain.socket(PLAIN)).docker(join);
    awaitWhole(first);
    return first;
  }

  private static void awaitWhole(Machine at) {
    eventually("all managers are ready and reachable")
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(at.docker("node ls --format {{.Status}}{{.ManagerStatus}}").lines())
                .hasSize(PLAIN)
                .allMatch(line -> line.matches("Ready(Leader|Reachable)")));
  }

  private List<String> containers() {
    return servers.stream().map(server -> Web.container(server.machine)).toList();
  }
}

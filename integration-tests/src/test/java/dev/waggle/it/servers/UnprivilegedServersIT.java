package dev.waggle.it.servers;

import static dev.waggle.it.servers.Machine.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.container.UnixHttp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Each server as an ordinary user without an engine: wrong settings, processes, a restart. */
class UnprivilegedServersIT {
  private static final int NOBODY = 65_534;
  private static final int OTHER_USER = 4_711;

  private final Hosts hosts = Hosts.bare(Machine.TOOL, "wau", "10.72.0", Path.of("/tmp/wau-hosts"));
  private final Machine machine = new Machine(hosts, 1, NOBODY);

  @TestFactory
  Stream<DynamicTest> tasks_are_processes_and_the_status_says_what_is_missing() throws IOException {
    Hosts.assumePossible();
    Hosts.assumeInstalled("unzip", "curl", "setpriv");
    assumeFalse(Product.downloaded().isEmpty(), "needs a server: make app-servers");
    return Product.downloaded().stream()
        .map(product -> dynamicTest(product.toString(), () -> on(product)));
  }

  private void on(Product product) throws IOException {
    hosts.up(1);
    try {
      AppServer server = product.installOn(machine);
      try {
        machine.run("chown -R %d:%1$d .".formatted(NOBODY));
        play(server);
      } finally {
        server.keepLog(product + "-unprivileged");
      }
    } finally {
      hosts.down();
    }
  }

  private void play(AppServer server) throws IOException {
    server.start();
    Footprint before = Footprint.of(server);
    Map<String, String> settings = new HashMap<>(server.usualSettings());
    settings.put("waggle.runtime", "process");
    settings.put("waggle.socket.group", String.valueOf(NOBODY));
    settings.put("waggle.exit.on.failure", "true");
    settings.put("waggle.heap", "much");
    settings.put("waggle.cpus", "many");
    refused(server, settings, "waggle.heap must be a size");
    refused(server, Map.of("waggle.heap", "128m"), "waggle.cpus is a number of CPUs");
    server.set(Map.of("waggle.cpus", "1"));
    server.deploy();

    assertThat(machine.run("stat -c '%a %g' w w/waggle.sock")).isEqualTo("710 65534\n660 65534");
    String ping = "curl -sf --unix-socket w/waggle.sock http://x/_ping";
    assertThat(machine.tryAs(OTHER_USER, ping).ok()).isFalse();
    assertThat(machine.run("setpriv --reuid=4711 --regid=4711 --groups=65534 " + ping))
        .isEqualTo("OK");

    machine.docker("swarm init --advertise-addr " + machine.address());
    machine.docker("service create -q --name nap --replicas 2 --no-resolve-image any sleep 1h");
    machine.docker("network create -d overlay --attachable front");
    eventually("the node says what it lacks")
        .until(
            () -> machine.docker("node inspect self -f {{.Status.Message}}").contains("need root"));
    UnixHttp.Answer tooMany =
        new UnixHttp(machine.socket())
            .post(
                "/services/create",
                """
                {"Name":"big","TaskTemplate":{"ContainerSpec":{"Image":"any"}},
                 "Mode":{"Replicated":{"Replicas":20000}}}\
                """);
    assertThat(tooMany.body()).as("the limit of 128m, not of the server's heap").contains("13107");
    String tasks = machine.docker("service ps -q nap");

    server.restart();
    eventually("the service is back")
        .ignoreExceptions()
        .until(() -> machine.docker("service ls --format {{.Replicas}}").equals("2/2"));
    machine.docker("service scale nap=3");
    assertThat(machine.docker("service ps -q nap").lines())
        .hasSize(3)
        .containsAll(tasks.lines().toList());

    server.undeploy();
    if (server instanceof Payara) {
      before.assertClosed(); // Payara's monitoring retains the startup threads' stack traces
    } else {
      before.assertRestored();
    }
  }

  /** Checks that a failed deployment logs why, leaves the server up and frees the directory. */
  private void refused(AppServer server, Map<String, String> settings, String why) {
    server.set(settings);
    server.untilLogged(why, server::submit);
    server.undeploy();
    assertThat(server.get("/")).isEqualTo("200 shop");
  }
}

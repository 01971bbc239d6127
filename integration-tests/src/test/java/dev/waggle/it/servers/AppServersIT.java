package dev.waggle.it.servers;

import static dev.waggle.it.servers.Machine.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.container.UnixHttp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Deploys and undeploys the EAR on each application server, as root and with an engine. */
class AppServersIT {
  private final Hosts hosts = new Hosts(Machine.TOOL, "was", "10.71.0", Path.of("/tmp/was-hosts"));
  private final Machine machine = new Machine(hosts, 1, 0);

  @TestFactory
  Stream<DynamicTest> a_node_comes_and_goes_and_the_server_stays_as_it_was() throws IOException {
    Hosts.assumePossible();
    Hosts.assumeInstalled("unzip", "curl");
    assumeFalse(Product.downloaded().isEmpty(), "needs a server: make app-servers");
    return Product.downloaded().stream()
        .map(product -> dynamicTest(product.toString(), () -> on(product)));
  }

  private void on(Product product) throws IOException {
    hosts.up(1);
    try {
      AppServer server = product.installOn(machine);
      try {
        play(server);
      } finally {
        server.keepLog(product.toString());
      }
    } finally {
      hosts.down();
    }
  }

  private void play(AppServer server) throws IOException {
    server.start();
    eventually("the other application answers").until(() -> server.get("/").equals("200 shop"));
    Footprint before = Footprint.of(server);
    server.set(server.usualSettings());
    server.deploy();
    assertOthersUntouched(server);
    assertThat(Footprint.classes(server)).isNotEmpty();

    machine.docker("swarm init --autolock --advertise-addr " + machine.address());
    assertThat(server.jcmd("VM.system_properties")).doesNotContain("PRIVATE KEY");
    machine.docker("swarm update --autolock=false");
    Web.create(machine);
    Web.awaitAt(machine);
    assertThat(machine.docker("service logs --raw web")).isEqualTo("started");
    assertThat(api().get("/health/ready").body()).contains("waggle-manager", "waggle-agent");
    assertThat(api().get("/metrics").body()).contains("waggle_manager_leader");
    assertDockersErrors();
    assertConsoleOpens();
    assertStoresAnImage();
    String container = Web.container(machine);

    server.redeploy();
    eventually("the service is back")
        .ignoreExceptions()
        .until(() -> machine.docker("service ls --format {{.Replicas}}").equals("1/1"));
    eventually("the history has the service")
        .until(() -> api().get("/waggle/v1/history?type=service").body().contains("\"web\""));
    assertOthersUntouched(server);

    server.undeploy();
    before.assertRestored();
    assertThat(server.log()).as("drivers offered to the server").doesNotContain("war_org.h2");
    assertOthersUntouched(server);
    assertThat(Web.container(machine)).isNotEmpty().isEqualTo(container);
    Web.awaitAt(machine);
  }

  private UnixHttp api() {
    return new UnixHttp(machine.socket());
  }

  private static void assertOthersUntouched(AppServer server) {
    assertThat(server.get("/")).isEqualTo("200 shop");
    eventually("the server is healthy").until(() -> server.health().startsWith("200 "));
    assertThat(server.health()).doesNotContain("waggle-manager", "waggle-agent");
    assertThat(server.get("/metrics")).doesNotContain("waggle_manager");
    assertThat(server.get("/openapi")).doesNotContain("/services");
    assertThat(server.get("/waggle/services")).startsWith("404");
  }

  private void assertDockersErrors() throws IOException {
    UnixHttp.Answer missing = api().get("/v1.41/services/nobody");
    assertThat(missing.status()).isEqualTo(404);
    assertThat(missing.headers()).containsEntry("content-type", "application/json");
    assertThat(missing.json().path("message").asText()).isEqualTo("service nobody not found");
    assertThat(api().post("/services/create", "{").status()).isEqualTo(400);
    assertThat(api().get("/waggle/v1/nothing").body()).contains("page not found");
  }

  private void assertStoresAnImage() throws IOException {
    Matcher stored =
        Pattern.compile("waggle.invalid/[\\w:]+")
            .matcher(api().post("/waggle/v1/images?source=busybox", "").body());
    assertThat(stored.find()).isTrue();
    machine.docker(
        "service create --quiet --name stored --mode replicated-job --entrypoint true "
            + stored.group());
    machine.docker("service rm stored");
  }

  private void assertConsoleOpens() {
    String link =
        machine.run(
            "curl -s -X POST --unix-socket %s http://x/waggle/v1/console/links | grep -o 'http[^\"]*'"
                .formatted(machine.socket()));
    assertThat(link).contains(".localhost:2382/ui/#");
    assertThat(machine.get("http://127.0.0.1:2382/")).isEqualTo("302");
    assertThat(machine.get("http://127.0.0.1:2382/ui/")).startsWith("200 ").contains("<html");
  }
}

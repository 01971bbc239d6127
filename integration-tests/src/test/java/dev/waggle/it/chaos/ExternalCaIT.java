package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.OverlaySwarm.ALL;
import static dev.waggle.it.chaos.OverlaySwarm.OUTSIDE;
import static dev.waggle.it.chaos.OverlaySwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleBuild;
import dev.waggle.it.compat.WaggleSwarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Moves a swarm's CA to Debian's cfssl and back. Each test builds on the previous one. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(600)
class ExternalCaIT {
  private static final String SETTINGS =
      "info -f '{{json .Swarm.Cluster.Spec.CAConfig}} {{.Swarm.Cluster.RootRotationInProgress}}'";
  private static final String WARNINGS = "info -f '{{.Swarm.Warnings}}'";
  private static final String MUTUAL = "-mutual-tls-ca both.pem";

  @AutoClose private static OverlaySwarm swarm;
  private static Hosts hosts;
  private static Path dir;
  private static String recorded;
  private static String cfssl;
  private static String container;

  @BeforeAll
  static void start() throws IOException {
    Hosts.assumeInstalled("cfssl", "openssl", "curl");
    hosts = Swarms.hosts("cax", "10.63.0");
    swarm = new OverlaySwarm(hosts);
    dir = hosts.directory(OUTSIDE);
    recorded =
        Files.readString(Path.of("src/test/resources/external-ca/docker-28.txt"))
            .replace("10.63.0.3", hosts.address(OUTSIDE));
    Files.copy(Path.of("src/test/resources/external-ca/cfssl.json"), dir.resolve("cfssl.json"));
    String make = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 999 ";
    sh(
        OUTSIDE,
        make + "-keyout a.key -out a.pem -subj '/O=Acme/CN=Root a' -addext keyUsage=keyCertSign");
    sh(
        OUTSIDE,
        make
            + "-keyout tls.key -out tls.pem -subj /CN=cfssl -CA a.pem -CAkey a.key -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:"
            + hosts.address(OUTSIDE));
    nodes().beforeLaunch(host -> Map.of("WAGGLE_CONSOLE", hosts.address(host) + ":9443"));
    ALL.forEach(nodes()::launch);
    ALL.forEach(nodes()::awaitAnswer);
  }

  private static WaggleSwarm nodes() {
    return swarm.faults().nodes();
  }

  private static String sh(int host, String line) {
    return swarm.on(host, "cd " + dir + "; " + line).strip();
  }

  /** Runs the waggle command and returns stdout and stderr, ignoring the exit code. */
  private static String waggle(int host, String words) {
    WaggleBuild build = Swarms.present();
    return sh(
        host,
        "WAGGLE_HOME=%s WAGGLE_DATA_DIR=%s %s %s 2>&1 || true"
            .formatted(build.node(), nodes().dataDirectory(host), build.script(), words));
  }

  private static String url(int port) {
    return "https://%s:%d/api/v1/cfssl/sign".formatted(hosts.address(OUTSIDE), port);
  }

  private static String option(int port) {
    return " --external-ca protocol=cfssl,url=" + url(port);
  }

  private static void serve(int port, String options) {
    cfssl =
        sh(
            OUTSIDE,
            "cfssl serve -address %s -port %d -ca a.pem -ca-key a.key -config cfssl.json -tls-cert tls.pem -tls-key tls.key %s >>cfssl.log 2>&1 & echo $!"
                .formatted(hosts.address(OUTSIDE), port, options));
    soon(() -> assertThat(sh(OUTSIDE, "ss -ltn")).contains(":" + port));
  }

  private static void signal(String name) {
    sh(OUTSIDE, "kill -" + name + " " + cfssl);
  }

  private static String join(int host) {
    return swarm
        .client(host)
        .docker(
            "swarm join --token %s %s:2377"
                .formatted(swarm.docker("swarm join-token -q worker"), hosts.address(1)))
        .errors();
  }

  private static void awaitNodes(int ready, int managers) {
    soon(() -> {
      List<String> all =
          swarm.docker("node ls --format '{{.Status}} {{.ManagerStatus}}'").lines().toList();
      assertThat(all).filteredOn(node -> node.startsWith("Ready")).hasSize(ready);
      assertThat(all).filteredOn(node -> node.matches(".* (Leader|Reachable)")).hasSize(managers);
    });
  }

  private static void rotate(String options) {
    swarm.docker("swarm ca --rotate -q" + options);
    soon(() -> assertThat(swarm.docker(SETTINGS)).endsWith("false"));
  }

  private static void settingsAreDockers() {
    String pem = "-----BEGIN[^\"]*";
    assertThat(recorded.replaceAll(pem, "PEM").lines())
        .contains(swarm.docker(SETTINGS).replaceAll(pem, "PEM"));
  }

  /** Expects Docker's recorded error message, followed by the reason that Waggle adds. */
  private static void refusedAsByDocker(String words) {
    String docker =
        recorded
            .lines()
            .dropWhile(line -> !line.equals("$ [1] " + words))
            .skip(1)
            .findFirst()
            .orElseThrow();
    assertThat(swarm.client(1).docker(words.replace("a.pem", dir + "/a.pem")).errors())
        .startsWith(docker)
        .contains("cannot connect");
  }

  private static void clientReaches(int host) {
    soon(() ->
        assertThat(
                sh(
                    OUTSIDE,
                    "DOCKER_CERT_PATH=anna docker --tlsverify -H tcp://"
                        + hosts.address(host)
                        + ":2377 node ls"))
            .contains("Leader"));
  }

  @Test
  @Order(1)
  void init_keeps_its_own_root_and_says_that_the_ca_has_another() {
    swarm.docker("swarm init" + option(8888) + ",foo=bar");
    sh(OUTSIDE, "docker -H unix://" + nodes().socket(1) + " swarm ca | cat - a.pem >both.pem");
    serve(8888, MUTUAL);
    settingsAreDockers();
    assertThat(join(2)).contains("Timeout was reached", "not signed by the root");
    assertThat(swarm.docker("node ls -q")).hasLineCount(1);
  }

  @Test
  @Order(2)
  void the_swarm_rotates_to_the_ca() {
    swarm.client(2).docker("swarm leave --force").required();
    refusedAsByDocker("swarm ca --rotate -d --ca-cert a.pem" + option(8889));
    rotate("");
    sh(OUTSIDE, "docker -H unix://" + nodes().socket(1) + " swarm ca | cat - a.pem >both.pem");
    signal("KILL");
    serve(8888, MUTUAL);
    join(2);
    awaitNodes(2, 1);
    swarm.create("web", "--constraint node.hostname==" + hosts.name(2));
    swarm.awaitTasks("web", 1);
    container = swarm.container(2, "web");

    rotate(" --ca-cert " + dir + "/a.pem" + option(8888));

    settingsAreDockers();
    assertThat(swarm.docker("swarm ca")).isEqualTo(sh(OUTSIDE, "cat a.pem"));
    assertThat(swarm.docker("info")).contains("External CAs:", "cfssl: " + url(8888));
    refusedAsByDocker("swarm update" + option(8889));
  }

  @Test
  @Order(3)
  void clients_and_browsers_verify_the_manager() {
    assertThat(waggle(1, "client add anna --host swarm.test")).contains("is valid until");
    clientReaches(1);
    assertThat(waggle(1, "console")).contains("https://");
    soon(() ->
        sh(
            OUTSIDE,
            "curl -sS --noproxy '*' --cacert a.pem https://" + hosts.address(1) + ":9443/"));
  }

  @Test
  @Order(4)
  void a_ca_that_hangs_delays_join_and_promotion() {
    signal("STOP");
    try {
      swarm.docker("node promote " + hosts.name(2));
      swarm.docker("swarm join-token --rotate worker");
      assertThat(join(3)).contains("Timeout was reached", "no answer within");
      assertThat(waggle(1, "client add bob")).contains("no answer within");
      assertThat(waggle(1, "client ls")).doesNotContain("bob");
      assertThat(waggle(1, "doctor")).contains("the external CA");
      assertThat(
              sh(
                  1,
                  "curl -s --noproxy '*' --unix-socket "
                      + nodes().socket(1)
                      + " http://waggle/metrics"))
          .containsPattern("\nwaggle_external_ca_up\\S* 0");
    } finally {
      signal("CONT");
    }
    awaitNodes(3, 2);
    soon(() -> assertThat(swarm.docker(WARNINGS)).doesNotContain("external CA"));
    clientReaches(2);
  }

  @Test
  @Order(5)
  void a_manager_recovers_while_the_ca_is_away() {
    swarm.docker("node demote " + hosts.name(2));
    soon(() ->
        assertThat(
                sh(
                    OUTSIDE,
                    "openssl s_client -connect "
                        + hosts.address(2)
                        + ":2377 </dev/null 2>&1 || true"))
            .contains("swarm-worker"));
    signal("KILL");
    swarm.docker("swarm update --autolock");
    String key = swarm.docker("swarm unlock-key -q");
    nodes().end(1, "TERM");
    nodes().launch(1);
    nodes().awaitAnswer(1);
    sh(1, "echo " + key + " | docker -H unix://" + nodes().socket(1) + " swarm unlock");
    clientReaches(1);
    swarm.docker("swarm init --force-new-cluster");
    swarm.create("all", "--mode global");
    swarm.awaitTasks("all", 3);
  }

  @Test
  @Order(6)
  void a_backup_is_restored_with_a_ca_that_has_moved() {
    sh(1, "umask 077; echo a long enough passphrase >phrase");
    String file = " swarm.bak --passphrase-file phrase";
    assertThat(waggle(1, "backup" + file)).contains("Backup of");
    swarm.docker("swarm leave --force");
    serve(8889, "");
    assertThat(waggle(1, "restore" + file)).contains("cannot connect", "--external-ca");
    assertThat(waggle(1, "restore" + file + " --external-ca " + url(8889)))
        .doesNotContain("waggle: ");
    swarm.docker("swarm update" + option(8889));
    awaitNodes(3, 1);
  }

  @Test
  @Order(7)
  void the_swarm_rotates_back_and_no_task_has_stopped() {
    rotate("");
    assertThat(swarm.docker("swarm ca")).isNotEqualTo(sh(OUTSIDE, "cat a.pem"));
    signal("KILL");
    swarm.docker("node promote " + hosts.name(3));
    awaitNodes(3, 2);
    assertThat(swarm.container(2, "web")).isEqualTo(container);
  }
}

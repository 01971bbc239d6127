package dev.waggle.it.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.data.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A fourth machine releases the example shop with a key, from a checkout without {@code .env}. */
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StackKeyIT {
  private static final int RUNNER = 4;
  private static final String PASSWORD = "hunter2hunter2";
  private static final String DEPLOY = "waggle stack deploy --keep shop";
  private static final String NOTES =
      """
      services:
        notes: {profiles: [notes], build: site, command: sleep 1d, init: true, env_file: notes.env, secrets: [backup]}
      secrets:
        backup: {file: backup.env}
      """;

  @AutoClose private static ExampleSwarm example;
  @AutoClose private static Pebble ca;
  private static Path keys;
  private static int follower;

  @BeforeAll
  static void setUp(@TempDir Path directory) throws IOException {
    Hosts.require("openssl", "dnsmasq", "wg");
    keys = directory.resolve("ci");
    example = ExampleSwarm.of("ckey", "10.55.124", 3, 0);
    example.hosts().add(RUNNER);
    example.loadHttps();
    example.load(List.of(1, 2, 3), "postgres:18.7-alpine");
    example.load(List.of(1, RUNNER), "python:3.14-alpine");
    ca = Pebble.start(example.hosts(), directory, Duration.ofDays(1));
    example.node(1).run(ca.setup("me@shop.test"));
    String checkOut = "cp -rL %s/shop /srv/%%s; cd /srv/%%1$s; echo '%s' >notes.yaml";
    example.node(1).run(checkOut.formatted(ExampleSwarm.EXAMPLES, NOTES).formatted("shop"));
    example.engine(RUNNER).run(checkOut.formatted(ExampleSwarm.EXAMPLES, NOTES).formatted("work"));
    administrator(
        0,
        """
        echo TOKEN=%s | tee notes.env >backup.env
        printf '%%s\\n' SITE=shop.test DB_PASSWORD=%1$s COMPOSE_FILE=compose.yaml:notes.yaml COMPOSE_PROFILES=notes >.env
        waggle stack deploy --resolve-image never\
        """
            .formatted(PASSWORD));
    follower = example.swarm().leader() == 1 ? 2 : 1;
  }

  @Test
  @Order(1)
  void a_key_is_issued_only_for_a_stack_that_is_not_root() {
    assertThat(administrator(1, "waggle client add ci --stack https --out " + keys))
        .contains("would be root", "https_api: the path /run/waggle/sock");
    assertThat(administrator(0, "waggle client add ci --stack shop --out " + keys))
        .contains("shop_web: the site shop.test", "shop_web: the network web");
    String throughTunnel = "curl -fsS --noproxy '*' --cacert ca.pem --cert cert.pem --key key.pem";
    assertThat(
            administrator(
                0, "cd %s; %s https://127.0.0.1:2377/_ping".formatted(keys, throughTunnel)))
        .isEqualTo("OK");
    assertThat(administrator(0, "waggle client ls")).containsPattern("ci +valid .* shop");
  }

  @Test
  @Order(2)
  void it_builds_and_releases_the_shop_with_its_migration() {
    String db = administrator(0, "docker service ps -q shop_db");

    assertThat(
            job(
                0,
                "echo 'alter table orders add if not exists gift text;' >>site/schema.sql; echo Second >>site/index.html; "
                    + DEPLOY))
        .contains("kept: ", "DB_PASSWORD", "has converged", "\nhttps://shop.test  200");

    assertThat(page()).contains("Second");
    assertThat(administrator(0, "waggle stack exec -T db psql -U postgres -c '\\d orders'"))
        .contains("gift");
    assertThat(administrator(0, "docker service ps -q shop_db")).isEqualTo(db);
    assertThat(job(0, "waggle stack history shop")).contains("client ci");
    assertThat(job(0, DEPLOY)).contains("no changes");
  }

  @Test
  @Order(3)
  void it_runs_reads_stops_and_starts() {
    assertThat(job(7, "echo in | waggle stack run --stack shop -T web sh -c 'cat; exit 7'"))
        .contains("in");
    assertThat(job(0, "waggle stack run --stack shop -T --keep --build migrate </dev/null"))
        .contains("The schema is up to date");
    assertThat(job(0, "waggle stack logs --stack shop migrate")).contains("is up to date");
    assertThat(job(0, "waggle stack ps shop; waggle site ls")).contains("shop_web.1", "shop.test");
    assertThat(job(0, "docker service inspect shop_notes; docker service ls"))
        .doesNotContain("https_");
    job(0, "waggle stack stop --stack shop notes; waggle stack start --stack shop notes");
  }

  @Test
  @Order(4)
  void a_bad_release_fails_and_a_good_one_rolls_back() {
    assertThat(job(3, "cp site/shop.py good; echo 'raise SystemExit(1)' >>site/shop.py; " + DEPLOY))
        .contains("was rolled back");
    assertThat(page()).contains("Second");

    job(0, "mv good site/shop.py; waggle stack rollback shop 1");

    assertThat(page()).doesNotContain("Second");
  }

  @Test
  @Order(5)
  void all_else_is_closed() {
    for (String line :
        List.of(
            "docker ps",
            "docker node ls",
            "docker secret ls",
            "docker service update --force -d shop_web",
            "waggle stack plan --keep https",
            "waggle stack down -v --yes --stack shop")) {
      assertThat(job(1, line)).contains("has a key for the stack shop");
    }
    assertThat(job(1, "docker service logs https_certs")).containsIgnoringCase("no such");
    assertThat(job(1, "sed -i 's/init: true/&, ports: [22]/' notes.yaml; " + DEPLOY))
        .contains("notes.yaml:2: services.notes.ports: a key cannot change");
    job(0, "sed -i 's/, ports: .22.//' notes.yaml");
  }

  @Test
  @Order(6)
  void its_end_is_announced_and_it_is_renewed_with_the_same_files() {
    String warning = "the certificate of client ci expires at";
    administrator(0, "waggle client renew ci --for 29d");
    assertThat(job(0, "waggle stack history shop")).contains("warning: " + warning);
    assertThat(administrator(0, "docker info")).contains(warning);
    assertThat(administrator(0, "curl -s --unix-socket ${DOCKER_HOST#*//} http://x/metrics"))
        .containsPattern("waggle_certificate_days_left\\{certificate=\"client ci\".* 28\\.9");

    administrator(0, "waggle client renew ci --for 1s; sleep 2");
    assertThat(job(1, "waggle stack history shop"))
        .contains("expired at", "waggle client renew ci");
    administrator(0, "waggle client renew ci");

    assertThat(job(0, "waggle stack history shop")).doesNotContain("warning");
  }

  @Test
  @Order(7)
  void it_releases_while_a_machine_is_off() {
    String data = administrator(0, "docker service ps --format '{{.Node}}' shop_db");
    int away = data.startsWith(example.hosts().name(3)) ? 2 : 3;
    follower = 1;
    example.hosts().powerOff(away);
    example.node(1).await("docker node ls || true", "Down");

    job(0, "echo Third >>site/index.html; " + DEPLOY);

    assertThat(page()).contains("Third");
  }

  private static String page() {
    return administrator(0, "curl -fsk --noproxy '*' --connect-to ::127.0.0.1: https://shop.test/");
  }

  private static String administrator(int exit, String line) {
    return example.node(1).run(exit, "cd /srv/shop; " + line);
  }

  /** The machines have no registry for the database's image. */
  private static String job(int exit, String line) {
    Terminal runner = example.engine(RUNNER);
    String output =
        runner.run(
            exit,
            "cd /srv/work; export WAGGLE_BUILD_HOST=$DOCKER_HOST DOCKER_HOST=tcp://%s DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=%s no_proxy='*'; %s"
                .formatted(
                    example.hosts().address(follower, 2377),
                    keys,
                    line.replace(DEPLOY, DEPLOY + " --resolve-image never")));
    assertThat(output).doesNotContain(PASSWORD);
    return output;
  }
}

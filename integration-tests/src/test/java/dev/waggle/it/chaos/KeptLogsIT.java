package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.StackUser.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleSwarm;
import dev.waggle.it.data.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * Logs outlive their tasks, on a manager and two workers with an engine each. Each node's data
 * directory is a disk of its own, which can fill up, and loses unsynced writes in a power cut.
 */
@Timeout(1800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KeptLogsIT {
  private static final String FAILURE = "web.2 (ended) | ERROR payment failed for order 1234";
  private static final int WORKER = 3;

  @AutoClose private static FaultSwarm swarm;
  private static LoggingShop shop;
  private static LoggingShop blog;

  private final String worker = swarm.hosts().name(WORKER);

  @BeforeAll
  static void form() throws IOException {
    Hosts.require("curl", "mkfs.ext4", "losetup", "fallocate");
    WaggleSwarm nodes = Swarms.ofWaggle(Swarms.hosts("klog", "10.55.125"));
    nodes.beforeLaunch(host -> {
      if (!Files.exists(nodes.dataDirectory(host))) {
        nodes.hosts().addDisk(host, nodes.dataDirectory(host));
      }
      return Map.of();
    });
    swarm = FaultSwarm.of(nodes, 1, 2);
    shop = new LoggingShop(swarm, 1, "shop");
    blog = new LoggingShop(swarm, 1, "blog");
  }

  @Test
  @Order(1)
  void the_first_release_outlasts_a_scale_down_ten_releases_a_prune_and_a_power_cut() {
    shop.deploy("RELEASE=1");
    shop.awaitServing(1, 3);
    shop.deploy("RELEASE=1 REPLICAS=1");
    Instant scaled = Instant.now();
    for (int release = 2; release <= 11; release++) {
      shop.deploy("REPLICAS=1 RELEASE=" + release);
    }
    soon(() -> assertThat(keptAnywhere()).contains("release 10 of replica 1 stops"));
    shop.prune();
    assertThat(shop.run("waggle stack logs --stack shop; docker service logs shop_web || true"))
        .contains("release 11 ")
        .doesNotContain("release 1 ", "(ended)");

    swarm.hosts().blackout();
    swarm.machines().forEach(swarm.nodes()::launch);
    swarm.awaitHealthy();

    soon(() ->
        assertThat(shop.logs("web --since 3d --grep 'order 1234' -A 3"))
            .containsExactly(
                FAILURE,
                "web.2 (ended) | java.net.SocketTimeoutException: Read timed out",
                "web.2 (ended) |     at shop.Payments.charge(Payments.java:88)",
                "web.2 (ended) |     at shop.Checkout.submit(Checkout.java:41)"));
    List<String> stops =
        IntStream.rangeClosed(1, 10).mapToObj("release %d of replica 1 stops"::formatted).toList();
    soon(() ->
        assertThat(shop.logs("--no-log-prefix -i --grep 'REPLICA 1 STOPS'")).isEqualTo(stops));
    assertThat(shop.logs("--until " + scaled + " --grep serves"))
        .containsExactlyInAnyOrder(
            "web.1 (ended) | release 1 of replica 1 serves",
            "web.2 (ended) | release 1 of replica 2 serves",
            "web.3 (ended) | release 1 of replica 3 serves");
    soon(() ->
        assertThat(shop.logs("--since 1h --grep 'release 11 '"))
            .as("the task that the power cut has ended, and its successor")
            .containsExactly(
                "web.1 (ended) | release 11 of replica 1 serves",
                "web.1 | release 11 of replica 1 serves"));
    assertThat(shop.warnings("--since 3d")).isEmpty();
    assertThat(shell(WORKER, "find agent/logs -perm /077")).as("for root alone").isEmpty();
  }

  @Test
  @Order(2)
  void removed_services_and_detached_runs_are_kept_but_no_attached_run() {
    shop.deploy("RELEASE=12 COMPOSE_PROFILES=mail");
    String run = "RELEASE=12 waggle stack run %s web sh -c 'echo %s-$((6 * 7))'";
    assertThat(shop.run(run.formatted("-T", "dump"))).contains("dump-42");
    shop.run(run.formatted("-d --rm", "export"));
    shop.run("docker service rm shop_mail shop_report");
    soon(() -> assertThat(shop.run("docker service ls --format {{.Name}}")).isEqualTo("shop_web"));

    soon(() ->
        assertThat(shop.logs("mail --since 1h"))
            .containsExactly("mail.1 (ended) | mail for order 1234 is sent"));
    assertThat(shop.logs("--grep 'order 1234'"))
        .hasSize(3)
        .startsWith(FAILURE)
        .anyMatch(line -> line.matches("report\\.\\w{4} \\| the report lacks .*"));
    soon(() ->
        assertThat(shop.logs("web --grep=-42"))
            .singleElement()
            .asString()
            .matches("web\\.run-\\w{4} \\| export-42"));
    assertThat(keptAnywhere()).contains("export-42").doesNotContain("dump-42");
    for (int host : swarm.machines()) {
      assertThat(shell(host, "grep -rlF dump-42 . ../data/containers ../*.log || true")).isEmpty();
    }
  }

  @Test
  @Order(3)
  void a_key_reads_the_kept_lines_of_its_own_stack_only() {
    blog.deploy("RELEASE=1");
    blog.awaitServing(1, 3);
    blog.deploy("RELEASE=2");
    shop.run("waggle client add ci --stack shop --out /srv/key");
    String address = swarm.hosts().address(1, 2377);
    String withKey =
        "export DOCKER_HOST=tcp://%s DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=/srv/key no_proxy='*'; "
            .formatted(address);
    String get =
        "cd /srv/key; curl -s --noproxy '*' --cacert ca.pem --cert cert.pem --key key.pem -o - -w %{http_code} 'https://"
            + address
            + "/waggle/v1/stacks/";

    assertThat(shop.run(withKey + "waggle stack logs --stack shop web --grep 'order 1234'"))
        .isEqualTo(FAILURE);
    assertThat(shop.run(1, withKey + "waggle stack logs --stack blog --grep 'order 1234'"))
        .contains("has a key for the stack shop");
    assertThat(shop.run(get + "blog/logs?grep=1234'")).endsWith("403");
    assertThat(shop.run(get + "shop/logs?grep=1234&service=blog_web'")).doesNotContain("payment");
  }

  @Test
  @Order(4)
  void a_chatty_service_pushes_out_only_its_own_lines() {
    shop.run("waggle settings logs-max-size=10MB");
    for (int release = 3; release <= 6; release++) {
      blog.deploy("COMPOSE_PROFILES=chatty RELEASE=" + release);
      String end = "chatty --grep 'chat %d ends'".formatted(release);
      soon(() -> assertThat(blog.logs(end)).hasSize(3));
    }
    blog.run("docker service rm blog_chatty");

    soon(() -> assertThat(blog.logs("--grep 'chat 3 begins'")).isEmpty());
    soon(() -> assertThat(blog.logs("--grep 'chat 6 begins'")).hasSize(3));
    assertThat(blog.warnings("--grep 'chat 3 begins'")).contains(worker + " has dropped lines");
    assertThat(blog.logs("web --grep 'order 1234'")).containsExactly(FAILURE);
    assertThat(shop.logs("web --grep 'order 1234'")).containsExactly(FAILURE);
    soon(() ->
        assertThat(Long.parseLong(shell(WORKER, "cat agent/logs/*/*/*/*.gz | wc -c")))
            .isLessThanOrEqualTo(10 << 20));
    shop.run("waggle settings logs-max-size=1GB");
  }

  @Test
  @Order(5)
  void a_machine_that_is_off_is_named_and_deletes_a_removed_stack_when_it_returns() {
    assertThat(blog.filesOn(WORKER)).isNotEmpty();
    new StackUser(swarm)
        .whileOff(
            WORKER,
            () -> {
              soon(() -> assertThat(swarm.stateOf(WORKER, 1)).isEqualTo("down"));

              assertThat(shop.logs("--show-node --grep 'release 1 of' "))
                  .hasSize(4)
                  .allMatch(line -> line.matches("web\\.\\d@klog[12] \\(ended\\) \\| .*"));
              assertThat(shop.warnings("--since 3d"))
                  .isEqualTo("warning: %s is Down, so its lines are missing", worker);
              assertThat(blog.run(4, "RELEASE=6 waggle stack down -v --yes"))
                  .contains(worker + " is Down");
              soon(() -> assertThat(blog.filesOn(1) + blog.filesOn(2)).isEmpty());
            });

    soon(() -> assertThat(shell(WORKER, "docker ps -aqf name=blog_")).isEmpty());
    soon(() -> assertThat(blog.filesOn(WORKER)).isEmpty());
    soon(() -> assertThat(shop.logs("--grep 'release 1 of'")).hasSize(6));
  }

  @Test
  @Order(6)
  void on_a_full_disk_the_files_go_and_hold_up_neither_release_nor_drain() {
    shop.deploy("RELEASE=13");
    shop.awaitServing(13, 3);
    shell(WORKER, "fallocate -l $(($(df -B1 --output=avail . | tail -1) - 300000000)) low");
    soon(() -> assertThat(shop.filesOn(WORKER)).isEmpty());
    assertThat(shop.warnings("--since 3d")).contains(worker + " has dropped lines");
    assertThat(shop.keptOn(2)).contains("release 1 of");
    shop.deploy("RELEASE=14");

    // Takes at once what another program sets free.
    String fill = "cd %s; while timeout 0.2 cat; [ $? = 124 ]; do cat /dev/zero >>full; echo; done";
    try (Background filler =
        new Background(
            swarm.hosts(), WORKER, fill.formatted(swarm.nodes().dataDirectory(WORKER)))) {
      filler.awaitMoreLines(2);
      shop.run("docker node update --availability drain " + worker);
      soon(() -> assertThat(shell(WORKER, "docker ps -q")).isEmpty());
      shop.run("docker node update --availability active " + worker);
      shop.deploy("RELEASE=15 REPLICAS=2");
      shop.awaitServing(15, 2);
      shop.run("RELEASE=15 waggle stack down");
      soon(() -> assertThat(shell(WORKER, "docker ps -aq")).isEmpty());
    }

    shell(WORKER, "rm low full");
    shop.deploy("RELEASE=16");
    shop.awaitServing(16, 3);
    shop.deploy("RELEASE=17");
    soon(() -> assertThat(shop.keptOn(WORKER)).containsPattern("release 16 of replica . stops"));
    assertThat(shop.logs("--grep 'release 15 '")).as("a plain down keeps them").hasSize(4);
  }

  @Test
  @Order(7)
  void a_node_that_leaves_and_the_setting_delete_all() {
    Path socket = swarm.nodes().socket(WORKER);
    new Terminal(swarm.hosts(), WORKER, socket).run("docker swarm leave");
    soon(() -> assertThat(shop.filesOn(WORKER)).isEmpty());

    shop.run("docker node rm -f %s; waggle settings keep-logs=off".formatted(worker));
    shop.deploy("RELEASE=18 REPLICAS=2");
    soon(() -> assertThat(shop.filesOn(1) + shop.filesOn(2)).isEmpty());
  }

  private static String keptAnywhere() {
    return String.join("", swarm.machines().stream().map(shop::keptOn).toList());
  }

  /** Runs a line of shell in a machine's data directory, with its engine as {@code DOCKER_HOST}. */
  private static String shell(int host, String line) {
    return Terminal.ofEngine(swarm.hosts(), host)
        .run("cd %s; %s".formatted(swarm.nodes().dataDirectory(host), line));
  }
}

package dev.waggle.it.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An ordinary user who may use the engine types {@code bin/waggle up} and deploys a stack. */
class LaptopIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(8);
  private static final String STOCK = "curl -sS -m 30 localhost:8080/cgi-bin/stock 2>&1";

  private final Hosts hosts = Swarms.hosts("lap", "10.55.91");
  private final Path home = hosts.directory(1).resolve("home");

  @Test
  void a_stack_answers_on_localhost_through_an_update_and_the_end_of_a_node() throws IOException {
    Hosts.assumePossible();
    hosts.up(1);
    try {
      up();
      typed("docker stack deploy --resolve-image never -c ../shop.yml shop");
      awaitOutput("docker service ls", "2/2");
      awaitOutput(STOCK, "in stock");
      awaitOutput("curl -s localhost:8081", "office");
      awaitOutput("docker node inspect self", "port 81/tcp of service shop_office needs root");
      awaitOutput("docker node inspect self", "local mode");
      networksAreApart();
      anUpdateLosesNoRequest();
      theOtherNodeTakesThePortOver();
    } finally {
      hosts.keepLogs(1, "home/waggle/up/1/log", Path.of("target/laptop"));
      hosts.down();
    }
  }

  /** The user gets a copy, since the sources may lie where only root can read them. */
  private void up() {
    String install =
        """
        cd "$0" && cp -rL "$1" node && cp "$2/bin/waggle" . && rm -f node/*.jsa
        cp "$2/integration-tests/src/test/resources/laptop/shop.yml" .
        chmod -R a+rX node waggle shop.yml && chmod a+x . ..
        install -d -o nobody home && chgrp 65534 docker.sock
        """;
    Command.of(
            "sh",
            "-ec",
            install,
            hosts.directory(1).toString(),
            System.getProperty("waggle.node.dir"),
            System.getProperty("waggle.root"))
        .run()
        .required();
    typed("../waggle up --nodes 2 >console 2>&1 &");
    awaitOutput("cat console", "--publish 8080:80 nginx");
  }

  private void networksAreApart() {
    String inWeb = "docker exec $(docker ps -lq -f name=shop_web) nc -w 1 %s 80 -e true";
    String office =
        typed(
                "docker inspect -f '{{(index .NetworkSettings.Networks `ingress`).IPAddress}}' $(docker ps -q -f name=shop_office)")
            .strip();
    assertThat(typed("curl -s " + office)).contains("office");
    assertThat(shell(inWeb.formatted(office)).errors()).contains("timed out");
    assertThat(shell(inWeb.formatted("tasks.shop_stock")).ok()).isTrue();
  }

  private void anUpdateLosesNoRequest() {
    String answers =
        typed(
            """
            until [ -e updated ]; do echo "$(%s)"; sleep 0.05; done &
            docker service update -q --no-resolve-image --env-add PAGE=new shop_web >/dev/null
            touch updated; wait
            """
                .formatted(STOCK));
    assertThat(answers.lines().distinct()).containsExactly("in stock");
    assertThat(typed("curl -s localhost:8080")).contains("new");
  }

  /** The takeover must work without a leader: one of two managers is no majority. */
  private void theOtherNodeTakesThePortOver() {
    String pid = typed("ss -Hltnp sport = 8080").replaceFirst("(?s).*pid=(\\d+).*", "$1");
    ProcessHandle holder = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    holder.destroyForcibly();
    await().atMost(TIMEOUT).until(() -> !holder.isAlive());
    awaitOutput(STOCK, "in stock");
  }

  private void awaitOutput(String line, String wanted) {
    await(line)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> assertThat(shell(line).output()).contains(wanted));
  }

  private String typed(String line) {
    return shell(line).required();
  }

  private Command.Answer shell(String line) {
    List<String> asUser =
        List.of(
            "setpriv",
            "--reuid=nobody",
            "--regid=65534",
            "--clear-groups",
            "env",
            "-i",
            "--chdir=" + home,
            "PATH=" + System.getenv("PATH"),
            "JAVA_HOME=" + System.getProperty("java.home"),
            "HOME=" + home,
            "XDG_STATE_HOME=" + home,
            "WAGGLE_HOME=" + home.resolveSibling("node"),
            "WAGGLE_ENGINE=unix://" + hosts.engineSocket(1),
            "DOCKER_HOST=unix://" + home.resolve("waggle/up/1/waggle.sock"),
            "sh",
            "-c",
            line);
    return new Command(hosts.on(1, asUser), hosts.environment()).run();
  }
}

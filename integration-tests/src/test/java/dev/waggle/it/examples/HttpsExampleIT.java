package dev.waggle.it.examples;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleSwarm;
import dev.waggle.it.data.Terminal;
import dev.waggle.testing.Background;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The example {@code https} on three managers. Each test goes on from the one before. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HttpsExampleIT {
  private static final List<Integer> ALL = List.of(1, 2, 3);
  private static final Duration LIFETIME = Duration.ofMinutes(4);
  private static final String DEPLOY =
      "waggle stack deploy --yes --quiet --resolve-image never -c src/test/resources/examples/";
  private static final String IN_PROXY = "docker exec $(docker ps -qf name=https_proxy) ";
  private static final String PROXIES = "docker service ps -q https_proxy | sort";

  @AutoClose private static ExampleSwarm example;
  @AutoClose private static Pebble ca;
  @AutoClose private static Webhook webhook;
  private static Terminal first;

  @BeforeAll
  static void setUp(@TempDir Path directory) throws IOException {
    Hosts.require("micromamba", "curl", "openssl", "dnsmasq", "wg");
    WaggleSwarm nodes = Swarms.ofWaggle(Swarms.hosts("tls", "10.55.71"));
    nodes.beforeLaunch(host -> {
      Pebble.useNameServer(nodes.hosts(), host);
      return Map.of();
    });
    example = new ExampleSwarm(FaultSwarm.of(nodes, ALL.size(), 0));
    example.loadHttps();
    example.load(ALL, "prom/prometheus:v3.13.5", "prom/alertmanager:v0.33.1");
    ca = Pebble.start(example.hosts(), directory, LIFETIME);
    webhook = Webhook.start(example.hosts(), directory);
    first = example.node(1);
    String untrusted = ca.setup("me@shop.test").replace("api.crt", "root.crt");
    assertThat(first.run(1, untrusted)).contains("unknown authority", "cannot talk to");
    assertThat(first.run(ca.setup(""))).contains("HTTPS is ready");
  }

  @Test
  @Order(1)
  void two_labels_give_certificates_beside_wrong_names_and_restart_no_proxy() throws IOException {
    String proxies = first.run(PROXIES);
    for (String name : List.of("shop.test", "www.shop.test", "blocked.test")) {
      ca.point(name, 1);
    }
    ca.pointOnlyForTheCa("nat.test", 1);
    first.run(DEPLOY + "wrong-names.yaml wrong");
    first.run(DEPLOY + "site.yaml shop");

    ALL.forEach(host -> awaitTrusted("shop.test", host));
    awaitTrusted("www.shop.test", 1);
    assertThat(first.run("curl -sI --noproxy '*' http://shop.test/a"))
        .contains("https://shop.test/a");
    assertThat(first.run(PROXIES)).isEqualTo(proxies);
    first.await(
        "curl -fsS --noproxy '*' --unix-socket %s http://x/metrics | sed -n '/shop_web/s/{.*}//p'"
            .formatted(example.swarm().nodes().socket(1)),
        "waggle_site_up 1",
        "waggle_site_response_seconds ");

    // The alerts of the last test take minutes, so their cause begins here.
    ca.point("www.shop.test", Pebble.OUTSIDE);
    first.run(
        "%s/alerts/setup http://%s/cgi-bin/hook?alerts"
            .formatted(ExampleSwarm.EXAMPLES, example.hosts().address(Pebble.OUTSIDE)));
  }

  @Test
  @Order(2)
  void each_mistake_is_reported() {
    first.await(
        "docker service logs --raw https_certs",
        "late.test: port 80",
        "forbidden by policy",
        "*.shop.test: a wildcard needs the DNS challenge",
        "--help: use a full DNS name",
        "wrong_old: write the rule of old",
        "wrong_old: add the label",
        "wrong_apart: add the service to the network web",
        "wrong_astray: remove the label traefik.docker.network",
        "wrong_misplaced: move the traefik labels");
  }

  @Test
  @Order(3)
  void late_dns_and_a_nat_need_no_person() throws IOException {
    ca.point("late.test", 1);
    awaitTrusted("late.test", 1);
    awaitTrusted("nat.test", 1);
  }

  @Test
  @Order(4)
  void a_proxy_reads_no_environment_and_writes_nothing() {
    String wget = IN_PROXY + "wget -qO- http://https_api:2375";
    for (String list : List.of("services", "tasks")) {
      String json =
          eventually(list)
              .until(
                  () -> first.run(wget + "/v1.44/" + list + " || true"),
                  text -> text.startsWith("[{"));
      assertThat(json).doesNotContain("hidden");
    }
    first.await(wget + "/v1.44/configs || true", "403");
    first.await(wget + "/waggle/v1/secrets/https_state/replace --post-data {} || true", "403");
  }

  @Test
  @Order(5)
  void a_release_and_a_second_setup_lose_no_request() {
    CompletableFuture<String> changes =
        Background.supply(
            () -> first.run("RELEASE=2 " + DEPLOY + "site.yaml shop; " + ca.setup("")));
    while (!changes.isDone()) {
      ALL.forEach(host -> ca.visit("shop.test", host).required());
    }
    assertThat(changes.join()).contains("HTTPS is ready");
    assertThat(awaitTrusted("shop.test", 1)).contains("release 2");
  }

  @Test
  @Order(6)
  void only_a_trusted_front_names_the_client_and_it_may_send_the_ca_to_443() throws IOException {
    ca.point("talk.test", 1);
    first.run(DEPLOY + "talk.yaml talk");
    awaitTrusted("talk.test", 1);
    String front = example.hosts().address(Pebble.OUTSIDE);
    String forwarded = curl("/ -H 'X-Forwarded-For: 192.0.2.9'");
    assertThat(outside(forwarded)).endsWith("from " + front);
    assertThat(first.run(1, "TRUSTED_IPS=10.0.0.256 " + ca.setup(""))).contains("has 10.0.0.256");

    first.run("TRUSTED_IPS=%s %s; %s".formatted(front, ca.setup(""), ca.setup("")));
    assertThat(outside(forwarded)).endsWith("from 192.0.2.9");
    assertThat(outside(forwarded + " --haproxy-protocol")).endsWith("from 192.0.2.9");
    assertThat(example.node(2).run(forwarded)).contains("bytes from").doesNotContain("192.0.2.9");
    assertThat(outside(curl("/.well-known/acme-challenge/token"))).doesNotContain("bytes from");

    first.run("TRUSTED_IPS=off " + ca.setup(""));
    assertThat(outside(forwarded)).endsWith("from " + front);
  }

  @Test
  @Order(7)
  void an_upload_and_an_idle_websocket_outlast_a_minute_and_a_new_certificate() throws IOException {
    CompletableFuture<String> socket = webSocket("sleep 75; echo late; echo bye");
    ca.point("new.test", 1);
    first.run(
        "docker service update -d --label-add 'traefik.http.routers.new.rule=Host(`new.test`)' talk_web");

    String upload = curl("/ -H Expect: --limit-rate 100k --data-binary @-");
    assertThat(outside("head -c 7500000 /dev/zero | " + upload)).startsWith("7500000 bytes");
    awaitTrusted("new.test", 1);
    assertThat(socket.join()).contains("release 1 heard late");
  }

  @Test
  @Order(8)
  void a_release_closes_a_websocket_and_the_next_one_reaches_the_new_task() {
    CompletableFuture<String> socket = webSocket("sleep 2; echo early");
    first.run("RELEASE=2 " + DEPLOY + "talk.yaml talk");

    assertThat(socket.join()).contains("release 1 heard early");
    assertThat(webSocket("sleep 2; echo again; echo bye").join()).contains("release 2 heard again");
  }

  @Test
  @Order(9)
  void renewal_goes_on_without_its_machine_whose_proxy_comes_back() throws IOException {
    String running = "docker service ps -f desired-state=running --format {{.Node}} https_certs";
    String node =
        eventually(running).until(() -> first.run(running), name -> name.matches("tls\\d"));
    int lost = Integer.parseInt(node.substring("tls".length()));
    List<Integer> others = example.swarm().allBut(lost);
    ca.point("shop.test", others.getFirst());

    example.swarm().nodes().powerOff(lost);
    String before = awaitTrusted("shop.test", others.getFirst());
    for (int host : others) {
      eventually("a new certificate").until(() -> !awaitTrusted("shop.test", host).equals(before));
    }

    example.hosts().wipe(lost);
    example.swarm().nodes().powerOn(lost);
    example.node(lost).await("docker ps -f name=https_proxy", "(healthy)");
    awaitTrusted("shop.test", lost);
  }

  @Test
  @Order(10)
  void each_failing_name_and_a_certificate_near_its_end_reach_a_person() {
    eventually("the alerts")
        .atMost(Duration.ofMinutes(10))
        .untilAsserted(() ->
            assertThat(ca.directory().resolve("alerts"))
                .content()
                .contains(
                    "HTTPS for blocked.test",
                    "HTTPS for *.shop.test",
                    "HTTPS for www.shop.test",
                    "The certificate of www.shop.test expires"));
  }

  private static String curl(String pathAndOptions) {
    return "curl -ksS --noproxy '*' --connect-to ::%s: https://talk.test%s"
        .formatted(example.hosts().address(1), pathAndOptions);
  }

  /** Sends what the commands print, and returns all answers once the other side has closed. */
  private static CompletableFuture<String> webSocket(String commands) {
    String line =
        """
        { printf 'GET / HTTP/1.1\\r\\nHost: talk.test\\r\\nConnection: Upgrade\\r\\nUpgrade: websocket\\r\\n\\r\\n'; %s; } |
          openssl s_client -quiet -servername talk.test -connect %s || true\
        """
            .formatted(commands, example.hosts().address(1, 443));
    return Background.supply(() -> outside(line));
  }

  private static String outside(String line) {
    Hosts hosts = example.hosts();
    Command.Answer answer =
        new Command(hosts.outside(List.of("sh", "-c", line)), hosts.environment())
            .run(Duration.ofMinutes(3));
    answer.required();
    return answer.output().strip();
  }

  private static String awaitTrusted(String name, int host) {
    return eventually(name + " at machine " + host)
        .until(() -> ca.visit(name, host), Command.Answer::ok)
        .output();
  }
}

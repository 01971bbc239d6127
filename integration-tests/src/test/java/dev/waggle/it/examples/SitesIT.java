package dev.waggle.it.examples;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.data.Terminal;
import dev.waggle.testing.Background;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deploys of sites behind real Traefik on three managers. Each test goes on from the one before.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SitesIT {
  private static final String DEPLOY =
      " waggle stack deploy --yes --resolve-image never -c src/test/resources/examples/";
  private static final String BLOG = DEPLOY + "one-line.yaml blog";
  private static final String WIKI = DEPLOY + "labels.yaml wiki";
  private static final String APP = DEPLOY + "releases.yaml app";
  private static final String STAY = " --no-rollback-on-failure";

  /** A stack keeps its variables, so each release names all, as a job that may go back to them. */
  private static final String DEFAULTS =
      "CI=1 SITE=app.test PORT=8000 GUARD=open RELEASE=0 STATUS=200 TO=/page HANG=0 DELAY=0 GRACE=60s WORKER=0";

  @AutoClose private static ExampleSwarm example;
  @AutoClose private static Pebble ca;
  private static Terminal first;

  /** The machine that will be switched off. */
  private static int away = 3;

  @BeforeAll
  static void setUp(@TempDir Path directory) throws IOException {
    Hosts.require("openssl", "dnsmasq", "wg");
    example = ExampleSwarm.of("site", "10.55.79", 3, 0);
    example.loadHttps();
    ca = Pebble.start(example.hosts(), directory, Duration.ofDays(1));
    ca.pointOnlyForTheCa("shop.test", 1);
    first = example.node(1);
  }

  @Test
  @Order(1)
  void sites_answer_once_the_stack_is_set_up() {
    assertThat(first.run(1, BLOG)).contains("https/setup");
    first.run(ca.setup("me@shop.test"));

    assertThat(first.run(DEPLOY + "site.yaml shop")).contains("\nhttps://shop.test  200");
    assertThat(first.run(BLOG)).contains("\nhttps://blog.test  200  no certificate yet");
    assertThat(first.run(WIKI)).contains("\nhttps://wiki.test  200");
    eventually("the certificate")
        .until(() -> IntStream.of(1, 2, 3).allMatch(host -> ca.visit("shop.test", host).ok()));
  }

  @Test
  @Order(2)
  void each_mistake_is_refused_or_fails_and_the_shop_loses_no_request()
      throws InterruptedException {
    CompletableFuture<Void> mistakes = Background.run(SitesIT::makeMistakes);
    for (int visit = 0; !mistakes.isDone(); visit++) {
      assertThat(ca.visit("shop.test", 1 + visit % 3).required()).startsWith("release 1\n");
      Thread.sleep(200);
    }
    mistakes.join();
  }

  private static void makeMistakes() {
    assertThat(first.run(1, DEPLOY + "site.yaml --share-secrets rehearsal")).contains("shop_web");
    assertThat(first.run(1, "SITE=shop.test" + BLOG)).contains("shop_web");
    assertThat(first.run(1, "NAME=shop" + WIKI)).contains("shop_web");

    assertThat(first.run(3, "PORT=8080" + WIKI + STAY))
        .contains("502: wiki_web listens on port 8000, not on 8080");
    assertThat(first.run(3, "PORT=8000 ROUTERS=router" + WIKI + STAY))
        .contains("no route", "traefik.http.router.wiki.rule");
    assertThat(first.run(3, "ROUTERS=routers NETWORK=other" + WIKI + STAY))
        .contains("add wiki_web to the network web");
    first.await("waggle site ls || true", "add wiki_web to the network web");
    assertThat(first.run("waggle stack rollback --yes wiki")).contains("\nhttps://wiki.test  200");

    assertThat(first.run(3, "GRACE=10s PORT=80" + BLOG)).contains("502", "was rolled back");
    assertThat(first.run(3, "GRACE=10s STATUS='500 No'" + BLOG))
        .contains("500: the application fails", "was rolled back");
    assertThat(first.run(3, "DELAY=crash" + BLOG))
        .contains("blog_web has failed", "was rolled back");
    assertThat(first.run(3, "GRACE=5s STATUS='404 Not Found'" + BLOG))
        .contains("https://blog.test  404: blog_web no longer has this page", "was rolled back");
  }

  @Test
  @Order(3)
  void a_release_that_gives_visitors_no_page_is_rolled_back() {
    release(0, "GRACE=5s");

    assertRolledBack("HANG=600", "app.test  timeout: the application hangs");
    assertRolledBack("STATUS=400 SITE=new.test", "new.test  400: app_web refuses the request");
    assertRolledBack("STATUS=302 TO=http://app.test/", "app.test  redirect loop");
    assertRolledBack("GUARD=login PORT=8080", "app_web listens on port 8000, not on 8080");
  }

  @Test
  @Order(4)
  void twenty_right_deploys_pass_also_with_a_slow_start_and_a_lost_leader() {
    for (int round = 1; round <= 2; round++) {
      int leader = example.swarm().leader();
      Terminal client = example.node(example.swarm().allBut(leader).getFirst());
      String slow = variables("DELAY=25 RELEASE=slow" + round) + APP;
      CompletableFuture<String> deploy = Background.supply(() -> client.run(slow));
      client.await(
          "docker service inspect -f '{{.Spec.TaskTemplate.ContainerSpec.Env}}' app_web",
          "RELEASE=slow" + round);
      client.await("waggle stack history app | sed -n 2p", "converged");
      example.swarm().nodes().end(leader, "KILL");
      example.swarm().nodes().launch(leader);
      assertPasses(deploy.join());
      example.swarm().awaitHealthy();
      nineRightDeploys(round);
    }
  }

  /** The machine has a proxy, https_certs, and the only place for one service of the stack. */
  @Test
  @Order(5)
  void while_a_machine_is_off_ten_right_deploys_pass_and_a_wrong_one_is_rolled_back() {
    String certs =
        first.run("docker service ps -f desired-state=running --format {{.Node}} https_certs");
    away =
        example.swarm().machines().stream()
            .filter(host -> example.hosts().name(host).equals(certs))
            .findFirst()
            .orElseThrow();
    release(0, "");
    example.swarm().nodes().powerOff(away);
    client().await("docker node ls || true", "Down");

    assertPasses(release(0, "RELEASE=off"));
    nineRightDeploys(3);
    assertRolledBack("STATUS=500", "app.test  500: the application fails");
  }

  private static void nineRightDeploys(int round) {
    String version = "RELEASE=" + round;
    String locked = "app.test  401, not checked: the middleware login answers in place of app_web";
    assertThat(release(0, version + "a GUARD=login")).contains("warning: https://" + locked);
    assertThat(release(0, version + "b GUARD=login")).contains("\nhttps://" + locked);
    assertThat(release(0, version + "c STATUS=302")).contains("\nhttps://app.test  302");
    assertThat(release(0, version + "d STATUS=410")).contains("warning: https://app.test  410");
    assertPasses(release(0, version + "e"));

    client().run("waggle stack exec --stack app -T db touch /tmp/maintenance");
    assertThat(release(0, version + "f")).contains("503: it was as bad before");
    client().run("waggle stack exec --stack app -T db rm /tmp/maintenance");

    assertPasses(release(0, version + "f WORKER=" + round));
    assertPasses(release(0, version + "g SITE=new.test"));
    assertPasses(client().run("waggle stack rollback --yes app"));
  }

  private static void assertPasses(String output) {
    assertThat(output).containsPattern("\nhttps://\\w+.test  200").doesNotContain("warning: https");
  }

  private static void assertRolledBack(String mistake, String cause) {
    assertThat(release(3, "GRACE=5s " + mistake))
        .contains(cause, "\nhttps://app.test  200", "and was rolled back");
  }

  private static String release(int exit, String settings) {
    return client().run(exit, variables(settings) + APP);
  }

  private static String variables(String settings) {
    return DEFAULTS + " AWAY=" + example.hosts().name(away) + " " + settings;
  }

  private static Terminal client() {
    return example.node(example.swarm().allBut(away).getFirst());
  }
}

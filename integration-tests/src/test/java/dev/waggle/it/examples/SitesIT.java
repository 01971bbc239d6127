package dev.waggle.it.examples;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.data.Terminal;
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
  private static final String UNDO = " --rollback-on-failure";
  private static final String RELEASED_RECIPE =
      "../manager-war/src/test/resources/dev/waggle/manager/core/commands/stack/released/2d70465-recipes/https";

  @AutoClose private static ExampleSwarm example;
  @AutoClose private static Pebble ca;
  private static Terminal first;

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
  void the_stack_of_0_4_works_as_before(@TempDir Path copy) {
    assertThat(first.run(1, BLOG)).contains("https/setup");
    first.run(
        "cp -r %s %s; cp %s/https/setup %2$s/https"
            .formatted(RELEASED_RECIPE, copy, ExampleSwarm.EXAMPLES));
    first.run(ca.setup("me@shop.test").replace(ExampleSwarm.EXAMPLES.toString(), copy.toString()));

    assertThat(first.run(DEPLOY + "site.yaml shop")).contains("\nhttps://shop.test  200");
    assertThat(first.run(BLOG)).contains("\nhttps://blog.test  200  no certificate yet");
    assertThat(first.run(WIKI)).contains("\nhttps://wiki.test  200");
    assertThat(first.run("ROUTERS=router" + WIKI)).contains("warning: https://wiki.test  404");

    first.run(ca.setup(""));
    first.run(WIKI);
    eventually("the certificate")
        .until(() -> IntStream.of(1, 2, 3).allMatch(host -> ca.visit("shop.test", host).ok()));
  }

  @Test
  @Order(2)
  void each_mistake_is_refused_or_fails_and_the_shop_loses_no_request()
      throws InterruptedException {
    CompletableFuture<Void> mistakes = CompletableFuture.runAsync(SitesIT::makeMistakes);
    for (int visit = 0; !mistakes.isDone(); visit++) {
      assertThat(ca.visit("shop.test", 1 + visit % 3).required()).startsWith("release 1\n");
      Thread.sleep(200);
    }
    mistakes.join();
  }

  private static void makeMistakes() {
    assertThat(first.run(1, DEPLOY + "site.yaml rehearsal")).contains("shop_web");
    assertThat(first.run(1, "SITE=shop.test" + BLOG)).contains("shop_web");
    assertThat(first.run(1, "NAME=shop" + WIKI)).contains("shop_web");

    assertThat(first.run(3, "PORT=8080" + WIKI))
        .contains("502: wiki_web does not answer on port 8080");
    assertThat(first.run(3, "ROUTERS=router" + WIKI))
        .contains("no route", "traefik.http.router.wiki.rule");
    assertThat(first.run(3, "NETWORK=other" + WIKI)).contains("add wiki_web to the network web");
    first.await("waggle site ls || true", "add wiki_web to the network web");
    assertThat(first.run("waggle stack rollback --yes wiki")).contains("\nhttps://wiki.test  200");

    assertThat(first.run(3, "GRACE=10s PORT=80" + BLOG + UNDO)).contains("502", "was rolled back");
    assertThat(first.run(3, "GRACE=10s STATUS='500 No'" + BLOG + UNDO))
        .contains("500: the application fails", "was rolled back");
    assertThat(first.run(3, "DELAY=crash" + BLOG + UNDO))
        .contains("blog_web has failed", "was rolled back");
    assertThat(first.run("STATUS='404 Not Found'" + BLOG))
        .contains("\nhttps://blog.test  404")
        .doesNotContain("warning: https");
  }

  /** Each third task listens late, and each ninth deploy loses its leader meanwhile. */
  @Test
  @Order(3)
  void a_right_deploy_never_fails() {
    for (int run = 1; run <= 30; run++) {
      int leader = example.swarm().leader();
      Terminal client = example.node(example.swarm().allBut(leader).get(0));
      String line =
          "RELEASE=%s DELAY=%s SITE=%s.test"
                  .formatted("r" + run, run % 3 == 1 ? 25 : 0, run / 5 % 2 == 0 ? "blog" : "news")
              + BLOG;
      CompletableFuture<String> deploy = CompletableFuture.supplyAsync(() -> client.run(line));
      if (run % 9 == 1) {
        client.await(
            "docker service inspect -f '{{.Spec.TaskTemplate.ContainerSpec.Env}}' blog_web",
            "RELEASE=r" + run);
        client.await("waggle stack history blog | sed -n 2p", "converged");
        example.swarm().nodes().end(leader, "KILL");
        example.swarm().nodes().launch(leader);
      }
      assertThat(deploy.join())
          .containsPattern("\nhttps://\\w+.test  200")
          .doesNotContain("warning: https");
      example.swarm().awaitHealthy();
    }
  }
}

package dev.waggle.it.soak;

import static dev.waggle.it.soak.Site.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** The soak events during which no request may fail. Each checks and describes its effect. */
record Changes(Site site, Shop shop, Clients clients) {
  private static final int ROLLOUT_FAILED = 3;

  /** A stack keeps this many revisions, and the managers keep their images. */
  private static final int REVISIONS = 10;

  /** Deploys a new image and a new proxy config. */
  String deploy() {
    Release old = shop.release();
    shop.deploy(new Release(shop.nextBuild(), old.token(), old.page() + 1));
    return served();
  }

  /** Deploys builds that overtake each other, until the stack drops its oldest revision. */
  String fillRevisions() {
    Release old = shop.release();
    for (int revision = 1; revision < REVISIONS; revision++) {
      shop.deployDetached(new Release(shop.nextBuild(), old.token(), old.page()));
    }
    return deploy();
  }

  /** Deploys a new image with a new secret, and rolls back. The secret stays. */
  String rollback() {
    Release old = shop.release();
    shop.deploy(new Release(shop.nextBuild(), old.token() + 1, old.page()));
    String there = served();
    shop.rollBack(new Release(old.build(), old.token() + 1, old.page()));
    return there + ", then " + served();
  }

  String failedDeploy() {
    Command.Answer answer = shop.deployBroken();
    String said = answer.output() + answer.errors();
    assertThat(answer.exitCode()).as(said).isEqualTo(ROLLOUT_FAILED);
    assertThat(said).contains("No module named 'missing'");
    assertThat(site.swarm().get(1, "/services/shop_app").path("Spec").toString())
        .contains("app:serve");
    return "the command has shown the cause and rolled back";
  }

  String rotateSecret() {
    Release old = shop.release();
    shop.deploy(new Release(old.build(), old.token() + 1, old.page()));
    return served();
  }

  private String served() {
    clients.awaitServed(site.swarm().machines(), shop.release());
    return "release " + shop.release() + " answers";
  }

  String cron() {
    int before = ticks().size();
    soon("a run of the cron job", () -> assertThat(ticks()).hasSizeGreaterThan(before));
    return "run " + before + " has written its row";
  }

  /** Returns the minutes in which the cron job or Docker Compose has written a row. */
  List<Long> ticks() {
    return clients.get("/ticks").lines().map(Long::valueOf).toList();
  }

  String autoscale() throws IOException {
    awaitLeast();
    clients.surge(true);
    try {
      // Check the spec's count first: rebalancing also adds a running task.
      soon("more replicas", () -> assertThat(replicas()).isGreaterThan(Shop.REPLICAS));
      soon("their tasks", () -> assertThat(shop.machinesOf("app")).hasSize(replicas()));
    } finally {
      clients.surge(false);
    }
    int max = replicas();
    awaitLeast();
    return "to " + max + " replicas and back";
  }

  private void awaitLeast() {
    soon("the fewest replicas", () -> assertThat(replicas()).isEqualTo(Shop.REPLICAS));
  }

  private int replicas() {
    return site.swarm().get(1, "/services/shop_app").at("/Spec/Mode/Replicated/Replicas").asInt();
  }

  String backup() throws IOException {
    Path home = site.hosts().directory(1);
    Path phrase = Files.writeString(home.resolve("phrase"), UUID.randomUUID() + "\n");
    Path directory = home.resolve("backups");
    site.waggle("", "backup %s --keep 1 --passphrase-file %s".formatted(directory, phrase))
        .required();
    try (Stream<Path> files = Files.list(directory)) {
      // Only this backup has this passphrase.
      Path newest = files.max(Comparator.naturalOrder()).orElseThrow();
      site.waggle("", "restore %s --check --passphrase-file %s".formatted(newest, phrase))
          .required();
      return Files.size(newest) + " bytes, intact";
    }
  }

  /** Stops the node with the signal and restarts it. Its containers must keep running. */
  String restartNode(int host, String signal) {
    // Settle first: a stopped node keeps routing to the tasks that it last knew.
    shop.awaitBalanced();
    served();
    Map<String, Integer> tasks = shop.running();
    long jvm = site.nodes().jvm(host);
    site.nodes().end(host, signal);
    site.nodes().launch(host);
    site.nodes().awaitAnswer(host);
    shop.awaitRunning();
    assertThat(site.nodes().jvm(host)).isNotEqualTo(jvm);
    assertThat(shop.running()).as("the tasks").isEqualTo(tasks);
    return "no task was replaced";
  }
}

package dev.waggle.it.soak;

import static dev.waggle.it.soak.Site.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.HostRegistries;
import dev.waggle.it.compat.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The soak events that may fail requests. Each checks its effect and is always undone. */
final class Faults {
  private final Site site;
  private final Shop shop;
  private final HostRegistries registry;
  private final Clients clients;
  private int database;
  private Optional<Outage> outage = Optional.empty();

  Faults(Site site, Shop shop, HostRegistries registry, Clients clients) {
    this.site = site;
    this.shop = shop;
    this.registry = registry;
    this.clients = clients;
    database = shop.machinesOf("db").get(0);
  }

  /** The machine that the database is pinned to. */
  int database() {
    return database;
  }

  /** Returns and clears the outage of the last event. */
  Optional<Outage> takeOutage() {
    Optional<Outage> taken = outage;
    outage = Optional.empty();
    return taken;
  }

  private void healed(int host, Instant struck) {
    outage = Optional.of(new Outage(host, host == database, struck, Instant.now()));
  }

  /** Moves the database to a worker. The old copy stays, and must never be used again. */
  String moveDatabase() {
    int target = site.swarm().workers().get(0);
    Instant struck = Instant.now();
    try {
      site.waggle("", "volume move --yes shop_data " + site.name(target)).required();
      database = target;
    } finally {
      healed(database, struck);
    }
    return "it runs on " + site.name(target);
  }

  /** Cuts the power of all machines at once. Their disks lose unsynced writes. */
  String blackout() throws IOException {
    Set<String> tasks = shop.running().keySet();
    Path canary = site.disk(database).resolve("canary");
    Files.writeString(canary, "written without fsync");
    Instant struck = Instant.now();
    site.hosts().blackoutAndWipe();
    boolean forgot = !Files.exists(canary) || Files.size(canary) == 0;
    for (int host : site.swarm().machines()) {
      registry.launch(host);
      site.nodes().launch(host);
    }
    site.swarm().machines().forEach(site.nodes()::awaitAnswer);
    healed(database, struck);
    awaitReplaced(tasks);
    return "all tasks are new; the database's disk has "
        + (forgot ? "lost" : "kept")
        + " an unsynced file";
  }

  /** Powers the machine off until the others have taken over its tasks. */
  String powerCut(int host) throws IOException {
    List<Integer> others = site.swarm().allBut(host);
    int asked = others.get(0);
    Instant struck = Instant.now();
    site.nodes().powerOff(host);
    try {
      site.hosts().wipe(host);
      soon(
          "the application runs elsewhere",
          () -> {
            assertThat(site.swarm().stateOf(host, asked)).isEqualTo("down");
            assertThat(shop.running("app", asked).values())
                .hasSizeGreaterThanOrEqualTo(Shop.REPLICAS)
                .doesNotContain(host);
          });
      if (host == database) {
        assertThat(shop.running("db", asked)).as("a database without its volume").isEmpty();
      } else {
        clients.awaitServed(others, shop.release());
      }
    } finally {
      site.hosts().powerOn(host);
      registry.launch(host);
      site.nodes().launch(host);
      site.nodes().awaitAnswer(host);
      healed(host, struck);
    }
    return "it was Down, and its tasks ran elsewhere";
  }

  String restartEngine(int host) {
    List<String> tasks =
        shop.running().entrySet().stream()
            .filter(task -> task.getValue() == host)
            .map(task -> task.getKey())
            .toList();
    Instant struck = Instant.now();
    try {
      Site.stopEngine(site.hosts(), host);
    } finally {
      site.hosts().startEngine(host);
      healed(host, struck);
    }
    awaitReplaced(Set.copyOf(tasks));
    return "its " + tasks.size() + " tasks were replaced";
  }

  private void awaitReplaced(Set<String> tasks) {
    soon("new tasks", () -> assertThat(shop.running().keySet()).noneMatch(tasks::contains));
  }

  /** Drains and reactivates a node. Requests may fail only if it runs the database. */
  String drainAndRebalance(int host) {
    Instant struck = Instant.now();
    site.docker("node update --availability drain " + site.name(host));
    try {
      soon(
          "an empty machine",
          () -> {
            assertThat(shop.running().values()).doesNotContain(host);
            assertThat(shop.machinesOf("app")).hasSizeGreaterThanOrEqualTo(Shop.REPLICAS);
          });
    } finally {
      if (host == database) {
        healed(host, struck);
      }
      site.docker("node update --availability active " + site.name(host));
    }
    shop.awaitBalanced();
    return "its tasks left, and one of the application came back";
  }

  /** Fills a node's disk. Requests may fail only if the database shares that disk. */
  String fullDisk(int host) throws IOException {
    Path filler = site.disk(host).resolve("filler");
    Instant struck = Instant.now();
    try {
      // fallocate takes the room without writing it, and cat takes the rest.
      String fill = "fallocate -l " + Site.DISK_GB + "G \"$0\"; LC_ALL=C cat /dev/zero >>\"$0\"";
      assertThat(Command.of("sh", "-c", fill, filler.toString()).run().errors())
          .contains("write error: No space left on device");
      soon("a warning of the disk", () -> assertThat(status(host)).contains("the disk of"));
      // Long enough for some pages of the Raft log and a run of the cron job.
      for (int write = 0; write < 5; write++) {
        site.docker("node update --label-add full=%s %s".formatted(Instant.now(), site.name(host)));
        Thread.sleep(12_000);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    } finally {
      Files.deleteIfExists(filler);
      if (host == database) {
        healed(host, struck);
      }
    }
    soon("the end of the warning", () -> assertThat(status(host)).doesNotContain("the disk of"));
    soon(
        "a ready node",
        () -> assertThat(site.swarm().api(host).get("/health").status()).isEqualTo(200));
    return "the node warned, the swarm took writes, and the node recovered by itself";
  }

  private String status(int host) {
    return String.valueOf(site.swarm().nodesAt(1).get(host));
  }
}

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
  private final Members members;
  private int reports;
  private boolean hitReports;
  private Optional<Outage> outage = Optional.empty();

  Faults(Site site, Shop shop, HostRegistries registry, Clients clients) {
    this.site = site;
    this.shop = shop;
    this.registry = registry;
    this.clients = clients;
    members = new Members(site);
    reports = shop.machinesOf("reports").getFirst();
  }

  /** The machine that the single database is pinned to. */
  int reports() {
    return reports;
  }

  /** Returns and clears whether the last event may have kept the cron job from its database. */
  boolean takeHitOfReports() {
    boolean taken = hitReports;
    hitReports = false;
    return taken;
  }

  /** Returns and clears the outage of the last event. */
  Optional<Outage> takeOutage() {
    Optional<Outage> taken = outage;
    outage = Optional.empty();
    return taken;
  }

  private void healed(int host, boolean everywhere, Instant struck) {
    outage = Optional.of(new Outage(host, everywhere, struck, Instant.now()));
  }

  /** Moves the single database to a worker. The old copy stays, and must never be used again. */
  String moveVolume() {
    int target = site.swarm().workers().getFirst();
    hitReports = true;
    site.waggle("", "volume move --yes shop_data " + site.name(target)).required();
    reports = target;
    return "it runs on " + site.name(target);
  }

  /** Cuts the power of all machines at once. Their disks lose unsynced writes. */
  String blackout() throws IOException {
    Set<String> tasks = shop.running().keySet();
    Path canary = site.disk(reports).resolve("canary");
    Files.writeString(canary, "written without fsync");
    Instant struck = Instant.now();
    site.hosts().blackoutAndWipe();
    boolean forgot = !Files.exists(canary) || Files.size(canary) == 0;
    for (int host : site.swarm().machines()) {
      registry.launch(host);
      site.nodes().launch(host);
    }
    site.swarm().machines().forEach(site.nodes()::awaitAnswer);
    healed(reports, true, struck);
    awaitReplaced(tasks);
    return "all tasks are new; a disk has " + (forgot ? "lost" : "kept") + " an unsynced file";
  }

  /** Powers the machine off until the others have taken over its tasks. */
  String powerCut(int host) throws IOException {
    List<Integer> others = site.swarm().allBut(host);
    int asked = others.getFirst();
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
      clients.awaitServed(others, shop.release());
      if (host == reports) {
        assertThat(shop.running("reports", asked)).as("a database without its volume").isEmpty();
      }
    } finally {
      site.hosts().powerOn(host);
      registry.launch(host);
      site.nodes().launch(host);
      site.nodes().awaitAnswer(host);
      healed(host, false, struck);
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
      healed(host, false, struck);
    }
    awaitReplaced(Set.copyOf(tasks));
    return "its " + tasks.size() + " tasks were replaced";
  }

  private void awaitReplaced(Set<String> tasks) {
    soon("new tasks", () -> assertThat(shop.running().keySet()).noneMatch(tasks::contains));
  }

  /** Replaces the members, one after the other. The primary hands over when it stops. */
  String updateDatabase() {
    Set<String> tasks = shop.running("pg", 1).keySet();
    int primary = members.awaitPrimary();
    Instant struck = Instant.now();
    try {
      site.waggle("", "stack restart --stack shop pg").required();
    } finally {
      healed(primary, true, struck);
    }
    awaitReplaced(tasks);
    return "the primary is on " + site.name(members.awaitPrimary());
  }

  /** Drains and reactivates a node. A manager's drain ends the sessions of the database's proxy. */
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
      if (site.swarm().managers().contains(host)) {
        healed(host, true, struck);
      }
      clients.awaitServed(site.swarm().machines(), shop.release());
    } finally {
      hitReports = host == reports;
      site.docker("node update --availability active " + site.name(host));
    }
    shop.awaitBalanced();
    return "its tasks left, and one of the application came back";
  }

  /** Fills a node's disk. Requests may fail only if the primary shares that disk. */
  String fullDisk(int host) throws IOException {
    Path filler = site.disk(host).resolve("filler");
    int primary = members.awaitPrimary();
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
      hitReports = host == reports;
      if (host == primary) {
        healed(host, true, struck);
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

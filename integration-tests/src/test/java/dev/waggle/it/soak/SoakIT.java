package dev.waggle.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.HostRegistries;
import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** {@code make soak}, which {@code docs/design/soak.md} describes. */
class SoakIT {
  private static final int MINUTES = Integer.getInteger("waggle.soak.minutes", 60);
  private static final long SEED =
      Long.getLong("waggle.soak.seed", new Random().nextInt(1_000_000));
  private static final int SET = Integer.getInteger("waggle.soak.set", 0);

  @Test
  void no_row_is_lost_no_request_fails_outside_a_bound_and_nothing_leaks() throws IOException {
    Hosts.require(
        "docker-registry",
        "docker-compose",
        "micromamba",
        "wg",
        "mmdebstrap",
        "mkfs.ext4",
        "losetup",
        "fallocate",
        "python3",
        "curl",
        "ps");
    Report report = new Report();
    String again = "The same events again: make soak MINUTES=%d SEED=%d".formatted(MINUTES, SEED);
    report.progress(again);
    report.progress("fetching Debian's programs, and forming the swarm");
    Images.fetch();
    try (Site site = new Site(SET);
        HostRegistries registry = new HostRegistries(site.swarm());
        Https https = new Https(site)) {
      site.shortenLimits();
      report.progress("pushing the images, and running a database with Docker Compose");
      Images.publish(site, registry);
      Shop shop = new Shop(site, registry);
      shop.runByCompose();
      report.progress("setting up HTTPS, and deploying the whole project");
      https.setUp();
      shop.deploy(shop.release());
      https.awaitCertificate();
      try (Clients clients = new Clients(site, https)) {
        report.progress("the clients write");
        Soak soak = new Soak(new Changes(site, shop, clients), registry, report);
        try {
          soak.play(new Schedule(SEED), Duration.ofMinutes(MINUTES));
        } finally {
          soak.judge();
        }
      }
    }
    assertThat(report.violations()).as(again).isEmpty();
  }
}

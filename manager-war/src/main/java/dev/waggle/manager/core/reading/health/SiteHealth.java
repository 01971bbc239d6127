package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.model.meta.Words;
import dev.waggle.model.site.SiteStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A site's last answer to this manager. One that answers is still degraded by its certificate. */
public record SiteHealth(Health health, SiteStatus status) {
  static final Comparator<SiteHealth> PROBLEMS_FIRST =
      Comparator.comparing(site -> site.health.orWorse(Health.BUSY));

  static List<SiteHealth> all(List<SiteStatus> sites) {
    return sites.stream()
        .map(site -> new SiteHealth(healthOf(site), site))
        .sorted(PROBLEMS_FIRST)
        .toList();
  }

  private static Health healthOf(SiteStatus site) {
    if (site.state() == SiteStatus.State.DOWN) {
      return Health.BAD;
    }
    if (site.certificate().filter(SiteStatus.Certificate::needsIssuing).isPresent()) {
      return Health.WARN;
    }
    return site.state() == SiteStatus.State.UP ? Health.OK : Health.IDLE;
  }

  /** Counts the sites that have the worst problem, as in "1 of 2 sites is down". */
  static Optional<String> summary(List<SiteHealth> sites) {
    Health worst = worst(sites);
    long count = sites.stream().filter(site -> site.health == worst).count();
    String text =
        worst == Health.BAD
            ? Words.of(count, sites.size(), "site", "is down", "are down")
            : Words.of(count, sites.size(), "site", "needs", "need") + " a new certificate";
    return worst.isProblem() ? Optional.of(text) : Optional.empty();
  }

  /** Returns the worst problem, or IDLE: a site that answers makes nothing healthier. */
  static Health worst(List<SiteHealth> sites) {
    return sites.stream()
        .map(SiteHealth::health)
        .filter(Health::isProblem)
        .reduce(Health.IDLE, Health::orWorse);
  }

  Optional<String> why() {
    String text =
        health == Health.BAD
            ? " is down (" + status.answer() + ")" + status.cause().map(": "::concat).orElse("")
            : " needs a new certificate: see docker service logs https_certs";
    return health.isProblem() ? Optional.of(status.url() + text) : Optional.empty();
  }
}

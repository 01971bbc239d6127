package dev.waggle.it.soak;

import static dev.waggle.it.soak.Site.soon;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rotates the root CA, and checks that nodes renew their one-hour certificates. */
final class Certificates {
  private static final Duration LIFETIME = Duration.ofHours(1);

  /** A node renews when four fifths of the lifetime have passed, at the latest. */
  private static final Duration RENEWED = LIFETIME.multipliedBy(4).dividedBy(5);

  /** How long a run may be extended to observe the renewal. */
  private static final Duration WAIT = Duration.ofMinutes(5);

  private static final Pattern EXPIRY =
      Pattern.compile(
          "(?m)^waggle_certificate_expiry_timestamp_seconds\\{.*certificate=\"node\".*} (\\S+)");

  private final Site site;
  private Instant rotated = Instant.EPOCH;

  Certificates(Site site) {
    this.site = site;
  }

  String rotate() throws IOException {
    String old = site.docker("swarm ca");
    site.docker("swarm ca --rotate --quiet");
    soon(
        "the end of the rotation",
        () ->
            assertThat(site.swarm().get(1, "/swarm").path("RootRotationInProgress").asBoolean())
                .isFalse());
    rotated = Instant.now();
    String root = site.docker("swarm ca");
    assertThat(root).isNotEqualTo(old);
    assertThat(site.swarm().nodesAt(1).values())
        .extracting(node -> node.at("/Description/TLSInfo/TrustRoot").asText().strip())
        .containsOnly(root);
    for (int host : site.swarm().machines()) {
      assertThat(expiry(host)).as(site.name(host)).isBetween(rotated, rotated.plus(LIFETIME));
    }
    return "all nodes trust the new root";
  }

  String assertRenewed() {
    if (Instant.now().plus(WAIT).isBefore(rotated.plus(RENEWED))) {
      return "not due in so short a run";
    }
    for (int host : site.swarm().machines()) {
      soon(
          "a new certificate of " + site.name(host),
          () -> assertThat(expiry(host)).isAfter(rotated.plus(LIFETIME)).isAfter(Instant.now()));
    }
    return "each node has renewed by itself";
  }

  private Instant expiry(int host) throws IOException {
    Matcher metric = EXPIRY.matcher(site.swarm().api(host).get("/metrics").body());
    assertThat(metric.find()).as("the metric of the certificate's expiry").isTrue();
    return Instant.ofEpochSecond(new BigDecimal(metric.group(1)).longValue());
  }
}

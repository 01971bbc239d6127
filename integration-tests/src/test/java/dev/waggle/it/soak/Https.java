package dev.waggle.it.soak;

import dev.waggle.it.examples.ExampleSwarm;
import dev.waggle.it.examples.Pebble;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;

/** The example {@code https} in front of the shop, with its CA. */
final class Https implements AutoCloseable {
  static final String NAME = "shop.test";

  /** In an hour the first certificate expires, so the clients fail unless it is renewed. */
  private static final Duration LIFETIME = Duration.ofMinutes(45);

  private final Site site;
  private final Pebble ca;

  Https(Site site) throws IOException {
    this.site = site;
    ca =
        Pebble.start(
            site.hosts(), Files.createDirectory(site.hosts().directory(1).resolve("ca")), LIFETIME);
  }

  void setUp() throws IOException {
    ExampleSwarm example = new ExampleSwarm(site.swarm());
    example.loadHttps();
    ca.point(NAME, 1);
    example.node(1).run(ca.setup("me@" + NAME));
    // A task that moves would look like a leak on its new machine.
    site.docker(
        "service update -q --constraint-add node.hostname==" + site.name(1) + " https_certs");
  }

  void awaitCertificate() {
    for (int host : site.swarm().machines()) {
      Site.soon("a trusted answer", () -> ca.visit(NAME, host).required());
    }
  }

  String rootCertificate() {
    return ca.directory().resolve("root.crt").toString();
  }

  @Override
  public void close() {
    ca.close();
  }
}

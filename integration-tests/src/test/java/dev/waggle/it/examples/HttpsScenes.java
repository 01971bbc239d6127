package dev.waggle.it.examples;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.data.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The example {@code https} on the swarm of another test, where it stays deployed. Only the CA
 * resolves the site's name, as behind a NAT. {@link HttpsExampleIT} has mistakes and faults.
 */
public abstract class HttpsScenes {
  private final ExampleSwarm example;

  protected HttpsScenes(FaultSwarm swarm) {
    example = new ExampleSwarm(swarm);
  }

  @Test
  void a_site_answers_with_a_trusted_certificate(@TempDir Path directory) throws IOException {
    Hosts.assumeInstalled("micromamba", "curl", "openssl", "wg");
    example.loadHttps();
    Terminal manager = example.node(1);
    try (Pebble ca = Pebble.start(example.hosts(), directory, Duration.ofDays(1))) {
      ca.pointOnlyForTheCa("shop.test", 1);
      assertThat(manager.run(ca.setup("me@shop.test"))).contains("HTTPS is ready");
      String deploy =
          "waggle stack deploy --yes --resolve-image never -c src/test/resources/examples/";
      assertThat(manager.run(deploy + "site.yaml s")).contains("\nhttps://shop.test  200");
      assertThat(manager.run(3, "GRACE=1s PORT=80 " + deploy + "one-line.yaml blog"))
          .contains("https://blog.test  ");

      Command.Answer page =
          eventually("a certificate for shop.test")
              .pollInterval(Duration.ofSeconds(2))
              .until(() -> ca.visit("shop.test", 2), Command.Answer::ok);
      assertThat(page.output()).startsWith("release 1\n");
    }
  }
}

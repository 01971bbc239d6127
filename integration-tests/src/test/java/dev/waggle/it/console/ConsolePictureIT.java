package dev.waggle.it.console;

import dev.waggle.it.compat.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code make suite NAME=screenshot}: the README's picture. Its charts take ten minutes to fill.
 */
@Timeout(1800)
class ConsolePictureIT {
  /** Holds some memory, and works for each line that it gets from the queue. */
  private static final String SERVER =
      """
      dd if=/dev/zero bs=44M count=1 | sleep 3600 &
      while read -r _; do i=0; while [ $((i += 1)) -lt 2500 ]; do :; done; done <>\
      """;

  /** Each number is the requests a second, for half a minute. */
  private static final String VISITORS =
      """
      for rate in 2 2 3 2 2 3 6 9 10 9 11 10 8 6 5 4 5 4 5 4 4 4; do
        for _ in $(seq 30); do yes '' | head -n $rate; sleep 1; done
      done 1<>\
      """;

  @Test
  void a_service_grows_with_its_visitors(@TempDir Path dir)
      throws IOException, InterruptedException {
    Browser.assumeInstalled();
    // If the node runs as root, its tasks run as "nobody".
    Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwx--x--x"));
    String queue = dir.resolve("queue").toString();
    new Command(List.of("mkfifo", "-m", "666", queue), Map.of()).run().required();
    try (Shop shop = new Shop()) {
      shop.swarm.send(
          "POST",
          "/services/create",
          """
          {"Name":"checkout","Mode":{"Replicated":{"Replicas":2}},
           "Labels":{"dev.waggle.autoscale":"2-10","dev.waggle.autoscale.cpu":"70%%",
            "dev.waggle.autoscale.down-after":"1m"},
           "TaskTemplate":{"ContainerSpec":{"Image":"checkout:2.1","Command":["sh","-c",%s]},
            "Resources":{"Reservations":{"NanoCPUs":30000000,"MemoryBytes":67108864}}}}\
          """
              .formatted(Shop.json(SERVER + queue)));
      shop.create("visitors", "visitors:1", 1, VISITORS + queue, "", "");
      shop.deploy();
      TimeUnit.SECONDS.sleep(90);
      shop.swarm.send(
          "POST", "/waggle/v1/services/checkout/update", "{\"Image\":\"checkout:2.2\"}");
      shop.signIn("anna", "administrator");
      TimeUnit.SECONDS.sleep(470);
      shop.browser.visit("services/checkout/usage");
      shop.browser.shows(".chart", "Peak");

      shop.browser.picture(
          Path.of(System.getProperty("waggle.root"), "docs/operation/console.png"));
    }
  }
}

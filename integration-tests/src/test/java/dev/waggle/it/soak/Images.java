package dev.waggle.it.soak;

import dev.waggle.it.chaos.HostRegistries;
import dev.waggle.it.compat.Command;
import dev.waggle.it.examples.ExampleSwarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Makes the project's ready-made images, and the base images of its builds. */
final class Images {
  private static final Path TREE = Site.RESULTS.resolve("tree.tar");
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private Images() {}

  /** Fetches Debian's programs, unless an earlier run has. */
  static void fetch() throws IOException {
    Path tool = Path.of("tools/soak-tree");
    if (!Files.exists(TREE)
        || Files.getLastModifiedTime(TREE).compareTo(Files.getLastModifiedTime(tool)) < 0) {
      Command.of(tool.toString(), TREE.toString()).run(TIMEOUT).required();
    }
  }

  /** The base images stay on the first machine. The others are left only in the registry. */
  static void publish(Site site, HostRegistries registry) {
    new ExampleSwarm(site.swarm()).load(List.of(1), "postgres:18-trixie");
    site.onEngine(
        "docker import -c 'USER shop' -c 'ENV PATH=/usr/lib/postgresql/15/bin:/usr/sbin:/usr/bin:/bin' %s tree"
            .formatted(TREE));
    for (String name : List.of("db", "cache", "proxy")) {
      site.onEngine(
          ("docker create --name base tree true && docker commit base %1$s && docker rm base"
                  + " && docker --config %2$s push %1$s && docker rmi %1$s")
              .formatted(registry.name() + "/" + name + ":1", registry.configuration()));
    }
  }
}

package dev.waggle.it.soak;

import dev.waggle.it.chaos.HostRegistries;
import dev.waggle.it.compat.Client;
import dev.waggle.it.compat.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Builds the stack's images on the first machine, and leaves them only in the registry. */
final class Images {
  private static final Path TREE = Site.RESULTS.resolve("tree.tar");
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private final Client engine;
  private final HostRegistries registry;
  private int builds;

  /** Fetches Debian's programs, unless an earlier run has. */
  static void fetch() throws IOException {
    Path tool = Path.of("tools/soak-tree");
    if (!Files.exists(TREE)
        || Files.getLastModifiedTime(TREE).compareTo(Files.getLastModifiedTime(tool)) < 0) {
      Command.of(tool.toString(), TREE.toString()).run(TIMEOUT).required();
    }
  }

  Images(Site site, HostRegistries registry) {
    this.engine = new Client(site.hosts().engineSocket(1), TIMEOUT);
    this.registry = registry;
    engine
        .docker(
            "import -c 'USER shop' -c 'ENV PATH=/usr/lib/postgresql/15/bin:/usr/sbin:/usr/bin:/bin' %s tree"
                .formatted(TREE))
        .required();
    List.of("db", "cache", "proxy").forEach(name -> push(name, 1));
  }

  /** Returns the tag of a new image of the application. */
  int nextBuild() {
    push("app", ++builds);
    return builds;
  }

  /** Pushes an image with a unique 1 MB layer, so that leaked images show on the disk. */
  private void push(String name, int build) {
    engine
        .shell(
            ("docker run --name build --network none tree sh -c 'head -c 1M /dev/urandom >/tmp/build'"
                    + " && docker commit -c 'ENV BUILD=%1$d' build %2$s && docker rm build"
                    + " && docker --config %3$s push %2$s && docker rmi %2$s")
                .formatted(
                    build, registry.name() + "/" + name + ":" + build, registry.configuration()))
        .required();
  }
}

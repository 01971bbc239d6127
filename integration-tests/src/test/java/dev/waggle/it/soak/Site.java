package dev.waggle.it.soak;

import dev.waggle.it.chaos.FaultSwarm;
import dev.waggle.it.compat.Client;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleBuild;
import dev.waggle.it.compat.WaggleSwarm;
import dev.waggle.it.examples.Pebble;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;

/** Three managers and two workers. Each has a disk for its data directory and its volumes. */
final class Site implements AutoCloseable {
  static final Path FILES = Path.of("src/test/resources/soak").toAbsolutePath();
  static final Path RESULTS = Path.of("target/soak").toAbsolutePath();

  /** The image store leaves 2 GB free. */
  static final int DISK_GB = 4;

  private static final String DISK = "mounted";

  /** A generous timeout that only turns a hang into a failure. */
  private static final Duration TIMEOUT = Duration.ofMinutes(6);

  private final FaultSwarm swarm;

  /** Starts the machines of {@code set}, 0 to 9. Concurrent runs need different sets. */
  Site(int set) {
    Hosts hosts = Swarms.hosts(set == 0 ? "soak" : "soak" + (char) ('a' + set), "10.31." + set);
    WaggleSwarm nodes = Swarms.ofWaggle(hosts);
    nodes.beforeLaunch(host -> {
      if (!Files.exists(nodes.dataDirectory(host))) {
        addDisk(hosts, host);
      }
      Pebble.useNameServer(hosts, host);
      return Map.of("WAGGLE_HISTORY_ROWS", "500");
    });
    swarm = FaultSwarm.of(nodes, 3, 2);
  }

  /**
   * Moves the data directory and volumes to a disk that loses unsynced writes. Images stay off it,
   * because the engine does not fsync them. So do the logs, to keep their last lines.
   */
  private static void addDisk(Hosts hosts, int host) {
    hosts.addDisk(host, hosts.directory(host).resolve(DISK), DISK_GB);
    stopEngine(hosts, host);
    String move =
        """
        cd "$0" && mkdir -m 700 log "$1/w" && mv data/volumes "$1" && ln -s "$0/log" "$1/w/log" &&
          ln -s "$0/$1/w" w && ln -s "$0/$1/volumes" data/volumes && sync -f "$1"
        """;
    Command.of("sh", "-c", move, hosts.directory(host).toString(), DISK).run().required();
    hosts.startEngine(host);
  }

  Path disk(int host) {
    return hosts().directory(host).resolve(DISK);
  }

  /** Sends SIGTERM to the engine, as systemd does. The engine stops its containers. */
  static void stopEngine(Hosts hosts, int host) {
    try {
      String pid = Files.readString(hosts.directory(host).resolve("docker.pid")).strip();
      ProcessHandle engine = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
      engine.destroy();
      FaultSwarm.eventually("the end of the engine").until(() -> !engine.isAlive());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Lowers retention limits so they are reached in minutes. Any later growth is a leak. */
  void shortenLimits() {
    docker("swarm update --cert-expiry 1h --snapshot-interval 50 --task-history-limit 2");
    waggle("", "settings cleanup=on cleanup-after=1m").required();
  }

  FaultSwarm swarm() {
    return swarm;
  }

  Hosts hosts() {
    return swarm.hosts();
  }

  WaggleSwarm nodes() {
    return swarm.nodes();
  }

  String name(int host) {
    return hosts().name(host);
  }

  String docker(String words) {
    return manager().docker(words).required().strip();
  }

  Command.Answer waggle(String variables, String words) {
    WaggleBuild build = Swarms.present();
    return manager()
        .shell(
            "cd %s && PULL_BASE=false WAGGLE_HOME=%s %s %s %s"
                .formatted(FILES, build.node(), variables, build.script(), words));
  }

  /** Runs a shell line in the project's directory, against the first machine's engine. */
  void onEngine(String line) {
    new Client(hosts().engineSocket(1), TIMEOUT)
        .shell("cd %s && %s".formatted(FILES, line))
        .required();
  }

  private Client manager() {
    return new Client(nodes().socket(1), TIMEOUT);
  }

  static void soon(String what, ThrowingRunnable assertion) {
    polling(what).untilAsserted(assertion);
  }

  /** Polls seldom: the swarm needs the CPU time. */
  static ConditionFactory polling(String what) {
    return FaultSwarm.eventually(what)
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(2))
        .pollInSameThread();
  }

  @Override
  public void close() {
    swarm.close();
  }
}

package dev.waggle.it.examples;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;

/** Follows the tutorial's chapters for one server, in the memory that it asks for. */
class SmallServerIT extends TutorialIT {
  /**
   * What a fresh Debian leaves of 2 GB, less the programs that this machine has cached and so does
   * not charge to the server. docs/design/performance.md has both figures.
   */
  private static final int MEGABYTES = 1_450;

  @AutoClose("shutdownNow")
  private final ScheduledExecutorService meter = Executors.newSingleThreadScheduledExecutor();

  @Override
  String prefix() {
    return "tiny";
  }

  @Override
  void follow(List<String> chapters) throws IOException {
    Hosts.require("docker-buildx");
    type("mkdir -p ~/docker/cli-plugins; ln -s $(command -v docker-buildx) ~/docker/cli-plugins");
    hosts.limit(1, MEGABYTES);
    nodes.beforeLaunch(_ -> Map.of("HOSTS_LIMITED", "true"));
    String kills = oomKills();
    AtomicInteger peak = new AtomicInteger();
    Future<?> sampling =
        meter.scheduleWithFixedDelay(
            () -> peak.accumulateAndGet(hosts.megabytesUsed(1), Math::max), 0, 1, SECONDS);

    for (String chapter : chapters.stream().takeWhile(text -> !text.startsWith("5.")).toList()) {
      super.follow(List.of(chapter));
      System.out.printf(
          "  peak %d MB, at the end %d MB%n", peak.getAndSet(0), hosts.megabytesUsed(1));
    }

    assertThat(sampling).isNotDone();
    assertThat(oomKills()).isEqualTo(kills);
  }

  /** Counts those of this whole machine, because a container's count goes with its cgroup. */
  private static String oomKills() throws IOException {
    return Files.readAllLines(Path.of("/proc/vmstat")).stream()
        .filter(line -> line.startsWith("oom_kill "))
        .findFirst()
        .orElseThrow();
  }
}

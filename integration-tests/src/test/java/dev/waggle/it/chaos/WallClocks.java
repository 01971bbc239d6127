package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.FaultSwarm.eventually;

import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.container.UnixHttp.Answer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** A wall clock for each node, by libfaketime. The monotonic clock stays the kernel's. */
final class WallClocks {
  private WallClocks() {}

  /** Returns the environment to start a machine's node with. The initial offset is zero. */
  static Map<String, String> environment(Hosts hosts, int host) {
    if (!Files.exists(file(hosts, host))) {
      set(hosts, host, Duration.ZERO);
    }
    return Map.of(
        "LD_PRELOAD", library(),
        "FAKETIME_TIMESTAMP_FILE", file(hosts, host).toString(),
        "FAKETIME_CACHE_DURATION", "1",
        "FAKETIME_DONT_FAKE_MONOTONIC", "1",
        // With this workaround on, every timed wait of a JVM returns at once.
        "FAKETIME_FORCE_MONOTONIC_FIX", "0",
        // The CDS archive is valid only if the jars' modification times are unchanged.
        "NO_FAKE_STAT", "1");
  }

  private static String library() {
    return Command.of("faketime", "-m", "-f", "+0", "printenv", "LD_PRELOAD")
        .run()
        .required()
        .strip();
  }

  /** Sets the offset of the node's clock. It takes effect within a second. */
  static void set(Hosts hosts, int host, Duration ahead) {
    try {
      Path next = hosts.directory(host).resolve("clock.next");
      Files.writeString(next, "%+d\n".formatted(ahead.toSeconds()));
      Files.move(next, file(hosts, host), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Asserts that the offset works: a new config must get the leader's faked time. */
  static void assertObeyed(FaultSwarm swarm) {
    Duration ahead = Duration.ofMinutes(10);
    swarm.managers().forEach(host -> set(swarm.hosts(), host, ahead));
    eventually("a config from the future")
        .until(() -> newConfigsTime(swarm).isAfter(Instant.now().plus(ahead.dividedBy(2))));
    swarm.managers().forEach(host -> set(swarm.hosts(), host, Duration.ZERO));
  }

  private static Instant newConfigsTime(FaultSwarm swarm) throws IOException {
    String name = "clock-" + System.nanoTime();
    Answer created =
        swarm.api(1).post("/configs/create", "{\"Name\":\"" + name + "\",\"Data\":\"eA==\"}");
    return created.status() == 201
        ? Instant.parse(swarm.get(1, "/configs/" + name).path("CreatedAt").asText())
        : Instant.EPOCH;
  }

  /** Deletes the shared memory that libfaketime leaves behind for each killed process. */
  static void cleanUp() throws IOException {
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(Path.of("/dev/shm"), "{faketime_shm,sem.faketime_sem}_[0-9]*")) {
      for (Path file : files) {
        long pid = Long.parseLong(file.toString().replaceAll(".*_", ""));
        if (ProcessHandle.of(pid).isEmpty()) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  private static Path file(Hosts hosts, int host) {
    return hosts.directory(host).resolve("clock");
  }
}

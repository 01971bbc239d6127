package dev.waggle.manager.adapter.history;

import static dev.waggle.manager.core.Clusters.service;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.core.reading.history.EntryLog;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.model.id.ClusterId;
import dev.waggle.protocol.Epoch;
import dev.waggle.testing.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests partial writes on a real file system, which {@link FailingDisk} cannot simulate. */
class FullHistoryIT {
  private static final HistoryLine LINE =
      new HistoryLine(new ClusterId("swarm00000000000000000000"), new Epoch(1, "abc"));

  @TempDir private Path directory;
  private final EntryLog log = new EntryLog();

  @ParameterizedTest
  @ValueSource(ints = {4, 40})
  void a_torn_write_loses_no_row(int kilobytesLeft) throws IOException {
    try (SmallDisk disk = SmallDisk.mount(directory, 8_000);
        HistoryProjector projector = projector(disk.path().resolve("history"))) {
      HistoryFeed feed = projector.feed(LINE);
      for (int round = 0; round < 2; round++) { // the first write creates the database
        Path left = Files.write(disk.path().resolve("left"), new byte[kilobytesLeft << 10]);
        disk.fill();
        Files.delete(left);
        long failures = projector.failures();
        await()
            .until(() -> {
              for (int n = 0; n < 50 && projector.queueSize() < 1_000; n++) {
                feed.onApplied(
                    log.put(service("web").replicas(log.state().appliedIndex()).build()));
              }
              return projector.failures() > failures + 1;
            });
        disk.free();

        await().until(() -> projector.isWriting() && rows(projector) == log.state().appliedIndex());
      }
    }
  }

  private static HistoryProjector projector(Path home) {
    return new HistoryProjector(
        new HistorySettings(home, 100_000, HistorySettings.DEFAULT_AGE, 100_000, Optional.empty()),
        "file:",
        InstantSource.fixed(EntryLog.START),
        System::nanoTime,
        Duration.ofMillis(20));
  }

  private static long rows(HistoryProjector projector) {
    String count = "select count(*) from history where object_type = 'service'";
    return projector.read(
        open ->
            open.read(em -> ((Number) em.createNativeQuery(count).getSingleResult()).longValue()),
        _ -> -1L);
  }
}

package dev.waggle.manager.adapter.history;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PruningTest {
  @Test
  void pruning_that_fails_waits_for_its_next_turn_and_so_holds_up_no_write(
      @TempDir Path directory) {
    HistoryDatabase failing =
        HistoryDatabase.open(
            new HistoryStore.Embedded("jdbc:h2:file:" + directory.resolve("history")));
    failing.close();
    AtomicLong nanos = new AtomicLong();
    Pruning pruning =
        new Pruning(
            new HistorySettings(directory, 10, HistorySettings.DEFAULT_AGE, 10, Optional.empty()),
            InstantSource.system(),
            nanos::get);

    assertThatThrownBy(() -> pruning.pruneIfDue(failing)).hasMessageContaining("closed");
    assertThatCode(() -> pruning.pruneIfDue(failing)).doesNotThrowAnyException();
    nanos.addAndGet(Pruning.INTERVAL.toNanos());
    assertThatThrownBy(() -> pruning.pruneIfDue(failing)).hasMessageContaining("closed");
  }
}

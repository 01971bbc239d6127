package dev.waggle.manager.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.raft.disk.ChecksummedLog;
import dev.waggle.manager.adapter.raft.disk.SimulatedDisk;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SnapshotIntervalTest {
  private final ChecksummedLog log = ChecksummedLog.open(new SimulatedDisk(), SimulatedDisk.CIPHER);

  @Test
  void the_states_interval_goes_before_the_default() {
    Snapshots snapshots = new Snapshots(log, (work, then) -> {}, 100, 0);
    assertThat(snapshots.due(5, Optional.of(5L))).isTrue();
    assertThat(snapshots.due(100, Optional.of(101L))).isFalse();
    assertThat(snapshots.due(100, Optional.empty())).isTrue();
  }
}

package dev.waggle.manager.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.raft.disk.ChecksummedLog;
import dev.waggle.manager.adapter.raft.disk.SimulatedDisk;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SnapshotIntervalTest {
  @Test
  void the_states_interval_goes_before_the_default() {
    assertThat(isDue(5, Optional.of(5L))).isTrue();
    assertThat(isDue(100, Optional.of(101L))).isFalse();
    assertThat(isDue(99, Optional.empty())).isFalse();
    assertThat(isDue(100, Optional.empty())).isTrue();
  }

  private static boolean isDue(int entries, Optional<Long> interval) {
    RecordingMachine machine = new RecordingMachine();
    machine.snapshotInterval(interval);
    Replica replica =
        new Replica(
            new RaftMember("a.1", List.of("a.1"), RaftTuning.DEFAULT.withSnapshotEntries(100)),
            ChecksummedLog.open(new SimulatedDisk(), SimulatedDisk.CIPHER),
            machine,
            (_, _) -> {});
    for (int index = 1; index <= entries; index++) {
      replica.apply(index, new byte[0]);
    }
    return replica.hasEntriesForSnapshot();
  }
}

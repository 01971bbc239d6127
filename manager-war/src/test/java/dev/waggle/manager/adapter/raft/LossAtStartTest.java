package dev.waggle.manager.adapter.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.raft.disk.ChecksummedLog;
import dev.waggle.manager.adapter.raft.disk.SimulatedDisk;
import dev.waggle.manager.core.raft.LogEntry;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.manager.core.raft.VoterHistory;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What {@code --accept-cut} does, and when a start needs it. */
class LossAtStartTest {
  private static final List<String> THREE = List.of("a.1", "b.1", "c.1");
  private final SimulatedDisk disk = new SimulatedDisk();

  /** Returns a log with the given voters and a corrupt last record. */
  private ChecksummedLog damaged(List<String> voters) {
    ChecksummedLog log = ChecksummedLog.open(disk, SimulatedDisk.CIPHER);
    log.append(1, List.of(VoterHistory.entry(1, voters)));
    log.append(2, List.of(new LogEntry(1, new byte[9])));
    disk.flip("entries", -2);
    return ChecksummedLog.open(disk, SimulatedDisk.CIPHER);
  }

  private static RaftConfig given(String accepted) {
    return RaftConfigs.alone(
            Path.of("unused"), "a.1", new InetSocketAddress("127.0.0.1", 1), "group")
        .withAcceptedLostRecord(Optional.of(accepted).filter(name -> !name.isEmpty()));
  }

  private static String name(ChecksummedLog log) {
    return log.lostRecord().orElseThrow().name();
  }

  @Test
  void only_the_name_of_the_very_record_gives_it_up_and_once() {
    ChecksummedLog log = damaged(THREE);
    for (String other : List.of("", RaftConfig.ANY_LOST_RECORD, "k7q2x")) {
      LossAtStart.check(given(other), log, false);
      assertThat(log.lostRecord()).as("with %s", other).isPresent();
    }
    String name = name(log);
    LossAtStart.check(given(name), log, false);
    assertThat(log.lostRecord()).isEmpty();

    log.append(2, List.of(new LogEntry(1, new byte[9])));
    disk.flip("entries", -2);
    ChecksummedLog again = ChecksummedLog.open(disk, SimulatedDisk.CIPHER);
    assertThat(name(again)).isNotEqualTo(name);
    LossAtStart.check(given(name), again, false);
    assertThat(again.lostRecord()).as("the next one").isPresent();
  }

  @Test
  void the_only_voter_does_not_start_without_it_and_needs_no_name() {
    ChecksummedLog log = damaged(List.of("a.1"));
    assertThatThrownBy(() -> LossAtStart.check(given(""), log, false))
        .isExactlyInstanceOf(RaftStartException.class)
        .hasMessageContaining("--accept-cut=" + name(log));
    LossAtStart.check(given(RaftConfig.ANY_LOST_RECORD), log, false);
    assertThat(log.lostRecord()).isEmpty();
  }

  /** The other members may have the lost record, but a forced new cluster excludes them. */
  @Test
  void whoever_makes_the_swarm_anew_gives_it_up_by_name() {
    ChecksummedLog log = damaged(THREE);
    for (String other : List.of("", RaftConfig.ANY_LOST_RECORD)) {
      assertThatThrownBy(() -> LossAtStart.check(given(other), log, true))
          .isExactlyInstanceOf(RaftStartException.class)
          .hasMessageContaining("--accept-cut=" + name(log));
    }
    LossAtStart.check(given(name(log)), log, true);
    assertThat(log.lostRecord()).isEmpty();
  }
}

package dev.waggle.manager.adapter.raft.library;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.raft.disk.ChecksummedLog;
import dev.waggle.manager.adapter.raft.disk.SimulatedDisk;
import dev.waggle.manager.core.raft.RaftMember;
import dev.waggle.manager.core.raft.RaftNode;
import dev.waggle.manager.core.raft.RaftTuning;
import dev.waggle.manager.core.raft.RecordingMachine;
import dev.waggle.manager.core.raft.Replica;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RunningRaftTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final CompletableFuture<String> failure = new CompletableFuture<>();
  private final CompletableFuture<String> fateOfNext = new CompletableFuture<>();

  @Test
  void an_event_does_not_put_the_next_tick_off() {
    assertThat(RunningRaft.untilTick(1_000, 1_000)).isEqualTo(40);
    assertThat(RunningRaft.untilTick(1_000, 1_030)).as("30 ms went by with an event").isEqualTo(10);
  }

  @Test
  void a_late_tick_is_not_waited_for_without_end() {
    assertThat(RunningRaft.untilTick(1_000, 1_040)).isEqualTo(1);
    assertThat(RunningRaft.untilTick(1_000, 9_000)).isEqualTo(1);
  }

  /** By default, the library's thread would continue with the next event. */
  @Test
  void g8_an_event_that_throws_ends_the_thread() {
    failWith(new IllegalStateException("broken"));

    assertThat(failure).isCompletedWithValue("Raft has stopped on this manager: broken");
    assertThat(fateOfNext).isCompletedWithValue("dropped");
  }

  /** Logging can fail when the heap is still full. */
  @Test
  void g8_so_does_one_whose_failure_cannot_be_logged() {
    failWith(new Unspeakable());

    assertThat(failure).isDone();
    assertThat(fateOfNext).isCompletedWithValue("dropped");
  }

  private static final class Unspeakable extends RuntimeException {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new IllegalStateException("no message");
    }
  }

  /** Returns when the thread has ended. */
  private void failWith(RuntimeException cause) {
    Replica replica =
        new Replica(
            new RaftMember("a.1", List.of("b.1"), RaftTuning.DEFAULT),
            ChecksummedLog.open(new SimulatedDisk(), SimulatedDisk.CIPHER),
            new RecordingMachine(),
            (_, _) -> {});
    RunningRaft raft = new RunningRaft(replica, (_, _) -> {}, false, failure::complete);
    raft.start();
    raft.submit((_, _) -> {
      raft.submit(new Next());
      throw cause;
    });
    assertThat(fateOfNext).succeedsWithin(TIMEOUT);
    raft.stop();
  }

  private final class Next implements RunningRaft.Event {
    @Override
    public void run(RaftNode node, long now) {
      fateOfNext.complete("happened");
    }

    @Override
    public void onDropped() {
      fateOfNext.complete("dropped");
    }
  }
}

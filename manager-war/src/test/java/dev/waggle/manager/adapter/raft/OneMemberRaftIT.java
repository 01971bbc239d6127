package dev.waggle.manager.adapter.raft;

import static dev.waggle.manager.core.raft.RecordingMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.raft.disk.LogCipher;
import dev.waggle.manager.core.raft.CommittedEntry;
import dev.waggle.manager.core.raft.Leadership;
import dev.waggle.manager.core.raft.NotLeaderException;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.manager.core.raft.RecordingMachine;
import dev.waggle.manager.core.raft.StateMachine;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.manager.core.state.decision.Outcome;
import dev.waggle.testing.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jgroups.protocols.TP;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real one-member group must keep its writes across a restart, with or without a snapshot. */
class OneMemberRaftIT {
  private static final LogCipher CIPHER = LogCipher.of(Map.of(1, new byte[32]));

  @TempDir private Path dir;

  private RaftConfig config() {
    return RaftConfigs.alone(dir.resolve("raft"), "a.1", FreePorts.address(), "waggle-test-1");
  }

  private static long term(RecordingMachine machine) {
    Awaitility.await().until(() -> machine.leadership() instanceof Leadership.Leading);
    return ((Leadership.Leading) machine.leadership()).term();
  }

  private static CommittedEntry write(RaftGroup group, RecordingMachine machine, String text)
      throws Exception {
    return group.propose(term(machine), bytes(text)).get(30, TimeUnit.SECONDS);
  }

  @Test
  void what_was_acknowledged_is_there_after_restarts() throws Exception {
    List<String> written = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      RecordingMachine machine = new RecordingMachine();
      try (RaftGroup group = RaftGroup.open(config(), CIPHER, machine)) {
        assertThat(machine.applied()).containsExactlyElementsOf(written);
        for (int i = 0; i < 20; i++) {
          written.add(round + "/" + i);
          CommittedEntry p = write(group, machine, round + "/" + i);
          assertThat(group.readIndex().get(30, TimeUnit.SECONDS)).isGreaterThanOrEqualTo(p.index());
        }
        assertThat(machine.applied()).containsExactlyElementsOf(written);
        if (round == 1) {
          group.snapshot().get(30, TimeUnit.SECONDS);
        }
      }
    }
    RecordingMachine machine = new RecordingMachine();
    RaftGroup.open(config(), CIPHER, machine).close();
    assertThat(machine.applied()).containsExactlyElementsOf(written);
    assertThat(machine.installs()).isEqualTo(1);
  }

  @Test
  void it_leads_only_after_its_first_entry_and_not_in_another_term() throws Exception {
    RecordingMachine machine = new RecordingMachine();
    try (RaftGroup group = RaftGroup.open(config(), CIPHER, machine)) {
      long term = term(machine);
      assertThat(machine.appliedIndex()).isPositive();
      assertThatThrownBy(() -> group.propose(term + 1, bytes("x")).get(30, TimeUnit.SECONDS))
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(NotLeaderException.class);
      assertThatThrownBy(() -> group.propose(term, new byte[RaftGroup.MAX_PAYLOAD + 1]))
          .isInstanceOf(IllegalArgumentException.class);
      assertThat(group.status().majority()).isEqualTo(1);
    }
  }

  @Test
  void the_librarys_diagnostics_listener_is_off() {
    try (RaftGroup group = RaftGroup.open(config(), CIPHER, new RecordingMachine())) {
      TP transport = group.channel().orElseThrow().stack().getTransport();
      assertThat(transport.getDiagnosticsHandler().isRunning()).isFalse();
    }
  }

  /** Interrupts the thread that opens the group while it waits for the first snapshot. */
  private static final class Interrupting implements StateMachine {
    private final Thread caller = Thread.currentThread();
    private long index;

    @Override
    public void apply(long at, long term, byte[] payload) {
      index = at;
    }

    @Override
    public long appliedIndex() {
      return index;
    }

    @Override
    public byte[] snapshot() {
      caller.interrupt();
      Awaitility.await().until(() -> !caller.isInterrupted());
      return bytes("state");
    }

    @Override
    public void install(long at, long term, byte[] snapshot) {
      index = at;
    }

    @Override
    public void leadership(Leadership leadership) {}
  }

  /** An interrupt means that the process is stopping, so the caller must not roll back. */
  @Test
  void an_interrupt_while_a_new_epoch_begins_is_left_to_the_caller() {
    assertThatThrownBy(
            () -> RaftGroup.forceNewCluster(config(), CIPHER, new Interrupting()).close())
        .isInstanceOf(RaftStartException.class);
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void a_transaction_without_effects_is_confirmed_and_not_written() throws Exception {
    RecordingMachine machine = new RecordingMachine();
    try (RaftGroup group = RaftGroup.open(config(), CIPHER, machine)) {
      JGroupsRaftLog log = new JGroupsRaftLog(group, new OwnEntries(), _ -> false);
      long term = term(machine);
      long last = group.status().lastIndex();
      assertThat(outcome(log, term)).isEqualTo(new Outcome.Committed(last));
      assertThat(outcome(log, term - 1)).isInstanceOf(Outcome.NotDone.class);
      assertThat(group.status().lastIndex()).isEqualTo(last);
    }
  }

  private static Outcome outcome(JGroupsRaftLog log, long term) throws Exception {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    log.propose(new Transaction(term, 0, List.of(), List.of()), outcome::complete);
    return outcome.get(30, TimeUnit.SECONDS);
  }

  @Test
  void a_machine_that_throws_stops_the_member() throws Exception {
    RecordingMachine machine = new RecordingMachine();
    try (RaftGroup group = RaftGroup.open(config(), CIPHER, machine)) {
      long term = term(machine);
      assertThatThrownBy(() -> group.propose(term, bytes("poison")).get(30, TimeUnit.SECONDS))
          .isInstanceOf(ExecutionException.class);
      Awaitility.await().until(() -> machine.stopped().isPresent());
      assertThat(group.status().failure()).isPresent();
      assertThat(machine.leadership()).isEqualTo(new Leadership.NoLeader());
    }
  }

  @Test
  void a_taken_port_and_a_locked_directory_are_one_clear_line() {
    RaftConfig config = config();
    RecordingMachine machine = new RecordingMachine();
    try (RaftGroup group = RaftGroup.open(config, CIPHER, machine)) {
      assertThatThrownBy(() -> RaftGroup.open(config, CIPHER, new RecordingMachine()))
          .isInstanceOf(RaftStartException.class)
          .hasMessageContaining("cannot listen on 127.0.0.1:");
      assertThatThrownBy(() -> RaftGroup.open(config(), CIPHER, new RecordingMachine()))
          .isInstanceOf(RaftStartException.class)
          .hasMessageContaining("another process");
      assertThat(group.status().failure()).isEmpty();
    }
  }

  @Test
  void twenty_cycles_in_one_process_leave_no_thread_behind() throws Exception {
    for (int i = 0; i < 20; i++) {
      RecordingMachine machine = new RecordingMachine();
      try (RaftGroup group = RaftGroup.open(config(), CIPHER, machine)) {
        write(group, machine, "cycle " + i);
        assertThat(machine.applied()).hasSize(i + 1);
      }
      Members.awaitNoRaftThreads();
    }
  }
}

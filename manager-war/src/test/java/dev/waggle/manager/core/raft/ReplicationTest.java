package dev.waggle.manager.core.raft;

import static dev.waggle.manager.core.raft.RecordingMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.raft.FutureCallback;
import dev.waggle.manager.adapter.raft.disk.ChecksummedLog;
import dev.waggle.manager.adapter.raft.disk.LogFailedException;
import dev.waggle.manager.adapter.raft.disk.SimulatedDisk;
import dev.waggle.manager.adapter.raft.library.GuardedRaft;
import dev.waggle.manager.adapter.raft.library.LibraryReplicator;
import dev.waggle.manager.core.raft.RaftMessage.Append;
import dev.waggle.manager.core.raft.RaftMessage.AppendAnswer;
import dev.waggle.manager.core.raft.RaftMessage.InstallSnapshot;
import dev.waggle.manager.core.raft.RaftMessage.VoteAnswer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests one member on jgroups-raft: the library's replication, and the guards added to it. */
class ReplicationTest {
  private static final List<String> THREE = List.of("a.1", "b.1", "c.1");

  private final SimulatedDisk disk = new SimulatedDisk();
  private final ChecksummedLog log = ChecksummedLog.open(disk, SimulatedDisk.CIPHER);
  private final RecordingMachine machine = new RecordingMachine();
  private final List<RaftMessage> toB = new ArrayList<>();
  private final Queue<Runnable> background = new ArrayDeque<>();
  private final Outbox outbox =
      (to, message) -> {
        if (to.equals("b.1")) {
          toB.add(message);
        }
      };
  private final Replica replica =
      new Replica(
          new RaftMember("a.1", THREE, RaftTuning.DEFAULT.withSlowFollowerEntries(0)),
          log,
          machine,
          (work, then) -> background.addAll(List.of(work, then)));
  private final GuardedRaft library = new GuardedRaft(replica, outbox);
  private final RaftNode node = new RaftNode(replica, new LibraryReplicator(library), outbox);

  @BeforeEach
  void start() {
    log.append(1, List.of(VoterHistory.entry(1, THREE)));
    node.start(0);
  }

  /** Makes the node the leader of term 2. Its first entry, entry 2, is replicated to b and c. */
  private void lead() {
    node.onView(0, Set.of("b.1", "c.1"), false);
    node.tick(100);
    receive("b.1", new VoteAnswer(1, 2, true, true, "", Optional.empty()));
    receive("b.1", new VoteAnswer(2, 2, true, false, "", Optional.empty()));
    holdsAll("b.1");
    holdsAll("c.1");
    toB.clear();
  }

  /** As {@link #lead}, with five voters from entry 2 on; its first entry is entry 3. */
  private void leadFive() {
    List<String> five = List.of("a.1", "b.1", "c.1", "d.1", "e.1");
    node.onView(0, Set.of("b.1", "c.1", "d.1", "e.1"), false);
    receive("b.1", new Append(1, 1, 1, List.of(VoterHistory.entry(1, five)), 2, 0));
    receive("b.1", new RaftMessage.Resigned(1));
    List<String> two = List.of("b.1", "c.1");
    two.forEach(voter -> receive(voter, new VoteAnswer(1, 2, true, true, "", Optional.empty())));
    two.forEach(voter -> receive(voter, new VoteAnswer(2, 2, true, false, "", Optional.empty())));
    two.forEach(this::holdsAll);
  }

  private void receive(String from, RaftMessage message) {
    node.receive(100, from, message);
    node.flush(100);
  }

  private void holdsAll(String member) {
    receive(member, new AppendAnswer(2, true, log.lastAppended(), 0));
  }

  private FutureCallback<CommittedEntry> write(byte[] payload) {
    FutureCallback<CommittedEntry> done = new FutureCallback<>();
    node.propose(100, 2, payload, done);
    node.flush(100);
    return done;
  }

  private void runBackground() {
    while (!background.isEmpty()) {
      background.remove().run();
    }
  }

  private static LogEntry entry(String text) {
    return new LogEntry(1, bytes(text));
  }

  /** For each append with entries, the index of its last one. */
  private List<Long> sentToB() {
    return toB.stream()
        .filter(Append.class::isInstance)
        .map(Append.class::cast)
        .filter(append -> !append.entries().isEmpty())
        .map(append -> append.prevIndex() + append.entries().size())
        .toList();
  }

  @Test
  void the_library_leads_counts_commits_and_applies() {
    lead();
    assertThat(library.role()).isEqualTo("Leader");
    FutureCallback<CommittedEntry> done = write(bytes("x"));
    assertThat(library.requestTableSize()).isOne();
    assertThat(library.commitIndex()).isEqualTo(2);

    holdsAll("b.1");

    assertThat(library.requestTableSize()).isZero();
    assertThat(library.commitIndex()).isEqualTo(3);
    assertThat(machine.applied()).containsExactly("x");
    assertThat(done).isCompletedWithValue(new CommittedEntry(3, 2));
  }

  @Test
  void followers_have_an_entry_before_the_leader_has_fsynced_it() {
    lead();
    disk.fill();
    FutureCallback<CommittedEntry> done = new FutureCallback<>();
    node.propose(100, 2, bytes("x"), done);

    assertThatThrownBy(() -> node.flush(100)).isInstanceOf(LogFailedException.class);
    node.close();

    assertThat(sentToB()).containsExactly(3L);
    assertThatThrownBy(() -> done.getNow(null))
        .as("b may commit it")
        .hasCauseInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void an_entry_is_committed_when_its_last_acknowledgement_names_a_later_one() {
    leadFive();
    FutureCallback<CommittedEntry> first = write(bytes("x"));
    holdsAll("b.1");
    FutureCallback<CommittedEntry> second = write(bytes("y"));
    holdsAll("c.1");

    assertThat(first).isCompleted();
    assertThat(second).isNotDone();
  }

  @Test
  void a_member_that_has_lost_an_entry_is_not_counted_for_it() {
    acknowledgementIsWithdrawnBy(() -> receive("b.1", new AppendAnswer(2, false, 3, 0)));
  }

  @Test
  void nor_is_one_that_is_unreachable() {
    acknowledgementIsWithdrawnBy(() -> node.onView(100, Set.of("c.1", "d.1", "e.1"), false));
  }

  private void acknowledgementIsWithdrawnBy(Runnable event) {
    leadFive();
    FutureCallback<CommittedEntry> done = write(bytes("x"));
    holdsAll("b.1");
    event.run();
    holdsAll("c.1");
    assertThat(done).as("two of five hold it").isNotDone();
    holdsAll("d.1");
    assertThat(done).isCompleted();
  }

  @Test
  void g1_a_mismatch_cuts_nothing() {
    receive("b.1", new Append(1, 1, 1, List.of(entry("x"), entry("y")), 1, 0));
    receive("b.1", new Append(3, 3, 2, List.of(new LogEntry(3, bytes("z"))), 1, 0));

    assertThat(toB).last().isEqualTo(new AppendAnswer(3, false, 1, 0));
    assertThat(log.lastAppended()).as("x may be acknowledged").isEqualTo(3);
  }

  @Test
  void g5_a_snapshot_within_the_log_deletes_nothing_behind_it() {
    receive("b.1", new Append(1, 1, 1, List.of(entry("x"), entry("y")), 1, 0));
    receive("b.1", new InstallSnapshot(1, new StoredSnapshot(2, 1, THREE, bytes("2\nx\n"))));

    assertThat(toB).last().isEqualTo(new AppendAnswer(1, true, 2, 0));
    assertThat(machine.applied()).containsExactly("x");
    assertThat(library.lastAppended()).as("y is acknowledged").isEqualTo(3);
  }

  @Test
  void g8_nothing_is_applied_behind_an_entry_that_throws() {
    Append poisoned = new Append(1, 1, 1, List.of(entry("poison"), entry("y")), 3, 0);

    assertThatThrownBy(() -> receive("b.1", poisoned)).hasMessage("cannot be decoded");
    assertThat(machine.applied()).doesNotContain("y");
  }

  @Test
  void g9_the_library_asks_for_a_snapshot_by_size_and_the_log_goes_on_meanwhile() {
    lead();
    for (int i = 0; i < 16; i++) {
      assertThat(background).isEmpty();
      write(new byte[1 << 20]);
      holdsAll("b.1");
    }
    assertThat(background).isNotEmpty();
    FutureCallback<CommittedEntry> meanwhile = write(bytes("x"));
    holdsAll("b.1");
    assertThat(meanwhile).isCompleted();
    assertThat(log.snapshot()).isEmpty();

    runBackground();

    assertThat(log.base()).isEqualTo(17);
    holdsAll("c.1");
    write(bytes("y"));
    assertThat(background).as("the next one is not due").isEmpty();
  }

  @Test
  void g9_entries_that_wait_for_a_quorum_do_not_cause_one_snapshot_after_the_other() {
    lead();
    for (int i = 0; i < 20; i++) {
      write(new byte[1 << 20]);
    }
    runBackground();

    receive("b.1", new AppendAnswer(2, true, 3, 0));

    assertThat(background).isEmpty();
  }

  /** Both snapshots would be staged in the same file. */
  @Test
  void a_snapshot_that_is_asked_for_waits_for_the_one_that_is_being_written() {
    lead();
    node.snapshot(() -> {});
    write(bytes("x"));
    holdsAll("b.1");
    AtomicBoolean written = new AtomicBoolean();

    node.snapshot(() -> written.set(true));
    assertThat(background).as("the first one's work and what follows it").hasSize(2);
    runBackground();

    assertThat(written).isTrue();
    assertThat(log.snapshot().orElseThrow().index()).isEqualTo(3);
  }

  @Test
  void a_log_that_is_compacted_to_its_end_sends_the_snapshot_to_a_newcomer() {
    lead();
    node.onView(100, Set.of("c.1"), false);
    node.snapshot(() -> {});
    runBackground();
    assertThat(log.base()).isEqualTo(log.lastAppended());

    node.onView(100, Set.of("b.1", "c.1"), false);

    assertThat(toB).singleElement().isInstanceOf(InstallSnapshot.class);
  }

  @Test
  void the_hint_of_a_refusal_is_no_match() {
    lead();
    write(bytes("x"));
    receive("b.1", new AppendAnswer(2, false, 3, 0));

    assertThat(node.status(Optional.empty()).matchIndexes()).containsEntry("b.1", 2L);
    assertThat(sentToB()).as("it gets the entry again").containsExactly(3L, 3L);
  }

  @Test
  void l1_the_answer_to_a_heartbeat_sends_nothing_again() {
    lead();
    write(bytes("x"));
    receive("b.1", new AppendAnswer(2, true, 0, 0));
    holdsAll("b.1");
    receive("b.1", new AppendAnswer(2, true, 2, 0));
    write(bytes("y"));

    assertThat(sentToB()).containsExactly(3L, 4L);
    assertThat(node.status(Optional.empty()).matchIndexes()).containsEntry("b.1", 3L);
  }

  @Test
  void l1_a_member_that_is_behind_joins_the_stream_of_a_leader_that_is_never_idle() {
    lead();
    List.of("x", "y", "z").forEach(text -> write(bytes(text)));
    toB.clear();
    receive("b.1", new AppendAnswer(2, false, 2, 0));
    write(bytes("while it is probed"));
    receive("b.1", new AppendAnswer(2, true, 3, 0));
    write(bytes("behind the rest"));

    assertThat(sentToB()).as("one entry, the rest, the next batch").containsExactly(3L, 6L, 7L);
  }

  /** With two voters, no second response arrives that could start the next round. */
  @Test
  void the_next_round_of_reads_starts_when_the_last_one_is_confirmed() {
    lead();
    FutureCallback<Long> second = new FutureCallback<>();
    node.read(new FutureCallback<>());
    node.flush(100);
    node.read(second);
    receive("b.1", new AppendAnswer(2, true, 2, 1));

    assertThat(toB).last().isEqualTo(new Append(2, 2, 2, List.of(), 2, 2));
  }
}

package dev.waggle.manager.adapter.raft.defects;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.raft.util.CommitTable;
import org.junit.jupiter.api.Test;

/** Reproduces jgroups-raft defects in how snapshots are taken, sent and installed. */
class SnapshotDefectsTest extends Scene {

  @Test
  void a_second_snapshot_deletes_the_entries_after_it() throws Exception {
    begin("ABC");
    compactWithoutC();
    a.idle(); // A learns where C's log ends
    net.hold("A", "BC");
    a.idle(); // sends a snapshot
    CompletableFuture<byte[]> lost = a.write("lost");
    a.idle(); // no answer yet, so it resends the snapshot

    net.release("A", "C");

    acknowledged(lost);
    a.crash();
    elect(b, "BC");
    assertThat(historyOf(b)).containsExactly("first", "x", "y", "last");
  }

  @Test
  void a_crash_between_snapshot_and_truncation_applies_entries_twice() throws Exception {
    a.newLog = CrashesBeforeTruncation::new;
    begin("A");
    acknowledged(a.write("x"));
    assertThat(a.snapshot()).isCompletedExceptionally();

    restart(a);

    assertThat(a.applied()).containsExactly("first", "x", "first", "x");
  }

  @Test
  void the_thread_that_replicates_writes_the_snapshot() throws Exception {
    begin("A");

    a.snapshot(); // the test thread acts as the library's event thread

    assertThat(a.machine().snapshotWriters).containsExactly(Thread.currentThread());
  }

  @Test
  void each_resend_takes_a_new_snapshot_of_the_same_state() throws Exception {
    begin("ABC");
    compactWithoutC();
    a.idle();
    net.hold("A", "C");
    int before = a.raft().numSnapshots();

    a.idle();
    a.idle();
    a.idle();

    assertThat(a.raft().numSnapshots()).isEqualTo(before + 3);
  }

  @Test
  void a_follower_that_missed_two_entries_is_sent_the_whole_state() throws Exception {
    begin("ABC");
    compactWithoutC();

    settle();

    assertThat(c.applied()).containsExactly("first", "x", "y");
    assertThat(c.raft().log().getSnapshot()).isNotNull();
  }

  @Test
  void the_placeholder_of_a_snapshot_is_sent_as_an_entry() throws Exception {
    begin("ABC");
    compactWithoutC();
    settle();
    a.crash();
    elect(c, "CB");
    net.hold("C", "B");

    c.idle();

    assertThat(net.inFlight("C", "B")).hasSize(1);
    LogEntries sent = net.inFlight("C", "B").getFirst().getObject();
    assertThat(sent).singleElement().matches(entry -> entry.command() == null);
  }

  @Test
  void the_first_entry_of_a_compacted_log_is_refused_by_a_log_that_matches() throws Exception {
    begin("ABC");
    net.partition("AB", "C");
    acknowledged(a.write("x"));
    acknowledged(a.snapshot());
    net.partition("ABC");

    a.idle(); // entry 2, after an entry 1 of "term 0"

    assertThat(c.raft().lastAppended()).isEqualTo(1);
    CommitTable.Entry progress = a.raft().commitTable().get(c.address());
    assertThat(progress.commitIndex())
        .as("what the library's own assertion forbids")
        .isGreaterThan(progress.matchIndex());
  }

  /** C misses "x" and "y", and comes back when A has compacted its log. */
  private void compactWithoutC() {
    net.partition("AB", "C");
    acknowledged(a.write("x"));
    acknowledged(a.write("y"));
    settle();
    acknowledged(a.snapshot());
    net.partition("ABC");
  }

  /** The library's log, with a simulated crash right after the snapshot is stored. */
  private static final class CrashesBeforeTruncation extends FileBasedLog {
    @Override
    public void truncate(long index) {
      throw new IllegalStateException("the process ends here");
    }
  }
}

package dev.waggle.manager.adapter.raft.library;

import dev.waggle.manager.core.raft.LogEntry;
import dev.waggle.manager.core.raft.Outbox;
import dev.waggle.manager.core.raft.RaftLog;
import dev.waggle.manager.core.raft.RaftMessage;
import dev.waggle.manager.core.raft.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jgroups.Address;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.raft.util.CommitTable;
import org.jgroups.raft.util.Utils;

/**
 * jgroups-raft's {@code RAFT} on Waggle's log and state machine. The overrides guard against its
 * defects (G1 to G9 and L1 in {@code docs/design/raft-rules.md}); {@link LibraryReplicator} checks
 * its input. It is in no JGroups stack, because it must survive reconnects. Confined to the Raft
 * thread.
 */
public class GuardedRaft extends RAFT {
  /** The payload size of the log that triggers a snapshot. */
  private static final long MAX_LOG_BYTES = 16 << 20;

  final Replica replica;
  final FailStop failStop = new FailStop();
  final MachineBridge machine;
  final Outgoing outgoing;
  private final RaftLog disk;
  private final LogBridge bridge;

  // Outgoing only keeps the reference.
  @SuppressWarnings("this-escape")
  public GuardedRaft(Replica replica, Outbox outbox) {
    this.replica = replica;
    this.disk = replica.log();
    this.machine = new MachineBridge(replica, failStop);
    this.bridge = new LogBridge(replica, machine, failStop);
    this.outgoing = new Outgoing(this, outbox);
    id = RAFT_ID;
    raft_id = replica.member().raftId();
    local_addr = RaftAddresses.fixed(raft_id);
    down_prot = outgoing;
    log_impl = bridge;
    state_machine = machine;
    max_log_size = MAX_LOG_BYTES;
    _max_log_cache_size = 0; // the log is in memory
  }

  /** Replaces the library's replay, which would reapply entries that the snapshot covers. */
  void load() {
    raft_state.reload();
    last_appended = disk.lastAppended();
    commit_index = replica.applied();
    curr_log_size = bridge.sizeInBytes();
    state_machine_loaded = true;
    applyUpTo(disk.commitIndex());
  }

  /**
   * G4: appends the leader's entries as a separate batch. The library reads term and index once for
   * a batch, and a message in the same batch can change both.
   */
  void appendAsLeader(List<LogEntry> entries) {
    List<Request> batch = new ArrayList<>(entries.size());
    for (LogEntry entry : entries) {
      // The future is not used: it also fails for an entry that is committed later.
      batch.add(
          new DownRequest(
              new CompletableFuture<>(),
              entry.payload(),
              0,
              entry.length(),
              entry.internal(),
              null,
              false));
    }
    long expected = last_appended + entries.size();
    super.process(batch);
    failStop.check();
    require(last_appended == expected, "appended");
  }

  /** G8: the library also swallows an error of its own, such as a full heap. */
  private void require(boolean done, String what) {
    if (!done) {
      throw new AssertionError("the library has not " + what + " every entry of " + disk);
    }
  }

  /**
   * G2: the library commits only the entry that an acknowledgement names. With five voters the
   * acknowledgement that completes an entry's majority may name a later one.
   */
  void commitAcknowledged() {
    long index = last_appended;
    while (index > commit_index && !request_table.isCommitted(index)) {
      index--;
    }
    commitLogTo(index, false);
  }

  /** G2: the library never withdraws an acknowledgement, though a member can lose entries (R14). */
  void recountAcks() {
    createRequestTable();
    for (String voter : members()) {
      request_table.add(outgoing.matchIndex(voter), voter, this::majority);
    }
  }

  /** G6: returns the newest voter list in the log. The library would use the last applied. */
  @Override
  public List<String> members() {
    return replica.voters();
  }

  /** G6: computes the majority from the newest voter list. */
  @Override
  public int majority() {
    return replica.rules().acknowledgementsNeeded(raft_id, members());
  }

  /** G2: a leader commits nothing until it can also commit its newest voter list. */
  @Override
  protected RAFT commitLogTo(long index, boolean wantsAnswers) {
    long to = Math.min(index, last_appended);
    if (isLeader() && !replica.rules().mayCommit(to, replica.votersIndex())) {
      return this;
    }
    // Store it before applying: an entry that stops this member must stop its restart, too.
    bridge.commitIndex(to);
    applyUpTo(to);
    if (replica.hasEntriesForSnapshot()) {
      takeSnapshot();
    } else {
      snapshotIfNeeded(0);
    }
    return this;
  }

  private void applyUpTo(long index) {
    super.commitLogTo(index, false);
    failStop.check();
    require(commit_index >= index, "applied");
  }

  @Override
  protected void applyCommit(long index, boolean wantsAnswer) throws Exception {
    machine.setNextIndex(index);
    if (disk.entry(index).internal()) {
      applyVoters(index);
    } else {
      super.applyCommit(index, wantsAnswer);
    }
  }

  /** Applies a voter list as an empty entry, because the library would parse it as a command. */
  private void applyVoters(long index) {
    if (request_table != null) {
      request_table.remove(index);
    }
    machine.apply(new byte[0], 0, 0, false);
  }

  /** G9: writes the snapshot on another thread, and keeps some of the entries that it covers. */
  @Override
  protected void takeSnapshot() {
    failStop.run(() -> {
      if (replica.beginSnapshot()) {
        // Cap the uncommitted bytes, or each commit would trigger another snapshot.
        curr_log_size = Math.min(bridge.bytesAfter(replica.applied()), SendWindow.MAX_BYTES);
      }
    });
  }

  /** G9: sends the stored snapshot. The library would take a new one for each message. */
  @Override
  protected void sendSnapshotTo(Address member) {
    failStop.run(() ->
        outgoing.sendSnapshot(
            Utils.extractRaftId(member),
            new RaftMessage.InstallSnapshot(currentTerm(), disk.snapshot().orElseThrow())));
  }

  /** L1: sends only to a lagging member with nothing in flight. Heartbeats carry commits. */
  @Override
  protected void sendAppendEntriesMessage(Address member, CommitTable.Entry progress) {
    if (progress.matchIndex() < last_appended
        && outgoing.peer(Utils.extractRaftId(member)).window().isEmpty()) {
      // Start no later than the last entry, or the library may send a compacted one.
      progress.nextIndex(Math.min(progress.nextIndex(), last_appended));
      super.sendAppendEntriesMessage(member, progress);
    }
  }

  /** L1: resends at most one send window of entries. */
  @Override
  protected void resend(Address member, long from, long to) {
    long last = from;
    long bytes = disk.entry(from).length();
    while (last < to && bytes + disk.entry(last + 1).length() <= SendWindow.MAX_BYTES) {
      bytes += disk.entry(++last).length();
    }
    super.resend(member, from, last);
  }
}

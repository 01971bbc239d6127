package dev.waggle.manager.adapter.raft.library;

import dev.waggle.manager.core.raft.LogEntry;
import dev.waggle.manager.core.raft.RaftLog;
import dev.waggle.manager.core.raft.RaftMessage.Append;
import dev.waggle.manager.core.raft.RaftMessage.AppendAnswer;
import dev.waggle.manager.core.raft.RaftRules;
import dev.waggle.manager.core.raft.Replicator;
import dev.waggle.manager.core.raft.StoredSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jgroups.Address;
import org.jgroups.View;

/**
 * Drives jgroups-raft: sets its role and view, and passes it only the messages that it handles
 * correctly (G1, G5 in {@code docs/design/raft-rules.md}). Each call rethrows any failure that the
 * library has swallowed (G8). Confined to the Raft thread.
 */
public final class LibraryReplicator implements Replicator {
  /** The number of heartbeat intervals after which an unacknowledged append counts as lost. */
  private static final int ACK_TIMEOUT_HEARTBEATS = 4;

  private final GuardedRaft raft;
  private final Outgoing outgoing;
  private final RaftLog log;
  private final RaftRules rules;
  private final long ackTimeoutMillis;

  public LibraryReplicator(GuardedRaft raft) {
    this.raft = raft;
    this.outgoing = raft.outgoing;
    this.log = raft.replica.log();
    this.rules = raft.replica.rules();
    this.ackTimeoutMillis =
        ACK_TIMEOUT_HEARTBEATS * raft.replica.member().tuning().resendInterval().toMillis();
  }

  @Override
  public void load() {
    raft.load();
  }

  @Override
  public void becomeLeader() {
    raft.setLeaderAndTerm(raft.getAddress(), log.currentTerm());
  }

  @Override
  public void stepDown() {
    raft.leader(null);
    setView(Set.of());
  }

  @Override
  public void setReachable(long now, Set<String> others) {
    setView(others);
    raft.recountAcks();
    sendBacklog(now);
  }

  /** Gives the library the reachable members as its view, instead of the JGroups view (R17). */
  private void setView(Set<String> others) {
    outgoing.setReachable(others);
    List<Address> members = new ArrayList<>(List.of(raft.getAddress()));
    outgoing.peers().forEach(peer -> members.add(peer.address()));
    raft.handleView(new View(raft.getAddress(), 0, members));
  }

  /** Appends in batches that fit a send window: the library sends each as one message. */
  @Override
  public void append(long now, List<LogEntry> entries) {
    outgoing.setTime(now);
    int first = 0;
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).length();
      if (i + 1 == entries.size() || bytes + entries.get(i + 1).length() > SendWindow.MAX_BYTES) {
        raft.appendAsLeader(entries.subList(first, i + 1));
        first = i + 1;
        bytes = 0;
      }
    }
    sendBacklog(now);
  }

  @Override
  public void onAnswer(long now, String from, AppendAnswer answer) {
    Outgoing.Peer peer = outgoing.peer(from);
    peer.window().onAnswer();
    long matched = matchIndex(from);
    long index = Math.min(answer.index(), log.lastAppended());
    if (!answer.accepted()) {
      peer.window().clear();
      deliver(RaftMapping.toLibrary(peer.address(), answer(false, index, 0)));
      // The library mistakes a rejection's retry index for a match index, so correct that. A lower
      // index means that the member has lost entries (R14).
      raft.commitTable().get(peer.address()).matchIndex(Math.min(matched, index));
      if (index < matched) {
        raft.recountAcks();
      }
    } else if (index > matched) { // skip heartbeat answers, which would cause a resend
      peer.window().onAck(now, index);
      deliver(RaftMapping.toLibrary(peer.address(), answer(true, index, 0)));
      raft.commitAcknowledged();
    }
    sendBacklog(now);
  }

  @Override
  public void resend(long now) {
    outgoing.peers().forEach(peer -> peer.window().expire(now, ackTimeoutMillis));
    sendBacklog(now);
  }

  /** Sends entries to lagging members. The library would do so only while it is idle (L1). */
  private void sendBacklog(long now) {
    outgoing.setTime(now);
    raft.flushCommitTable();
    raft.failStop.check();
  }

  @Override
  public long matchIndex(String raftId) {
    return outgoing.matchIndex(raftId);
  }

  /** G1: passes on only the entries from the first one that the log lacks. */
  @Override
  public boolean onAppend(String leader, Append append) {
    List<LogEntry> sent = append.entries();
    List<Long> terms = sent.stream().map(LogEntry::term).toList();
    RaftRules.AppendPlan plan =
        rules.append(log, append.prevIndex(), append.prevTerm(), terms, append.commit());
    int matched = plan.firstNew();
    if (plan.accepted() && matched < sent.size()) {
      outgoing.setReadRound(append.round());
      Append rest =
          new Append(
              append.term(),
              append.prevIndex() + matched,
              matched == 0 ? append.prevTerm() : terms.get(matched - 1),
              sent.subList(matched, sent.size()),
              log.commitIndex(),
              append.round());
      deliver(RaftMapping.toLibrary(RaftAddresses.fixed(leader), rest));
    } else {
      outgoing.send(leader, answer(plan.accepted(), plan.index(), append.round()));
    }
    commit(plan.commit()); // after answering, so the leader need not wait for the apply
    return plan.accepted();
  }

  /** G5: skips needless snapshots. The library would roll back, and delete later entries. */
  @Override
  public void install(String leader, StoredSnapshot snapshot) {
    if (rules.needsSnapshot(log, snapshot.index(), snapshot.term())) {
      outgoing.setReadRound(0);
      Address from = RaftAddresses.fixed(leader);
      raft.machine.installWith(
          snapshot, () -> deliver(RaftMapping.toLibrary(from, log.currentTerm(), snapshot)));
    } else {
      commit(snapshot.index());
      outgoing.send(leader, answer(true, log.commitIndex(), 0));
    }
  }

  private void commit(long index) {
    raft.commitLogTo(index, false);
    raft.failStop.check();
  }

  private void deliver(RaftMapping.Incoming incoming) {
    raft.handleUpRequest(incoming.message(), incoming.header());
    raft.failStop.check();
  }

  private AppendAnswer answer(boolean accepted, long index, long round) {
    return new AppendAnswer(log.currentTerm(), accepted, index, round);
  }
}

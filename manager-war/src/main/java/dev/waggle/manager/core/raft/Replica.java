package dev.waggle.manager.core.raft;

import java.util.List;

/**
 * What one member holds: its log, the voters that the log names, and the state machine. The {@link
 * Replicator} changes them, and this class keeps the three in step. Confined to the node's thread.
 */
public final class Replica {
  private final RaftMember member;
  private final RaftLog log;
  private final StateMachine machine;
  private final RaftRules rules;
  private final VoterHistory history;
  private final Snapshots snapshots;
  private long applied;

  public Replica(RaftMember member, RaftLog log, StateMachine machine, Background background) {
    this(member, log, machine, background, RaftRules.ALL);
  }

  /**
   * @param rules lets a test disable a rule
   */
  public Replica(
      RaftMember member,
      RaftLog log,
      StateMachine machine,
      Background background,
      RaftRules rules) {
    this.member = member;
    this.log = log;
    this.machine = machine;
    this.rules = rules;
    this.history = new VoterHistory(member.voters());
    this.snapshots = new Snapshots(log, background, member.tuning());
  }

  public RaftMember member() {
    return member;
  }

  public RaftLog log() {
    return log;
  }

  public RaftRules rules() {
    return rules;
  }

  StateMachine machine() {
    return machine;
  }

  VoterHistory history() {
    return history;
  }

  /** Returns the voters in effect ({@link RaftRules} R9). */
  public List<String> voters() {
    return rules.configuration(history, log.commitIndex());
  }

  List<String> committedVoters() {
    return history.at(log.commitIndex());
  }

  /** The index of the newest list of voters. */
  public long votersIndex() {
    return history.newestIndex();
  }

  /** The index of the last entry applied or contained in the installed snapshot. */
  public long applied() {
    return applied;
  }

  /** Reads the voters, and loads the stored snapshot unless the state machine is ahead of it. */
  void load() {
    history.load(log);
    applied = machine.appliedIndex();
    log.snapshot()
        .filter(snapshot -> snapshot.index() > applied)
        .ifPresent(snapshot -> {
          restore(snapshot);
          snapshot.setEncoder(machine.capture());
        });
    if (applied > log.lastAppended()) {
      throw new IllegalArgumentException(
          "the state machine is at index " + applied + ", beyond the end of the Raft log: " + log);
    }
    log.commitIndex(applied);
  }

  public void append(long first, List<LogEntry> entries) {
    log.append(first, entries);
    history.onAppend(first, entries);
  }

  public void truncateFrom(long index) {
    log.truncateFrom(index);
    history.truncateFrom(index);
  }

  /**
   * @param payload empty for a list of voters
   */
  public void apply(long index, byte[] payload) {
    if (rules.appliesNext(machine.appliedIndex(), index)) {
      machine.apply(index, log.termAt(index), payload);
    }
    applied = index;
  }

  /** Loads a snapshot into the state machine. This validates it before the log stores it. */
  public void restore(StoredSnapshot snapshot) {
    machine.install(snapshot.index(), snapshot.term(), snapshot.state());
    applied = snapshot.index();
  }

  /** Stores the snapshot that was just restored, and restarts the log after it. */
  public void storeSnapshot(StoredSnapshot restored) {
    log.install(restored);
    restored.setEncoder(machine.capture());
    history.load(log);
  }

  /** See {@link StateMachine#pauseMillis}. */
  long pauseMillis() {
    return machine.pauseMillis();
  }

  /** Whether as many entries were applied as the swarm's snapshot interval says. */
  public boolean hasEntriesForSnapshot() {
    return sinceSnapshot() >= machine.snapshotInterval().orElse(member.tuning().snapshotEntries());
  }

  /**
   * Begins a snapshot, unless one is being written or nothing is new.
   *
   * @return whether it began one
   */
  public boolean beginSnapshot() {
    boolean begins = !snapshots.isWriting() && sinceSnapshot() > 0;
    if (begins) {
      snapshots.begin(applied, history.at(applied), machine.capture());
    }
    return begins;
  }

  /** Runs {@code onWritten} when a snapshot of all that is applied now is on disk. */
  void snapshot(Runnable onWritten) {
    snapshots.whenIdle(() -> {
      beginSnapshot();
      snapshots.whenIdle(onWritten);
    });
  }

  private long sinceSnapshot() {
    return applied - log.snapshotIndex();
  }
}

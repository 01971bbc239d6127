package dev.waggle.manager.app.manager;

import dev.waggle.manager.adapter.raft.EntryCodec;
import dev.waggle.manager.adapter.raft.EntryCodec.UnreadableEntryException;
import dev.waggle.manager.adapter.raft.OwnEntries;
import dev.waggle.manager.core.raft.Leadership;
import dev.waggle.manager.core.raft.StateMachine;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Snapshot;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.model.spec.cluster.RaftSettings;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The state machine of this manager: one immutable state per index, published by a volatile write.
 * Entries come one at a time on the log's thread; any thread may read. The listener runs on the
 * log's thread and must not block.
 */
public final class ReplicatedState implements StateMachine {
  /** Objects that the serial garbage collector traverses per millisecond on a slow machine. */
  private static final long GC_OBJECTS_PER_MS = 40;

  /** A node's TLS connections and session use about as much heap as this many tasks. */
  private static final long OBJECTS_PER_NODE = 30;

  public interface Listener {
    void applied(Applied entry);

    void restored(ClusterState state);

    void leadership(Leadership leadership);

    void stopped(String why);
  }

  private final Listener listener;
  private final OwnEntries ownEntries = new OwnEntries();
  private volatile ClusterState state = ClusterState.empty();
  private volatile long lastVoidIndex;

  public ReplicatedState(Listener listener) {
    this.listener = listener;
  }

  OwnEntries ownEntries() {
    return ownEntries;
  }

  ClusterState state() {
    return state;
  }

  /**
   * Whether the entry at that index was void: it had no effect because the state had changed. Only
   * the newest void entry is remembered, because the leader proposes one entry at a time.
   */
  boolean wasVoid(long index) {
    return lastVoidIndex == index;
  }

  @Override
  public void apply(long index, long term, byte[] payload) {
    Applied applied = applied(index, term, payload);
    if (applied.voidReason().isPresent()) {
      lastVoidIndex = index;
    }
    state = applied.state();
    listener.applied(applied);
  }

  private Applied applied(long index, long term, byte[] payload) {
    return payload.length == 0
        ? new Applied(StateReducer.skip(state, index, term), Optional.empty(), List.of())
        : StateReducer.apply(state, index, term, transaction(index, payload));
  }

  private Transaction transaction(long index, byte[] payload) {
    return ownEntries
        .take(payload)
        .orElseGet(() -> decodeOrStop("entry " + index, () -> EntryCodec.decode(payload)));
  }

  @Override
  public long appliedIndex() {
    return state.appliedIndex();
  }

  @Override
  public Optional<Long> snapshotInterval() {
    return state
        .cluster()
        .flatMap(swarm -> swarm.spec().raft())
        .flatMap(RaftSettings::snapshotInterval);
  }

  @Override
  public long pauseMillis() {
    return (state.objectCount() + OBJECTS_PER_NODE * state.nodes().size()) / GC_OBJECTS_PER_MS;
  }

  @Override
  public byte[] snapshot() {
    return EntryCodec.encode(state.snapshot());
  }

  @Override
  public Supplier<byte[]> capture() {
    ClusterState current = state;
    return () -> EntryCodec.encode(current.snapshot());
  }

  @Override
  public void install(long index, long term, byte[] snapshot) {
    Snapshot decoded =
        decodeOrStop("the snapshot at " + index, () -> EntryCodec.decodeSnapshot(snapshot));
    state = ClusterState.of(decoded);
    listener.restored(state);
  }

  private <T> T decodeOrStop(String what, Supplier<T> decode) {
    try {
      return decode.get();
    } catch (UnreadableEntryException e) {
      listener.stopped(what + ": " + e.getMessage());
      throw e;
    }
  }

  @Override
  public void leadership(Leadership leadership) {
    listener.leadership(leadership);
  }

  @Override
  public void stopped(String why) {
    listener.stopped(why);
  }
}

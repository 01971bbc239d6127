package dev.waggle.manager.core.raft;

import java.util.List;
import java.util.function.Supplier;

/**
 * The state up to an index, as kept on disk and sent to a member that is too far behind. Its bytes
 * are encoded on demand, so that the state is not held in memory twice. Thread-safe.
 */
public final class StoredSnapshot {
  private final long index;
  private final long term;
  private final List<String> voters;
  private volatile Supplier<byte[]> state;

  /**
   * @param index the last index whose entry is contained
   * @param term the term of the entry at {@code index}
   * @param voters the configuration at {@code index} ({@link RaftRules} R9)
   * @param state gives the machine's bytes, the same each time; on any thread
   */
  public StoredSnapshot(long index, long term, List<String> voters, Supplier<byte[]> state) {
    if (index < 1 || term < 1) {
      throw new IllegalArgumentException("snapshot at index " + index + ", term " + term);
    }
    this.index = index;
    this.term = term;
    this.voters = List.copyOf(voters);
    this.state = state;
  }

  /** Wraps encoded bytes, which must not be modified. */
  public StoredSnapshot(long index, long term, List<String> voters, byte[] state) {
    this(index, term, voters, () -> state);
  }

  public long index() {
    return index;
  }

  public long term() {
    return term;
  }

  public List<String> voters() {
    return voters;
  }

  /** Returns the encoded state. This may encode it, which is slow. */
  public byte[] state() {
    return state.get();
  }

  /** Frees the bytes once the state machine has the state and can encode it again. */
  void setEncoder(Supplier<byte[]> encoder) {
    state = encoder;
  }

  @Override
  public String toString() {
    return "StoredSnapshot[index=" + index + ", term=" + term + "]";
  }
}

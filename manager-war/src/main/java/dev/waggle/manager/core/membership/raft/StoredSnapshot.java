package dev.waggle.manager.core.membership.raft;

import java.util.List;
import java.util.function.Supplier;

/**
 * The state up to an index, as kept on disk and sent to a member that is too far behind. Its bytes
 * are made when somebody wants them: as long as the machine is near that state, they would be in
 * memory twice. Thread-safe.
 */
public final class StoredSnapshot {
  private final long index;
  private final long term;
  private final List<String> voters;
  private volatile Supplier<byte[]> state;

  /**
   * @param index the last index whose entry is contained
   * @param term the term of the entry at {@code index}
   * @param voters the configuration at {@code index} (R9)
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

  /** With bytes that are never changed. */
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

  /** The machine's bytes; may take as long as encoding it. */
  public byte[] state() {
    return state.get();
  }

  /** The machine has the state now, and gives the bytes from here on. */
  void madeBy(Supplier<byte[]> machine) {
    state = machine;
  }

  @Override
  public String toString() {
    return "StoredSnapshot[index=" + index + ", term=" + term + "]";
  }
}

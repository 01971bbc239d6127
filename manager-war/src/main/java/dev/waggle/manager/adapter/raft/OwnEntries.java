package dev.waggle.manager.adapter.raft;

import dev.waggle.json.CborOutput;
import dev.waggle.manager.core.state.Transaction;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a leader's proposals and remembers the one that is under way, so that the leader need not
 * parse what it has just written. Thread-safe.
 */
public final class OwnEntries {
  private record Encoded(ByteBuffer entry, Transaction transaction) {}

  private final AtomicReference<@Nullable Encoded> last = new AtomicReference<>();

  /** The caller must not change the bytes. */
  public byte[] encode(Transaction transaction) {
    CborOutput output = EntryCodec.toOutput(transaction);
    byte[] entry = output.toByteArray();
    // If the codec changes a value, the leader must apply what its followers read.
    last.set(output.isLossless() ? new Encoded(ByteBuffer.wrap(entry), transaction) : null);
    return entry;
  }

  /** Returns the last proposal's transaction if these are its bytes, and forgets it. */
  public Optional<Transaction> take(byte[] entry) {
    return Optional.ofNullable(last.getAndSet(null))
        .filter(own -> own.entry().equals(ByteBuffer.wrap(entry)))
        .map(Encoded::transaction);
  }
}

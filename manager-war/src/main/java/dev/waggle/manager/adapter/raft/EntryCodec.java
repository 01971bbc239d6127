package dev.waggle.manager.adapter.raft;

import dev.waggle.json.CborOutput;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.PayloadSize;
import dev.waggle.manager.core.state.Snapshot;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.model.meta.Release;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.object.StoredObject;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.stream.Stream;

/**
 * The bytes of entries and snapshots: a format number, then CBOR. Every released format stays
 * readable; one that this version does not know stops the node.
 */
public final class EntryCodec {
  /**
   * The newest readable format. An entry that writes the cluster object has that object's format
   * minus one, so an older version stops at the entry that upgrades the cluster's format.
   */
  public static final int FORMAT = (int) Release.CURRENT.format() - 1;

  /** The format that every released version reads. */
  private static final int FIRST_FORMAT = 1;

  /** The maximum size of one entry, in bytes. */
  public static final int ENTRY_LIMIT = 2 << 20;

  private static final long LARGE_PAYLOAD_BYTES = 4 << 20;

  private EntryCodec() {}

  /** The most bytes that a change adds to an entry. */
  public static long size(Change change) {
    return EngineJson.log().cborBound(change, Change.class);
  }

  public static byte[] encode(Transaction transaction) {
    return toOutput(transaction).toByteArray();
  }

  static CborOutput toOutput(Transaction transaction) {
    Stream<StoredObject> objects =
        transaction.changes().stream()
            .flatMap(change ->
                change instanceof Change.Put put ? Stream.of(put.object()) : Stream.empty());
    CborOutput entry = new CborOutput();
    entry.write(formatOf(objects));
    try {
      EngineJson.log().writeCbor(transaction, entry);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return entry;
  }

  /**
   * @throws UnreadableEntryException when it has a newer format or is no transaction
   */
  public static Transaction decode(byte[] entry) {
    return read(entry, Transaction.class);
  }

  public static byte[] encode(Snapshot snapshot) {
    byte format = formatOf(snapshot.objects().stream());
    // toCborWithPrefix encodes twice to save a copy. That pays only for secrets and configs, which
    // are large and quick to encode.
    return payloadBytes(snapshot) > LARGE_PAYLOAD_BYTES
        ? EngineJson.log().toCborWithPrefix(format, snapshot)
        : withFormat(format, EngineJson.log().toCbor(snapshot));
  }

  /** Encodes the snapshot into a stream, without holding all its bytes in memory. */
  public static void write(Snapshot snapshot, OutputStream to) throws IOException {
    to.write(formatOf(snapshot.objects().stream()));
    EngineJson.log().writeCbor(snapshot, to);
  }

  private static long payloadBytes(Snapshot snapshot) {
    return snapshot.objects().stream()
        .mapToLong(object -> object instanceof PayloadObject<?> p ? PayloadSize.of(p) : 0)
        .sum();
  }

  /**
   * @throws UnreadableEntryException when it has a newer format or is no snapshot
   */
  public static Snapshot decodeSnapshot(byte[] bytes) {
    return read(bytes, Snapshot.class);
  }

  /** Only the cluster object counts: it gets a new format before any other object uses it. */
  private static byte formatOf(Stream<StoredObject> objects) {
    long clusterFormat =
        objects
            .mapToLong(one -> one instanceof Cluster cluster ? cluster.bookkeeping().format() : 0)
            .max()
            .orElse(0);
    return (byte) Math.max(FIRST_FORMAT, clusterFormat - 1);
  }

  private static byte[] withFormat(byte format, byte[] body) {
    byte[] bytes = new byte[body.length + 1];
    bytes[0] = format;
    System.arraycopy(body, 0, bytes, 1, body.length);
    return bytes;
  }

  private static <T> T read(byte[] bytes, Class<T> type) {
    int format = bytes.length == 0 ? 0 : bytes[0] & 0xff;
    if (format < FIRST_FORMAT || format > FORMAT) {
      throw new UnreadableEntryException(
          "the log has format "
              + format
              + ", this version of Waggle reads up to "
              + FORMAT
              + ": start the newer version again on this node");
    }
    try {
      return EngineJson.log().fromCbor(bytes, 1, type);
    } catch (MalformedJsonException e) {
      throw new UnreadableEntryException("an entry of the log cannot be decoded", e);
    }
  }

  /** Thrown if this version cannot read an entry. The node must stop, or it would diverge. */
  public static final class UnreadableEntryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnreadableEntryException(String message) {
      super(message);
    }

    UnreadableEntryException(String message, Throwable cause) {
      super(message, cause);
    }
  }
}

package dev.waggle.protocol.network;

import dev.waggle.model.object.Network;
import dev.waggle.model.spec.Payload;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A 4 KB digest of a network table, so that a new session carries only what the node lacks. Rows
 * are hashed into buckets by their ids, and each bucket has the sum of its rows' hashes. It depends
 * only on the rows' content, so it stays valid when the leader changes.
 *
 * <p>The number of buckets and both hashes are part of the protocol.
 *
 * @param sums eight bytes for each bucket
 */
public record TableDigest(Payload sums) {
  public static final int BUCKETS = 512;

  public static TableDigest of(NetworkTable table) {
    long[] sums = new long[BUCKETS];
    table.nodes().forEach(row -> sums[bucket(row.id().value())] += hash(row));
    table.networks().forEach(row -> sums[bucket(row.id().value())] += hash(row));
    table.services().forEach(row -> sums[bucket(row.id().value())] += hash(row));
    table.members().forEach(row -> sums[bucket(row.id())] += hash(row));
    table.localNetworks().forEach(row -> sums[bucket(row.key())] += hash(row));
    return of(sums);
  }

  public static TableDigest of(long[] sums) {
    ByteBuffer bytes = ByteBuffer.allocate(sums.length * Long.BYTES);
    bytes.asLongBuffer().put(sums);
    return new TableDigest(Payload.owning(bytes.array()));
  }

  public static int bucket(String id) {
    int hash = id.hashCode();
    return (hash ^ hash >>> 16) & (BUCKETS - 1);
  }

  /** The value that a row of any kind adds to its bucket's sum. */
  public static long hash(Object row) {
    return RowHash.of(row);
  }

  /** The buckets in which both tables have the same rows; none if a digest is malformed. */
  public List<Integer> sameBuckets(TableDigest other) {
    if (!isWellFormed() || !other.isWellFormed()) {
      return List.of();
    }
    ByteBuffer mine = ByteBuffer.wrap(sums.bytes());
    ByteBuffer theirs = ByteBuffer.wrap(other.sums.bytes());
    return IntStream.range(0, BUCKETS)
        .filter(bucket -> mine.getLong(bucket * Long.BYTES) == theirs.getLong(bucket * Long.BYTES))
        .boxed()
        .toList();
  }

  public boolean isWellFormed() {
    return sums.size() == BUCKETS * Long.BYTES;
  }

  /** The rows of the table that are in these buckets. */
  public static NetworkTable rowsIn(NetworkTable table, Collection<Integer> buckets) {
    Set<Integer> wanted = Set.copyOf(buckets);
    return new NetworkTable(
        rowsIn(table.nodes(), wanted, row -> row.id().value()),
        rowsIn(table.networks(), wanted, row -> row.id().value()),
        rowsIn(table.services(), wanted, row -> row.id().value()),
        rowsIn(table.members(), wanted, MemberRow::id),
        rowsIn(table.localNetworks(), wanted, Network::key));
  }

  private static <T> List<T> rowsIn(List<T> rows, Set<Integer> buckets, Function<T, String> id) {
    return rows.stream().filter(row -> buckets.contains(bucket(id.apply(row)))).toList();
  }
}

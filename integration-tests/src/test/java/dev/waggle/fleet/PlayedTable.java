package dev.waggle.fleet;

import dev.waggle.protocol.ManagerMessage.Networks;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.TableDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable network table that shares unchanged buckets with its predecessor. Tables with equal
 * rows are equal.
 */
final class PlayedTable {
  static final PlayedTable EMPTY =
      new PlayedTable(
          Collections.nCopies(TableDigest.BUCKETS, Map.of()), new long[TableDigest.BUCKETS]);

  private final List<Map<String, Row>> buckets;
  private final long[] sums;
  private final BitSet copied = new BitSet();
  private int serving;
  private int nodes;
  private int hash;

  private record Row(long hash, boolean serves, Object value) {}

  private PlayedTable(List<Map<String, Row>> buckets, long[] sums) {
    this.buckets = new ArrayList<>(buckets);
    this.sums = sums.clone();
    this.hash = Arrays.hashCode(sums);
  }

  PlayedTable after(Networks message) {
    PlayedTable next = new PlayedTable(buckets, sums);
    next.serving = serving;
    next.nodes = nodes;
    if (message.whole()) {
      Set<Integer> kept = Set.copyOf(message.kept());
      for (int bucket = 0; bucket < TableDigest.BUCKETS; bucket++) {
        if (!kept.contains(bucket)) {
          buckets.get(bucket).keySet().forEach(id -> next.set(id, null));
        }
      }
    }
    message.removed().forEach(id -> next.set(id, null));
    NetworkTable put = message.put();
    put.nodes().forEach(row -> next.set(row.id().value(), row(row)));
    put.networks().forEach(row -> next.set(row.id().value(), row(row)));
    put.services().forEach(row -> next.set(row.id().value(), row(row)));
    put.localNetworks().forEach(row -> next.set(row.key(), row(row)));
    put.members().forEach(row -> next.set(row.id(), member(row)));
    next.hash = Arrays.hashCode(next.sums);
    return next;
  }

  private static Row row(Object row) {
    return new Row(TableDigest.hash(row), false, row);
  }

  /** Stores DRAINED as LEAVING. Only one node receives DRAINED, which would prevent sharing. */
  private static Row member(MemberRow row) {
    MemberRow common =
        row.trafficState() == TrafficState.DRAINED
            ? row.withTrafficState(TrafficState.LEAVING)
            : row;
    return new Row(TableDigest.hash(common), row.trafficState() == TrafficState.SERVING, common);
  }

  private void set(String id, @Nullable Row row) {
    int bucket = TableDigest.bucket(id);
    if (!copied.get(bucket)) {
      copied.set(bucket);
      buckets.set(bucket, new HashMap<>(buckets.get(bucket)));
    }
    count(
        bucket,
        row == null ? buckets.get(bucket).remove(id) : buckets.get(bucket).put(id, row),
        -1);
    count(bucket, row, 1);
  }

  private void count(int bucket, @Nullable Row row, int sign) {
    if (row != null) {
      sums[bucket] += sign * row.hash();
      serving += row.serves() ? sign : 0;
      nodes += row.value() instanceof NodeRow ? sign : 0;
    }
  }

  /** The rows that a compact message may refer to, in any order. */
  NetworkTable referable() {
    List<NodeRow> nodeRows = new ArrayList<>();
    List<MemberRow> members = new ArrayList<>();
    for (Map<String, Row> bucket : buckets) {
      for (Row row : bucket.values()) {
        if (row.value() instanceof MemberRow member) {
          members.add(member);
        } else if (row.value() instanceof NodeRow node) {
          nodeRows.add(node);
        }
      }
    }
    return new NetworkTable(nodeRows, List.of(), List.of(), members);
  }

  boolean has(String id) {
    return buckets.get(TableDigest.bucket(id)).containsKey(id);
  }

  int nodes() {
    return nodes;
  }

  int serving() {
    return serving;
  }

  TableDigest digest() {
    return TableDigest.of(sums);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other == this || (other instanceof PlayedTable table && Arrays.equals(sums, table.sums));
  }

  @Override
  public int hashCode() {
    return hash;
  }
}

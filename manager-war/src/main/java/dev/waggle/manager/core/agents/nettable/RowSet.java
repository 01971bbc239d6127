package dev.waggle.manager.core.agents.nettable;

import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.network.TableDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** The network table's rows of one kind, indexed by network, with their last sent values. */
final class RowSet<T> {
  private final Function<T, List<NetworkId>> networksOf;

  /** Grouped by {@link TableDigest} bucket, since a new session needs only a few buckets. */
  private final Map<Integer, Map<String, T>> buckets = new HashMap<>();

  private final Map<NetworkId, Set<String>> byNetwork = new HashMap<>();

  private final Map<String, Long> hashes = new HashMap<>();
  private final Map<Part, Long> sums = new HashMap<>();

  // Replaced instead of cleared, because a hash table never shrinks and would stay slow to visit.
  private Map<String, Optional<T>> lastSentRows = new HashMap<>();
  private Set<String> unhashed = new HashSet<>();

  /** The rows of one bucket that go to the same nodes. */
  private record Part(int bucket, List<NetworkId> networks) {}

  /**
   * @param networksOf a row goes to the nodes that have one of these; without any, to all nodes
   */
  RowSet(Function<T, List<NetworkId>> networksOf) {
    this.networksOf = networksOf;
  }

  Optional<T> get(String id) {
    return Optional.ofNullable(buckets.getOrDefault(TableDigest.bucket(id), Map.of()).get(id));
  }

  List<T> all() {
    return buckets.values().stream().flatMap(rows -> rows.values().stream()).toList();
  }

  /** Puts or removes a row, and returns what it was. */
  Optional<T> set(String id, Optional<T> row) {
    Optional<T> before = get(id);
    if (!before.equals(row)) {
      lastSentRows.putIfAbsent(id, before);
      Optional.ofNullable(hashes.remove(id))
          .ifPresent(hash -> addToSum(id, before.orElseThrow(), -hash));
      row.ifPresentOrElse(_ -> unhashed.add(id), () -> unhashed.remove(id));
      for (NetworkId network : before.map(networksOf).orElse(List.of())) {
        byNetwork.computeIfPresent(
            network, (_, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids);
      }
      for (NetworkId network : row.map(networksOf).orElse(List.of())) {
        byNetwork.computeIfAbsent(network, _ -> new HashSet<>()).add(id);
      }
      Map<String, T> rows = buckets.computeIfAbsent(TableDigest.bucket(id), _ -> new HashMap<>());
      row.ifPresentOrElse(value -> rows.put(id, value), () -> rows.remove(id));
    }
    return before;
  }

  boolean hasChanges() {
    return !lastSentRows.isEmpty();
  }

  /** Marks all changes as sent to every node. */
  void markSent() {
    lastSentRows = new HashMap<>();
  }

  /** Returns the rows for a node with these networks, by id, without the left-out buckets. */
  List<T> rowsFor(Set<NetworkId> current, Set<Integer> skipped) {
    return buckets.entrySet().stream()
        .filter(bucket -> !skipped.contains(bucket.getKey()))
        .flatMap(bucket -> bucket.getValue().entrySet().stream())
        .filter(row -> isOn(row.getValue(), current))
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Adds the rows of a node with these networks to the sums of a {@link TableDigest}. */
  void addHashes(Set<NetworkId> current, long[] digest) {
    hashChanged();
    sums.forEach(
        (part, sum) -> digest[part.bucket()] += reaches(part.networks(), current) ? sum : 0);
  }

  /** Hashes the rows that have changed. That can wait until a session asks for a digest. */
  void hashChanged() {
    for (String id : unhashed) {
      T row = get(id).orElseThrow();
      long hash = TableDigest.hash(row);
      hashes.put(id, hash);
      addToSum(id, row, hash);
    }
    unhashed = new HashSet<>();
  }

  private void addToSum(String id, T row, long delta) {
    Part part = new Part(TableDigest.bucket(id), networksOf.apply(row));
    if (sums.merge(part, delta, Long::sum) == 0) {
      sums.remove(part);
    }
  }

  /**
   * Returns the new and changed rows for a node, sorted by id.
   *
   * @param previous the networks in the last table sent to the node
   * @param removed gets the ids of the rows that it must drop
   */
  List<T> changes(Set<NetworkId> previous, Set<NetworkId> current, List<String> removed) {
    SortedSet<String> ids = new TreeSet<>(lastSentRows.keySet());
    Stream.concat(previous.stream(), current.stream())
        .filter(network -> previous.contains(network) != current.contains(network))
        .forEach(network -> ids.addAll(byNetwork.getOrDefault(network, Set.of())));
    List<T> put = new ArrayList<>();
    for (String id : ids) {
      Optional<T> oldRow = lastSent(id, previous);
      Optional<T> newRow = get(id).filter(row -> isOn(row, current));
      if (!newRow.equals(oldRow)) {
        newRow.ifPresentOrElse(put::add, () -> removed.add(id));
      }
    }
    return put;
  }

  /** Returns the row as it was last sent to a node with these networks. */
  Optional<T> lastSent(String id, Set<NetworkId> previous) {
    return lastSentRows.getOrDefault(id, get(id)).filter(row -> isOn(row, previous));
  }

  private boolean isOn(T row, Set<NetworkId> networks) {
    return reaches(networksOf.apply(row), networks);
  }

  private static boolean reaches(List<NetworkId> rowNetworks, Set<NetworkId> networks) {
    return rowNetworks.isEmpty() || !Collections.disjoint(networks, rowNetworks);
  }
}

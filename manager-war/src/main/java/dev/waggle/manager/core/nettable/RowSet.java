package dev.waggle.manager.core.nettable;

import dev.waggle.dispatch.network.TableDigest;
import dev.waggle.model.id.NetworkId;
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

/**
 * The rows of one kind in the whole swarm, by their networks, with what they were when last told.
 */
final class RowSet<T> {
  private final Function<T, List<NetworkId>> networksOf;
  private final Map<String, T> rows = new HashMap<>();
  private final Map<NetworkId, Set<String>> byNetwork = new HashMap<>();
  private final Map<String, Optional<T>> former = new HashMap<>();
  private final Map<String, Long> hashes = new HashMap<>();

  /**
   * @param networksOf a row goes to the nodes that have one of these; without any, to all nodes
   */
  RowSet(Function<T, List<NetworkId>> networksOf) {
    this.networksOf = networksOf;
  }

  Optional<T> get(String id) {
    return Optional.ofNullable(rows.get(id));
  }

  List<T> all() {
    return List.copyOf(rows.values());
  }

  /** Puts or removes a row, and returns what it was. */
  Optional<T> set(String id, Optional<T> row) {
    Optional<T> before = get(id);
    if (!before.equals(row)) {
      former.putIfAbsent(id, before);
      hashes.remove(id);
      for (NetworkId network : before.map(networksOf).orElse(List.of())) {
        byNetwork.computeIfPresent(
            network, (key, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids);
      }
      for (NetworkId network : row.map(networksOf).orElse(List.of())) {
        byNetwork.computeIfAbsent(network, key -> new HashSet<>()).add(id);
      }
      row.ifPresentOrElse(now -> rows.put(id, now), () -> rows.remove(id));
    }
    return before;
  }

  boolean hasNews() {
    return !former.isEmpty();
  }

  /** Every node has been told. */
  void told() {
    former.clear();
  }

  /** The rows of a node with these networks but for those in some buckets, in the order of ids. */
  List<T> whole(Set<NetworkId> has, Set<Integer> leftOut) {
    return rows.entrySet().stream()
        .filter(row -> !leftOut.contains(TableDigest.bucket(row.getKey())))
        .filter(row -> isOn(row.getValue(), has))
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Adds the rows of a node with these networks to the sums of a {@link TableDigest}. */
  void addHashes(Set<NetworkId> has, long[] sums) {
    rows.forEach(
        (id, row) -> {
          if (isOn(row, has)) {
            sums[TableDigest.bucket(id)] +=
                hashes.computeIfAbsent(id, key -> TableDigest.hash(row));
          }
        });
  }

  /**
   * The rows that a node must be told, in the order of their ids.
   *
   * @param had the networks that it was last told
   * @param removed gets the ids of the rows that it must drop
   */
  List<T> news(Set<NetworkId> had, Set<NetworkId> has, List<String> removed) {
    SortedSet<String> ids = new TreeSet<>(former.keySet());
    Stream.concat(had.stream(), has.stream())
        .filter(network -> had.contains(network) != has.contains(network))
        .forEach(network -> ids.addAll(byNetwork.getOrDefault(network, Set.of())));
    List<T> put = new ArrayList<>();
    for (String id : ids) {
      Optional<T> was = lastTold(id, had);
      Optional<T> is = get(id).filter(row -> isOn(row, has));
      if (!is.equals(was)) {
        is.ifPresentOrElse(put::add, () -> removed.add(id));
      }
    }
    return put;
  }

  /** The row as a node with these networks has it before the news. */
  Optional<T> lastTold(String id, Set<NetworkId> had) {
    return former.getOrDefault(id, get(id)).filter(row -> isOn(row, had));
  }

  private boolean isOn(T row, Set<NetworkId> networks) {
    List<NetworkId> own = networksOf.apply(row);
    return own.isEmpty() || !Collections.disjoint(networks, own);
  }
}

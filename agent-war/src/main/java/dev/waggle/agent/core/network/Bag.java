package dev.waggle.agent.core.network;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * An immutable multiset in sorted shards. A changed bag shares its unchanged shards with the
 * original, so changes and comparisons cost time only for the shards that differ. The order of the
 * items does not depend on the order of changes.
 */
public final class Bag<T> {
  private static final int SHARDS = 1024;

  private final ToIntFunction<T> key;
  private final Comparator<T> order;
  private final SortedMap<Integer, List<T>> shards;
  private final int size;

  /**
   * Creates an empty bag.
   *
   * @param key equal for the items that must share a shard
   * @param order under which only equal items tie
   */
  public Bag(ToIntFunction<T> key, Comparator<T> order) {
    this(key, order, new TreeMap<>(), 0);
  }

  private Bag(
      ToIntFunction<T> key, Comparator<T> order, SortedMap<Integer, List<T>> shards, int size) {
    this.key = key;
    this.order = order;
    this.shards = shards;
    this.size = size;
  }

  /**
   * @throws IllegalArgumentException if a removed item is not in the bag
   */
  public Bag<T> changed(CollectionDiff<T> change) {
    if (change.isEmpty()) {
      return this;
    }
    Map<Integer, CollectionDiff<T>> parts = new TreeMap<>();
    Function<T, CollectionDiff<T>> partOf =
        item ->
            parts.computeIfAbsent(shardNumber(key.applyAsInt(item)), _ -> new CollectionDiff<>());
    change.removed().forEach(item -> partOf.apply(item).removed().add(item));
    change.added().forEach(item -> partOf.apply(item).added().add(item));
    SortedMap<Integer, List<T>> next = new TreeMap<>(shards);
    parts.forEach((number, part) -> next.put(number, part.applyTo(shardAt(number), order)));
    return new Bag<>(key, order, next, size + change.added().size() - change.removed().size());
  }

  public int size() {
    return size;
  }

  public Stream<T> items() {
    return shards.values().stream().flatMap(List::stream);
  }

  /** Returns the shard for this key. It may also hold items with other keys. */
  public List<T> shard(int shardKey) {
    return shardAt(shardNumber(shardKey));
  }

  /** Finds the key's items whose text equals {@code wanted}. The bag must sort by that text. */
  public List<T> find(int shardKey, Function<T, String> text, String wanted) {
    List<T> shard = shard(shardKey);
    int from = CollectionDiff.firstFrom(shard, 0, one -> text.apply(one).compareTo(wanted) >= 0);
    return shard.subList(
        from, CollectionDiff.firstFrom(shard, from, one -> !text.apply(one).equals(wanted)));
  }

  /** Passes the old and the new version of each changed shard to {@code differing}. */
  public void compare(Bag<T> before, BiConsumer<List<T>, List<T>> differing) {
    if (equals(before)) {
      return;
    }
    shards.forEach((number, shard) -> {
      List<T> old = before.shardAt(number);
      if (!Objects.equals(old, shard)) {
        differing.accept(old, shard);
      }
    });
    before.shards.forEach((number, old) -> {
      if (!shards.containsKey(number)) {
        differing.accept(old, List.of());
      }
    });
  }

  /** Returns the distinct items that were entirely removed or newly added. */
  public CollectionDiff<T> since(Bag<T> before) {
    CollectionDiff<T> all = new CollectionDiff<>();
    compare(
        before,
        (old, shard) -> {
          CollectionDiff<T> part = CollectionDiff.between(old, shard, order);
          addAbsent(part.removed(), shard, all.removed());
          addAbsent(part.added(), old, all.added());
        });
    return all;
  }

  private void addAbsent(List<T> sorted, List<T> from, List<T> to) {
    for (int i = 0; i < sorted.size(); i++) {
      T item = sorted.get(i);
      if ((i == 0 || !sorted.get(i - 1).equals(item))
          && Collections.binarySearch(from, item, order) < 0) {
        to.add(item);
      }
    }
  }

  private List<T> shardAt(int number) {
    return shards.getOrDefault(number, List.of());
  }

  private static int shardNumber(int key) {
    return (key ^ key >>> 16) & (SHARDS - 1);
  }
}

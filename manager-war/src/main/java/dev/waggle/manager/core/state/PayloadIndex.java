package dev.waggle.manager.core.state;

import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.policy.Labels;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What is derived from all secrets, or from all configs: kept up to date with each change, never
 * stored.
 *
 * @param byName the ids of the current objects, by the {@link NameKey} of the name
 * @param superseded the ids of the objects that a newer one has replaced, by name
 * @param byRegistry the current registry secrets, by their prefix
 * @param bytes their total {@link PayloadSize}
 */
record PayloadIndex<I extends Comparable<I>>(
    Index<String, I> byName, Index<String, I> superseded, Index<String, I> byRegistry, long bytes) {

  static <I extends Comparable<I>> PayloadIndex<I> empty() {
    return new PayloadIndex<I>(Index.empty(), Index.empty(), Index.empty(), 0);
  }

  PayloadIndex<I> updated(
      I id,
      Optional<? extends PayloadObject<?>> before,
      Optional<? extends PayloadObject<?>> after) {
    return new PayloadIndex<>(
        byName.moved(id, key(before, false), key(after, false)),
        superseded.moved(id, key(before, true), key(after, true)),
        byRegistry.moved(id, registry(before), registry(after)),
        bytes - before.map(PayloadSize::of).orElse(0L) + after.map(PayloadSize::of).orElse(0L));
  }

  Stream<I> allSuperseded() {
    return superseded.keys().flatMap(superseded::get);
  }

  private static Optional<String> key(
      Optional<? extends PayloadObject<?>> object, boolean superseded) {
    return object
        .filter(one -> one.isSuperseded() == superseded)
        .map(one -> NameKey.of(one.name()));
  }

  private static Optional<String> registry(Optional<? extends PayloadObject<?>> object) {
    return object.filter(one -> !one.isSuperseded()).flatMap(one -> Labels.registry(one.spec()));
  }
}

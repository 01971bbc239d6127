package dev.waggle.manager.core.query;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Function;

/**
 * A mapped view of another list that computes each element on access. A response that streams it
 * holds one element in memory, not all.
 */
public final class LazyList<T, R> extends AbstractList<R> implements RandomAccess {
  private final List<T> from;
  private final Function<? super T, ? extends R> make;

  private LazyList(List<T> from, Function<? super T, ? extends R> make) {
    this.from = from;
    this.make = make;
  }

  /** {@code from} must not change, and must allow random access. */
  public static <T, R> List<R> of(List<T> from, Function<? super T, ? extends R> make) {
    return new LazyList<T, R>(from, make);
  }

  @Override
  public R get(int index) {
    return make.apply(from.get(index));
  }

  @Override
  public int size() {
    return from.size();
  }
}

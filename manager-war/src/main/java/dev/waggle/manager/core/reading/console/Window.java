package dev.waggle.manager.core.reading.console;

import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Which rows of a list an answer holds.
 *
 * @param total rows that match the filters
 * @param all rows without the filters
 * @param from number of the first row, from 1; 0 without rows
 */
public record Window(int total, int all, int page, int pages, int limit, int from, int to) {
  /** A page of a list, before its elements are converted to rows. */
  record Page<T>(Window window, List<T> elements) {
    <R> List<R> rows(Function<T, R> row) {
      return elements.stream().map(row).toList();
    }
  }

  /**
   * Filters, sorts and pages a list. A page past the end yields the last, as lists may shrink.
   *
   * @param all the elements, in the order that breaks ties
   */
  static <T> Page<T> paginate(
      ViewQuery query, List<T> all, Predicate<T> matches, Comparator<T> order) {
    List<T> found =
        all.stream().filter(matches).sorted(query.reversed() ? order.reversed() : order).toList();
    int limit = query.limit();
    int pages = Math.max(1, Math.ceilDiv(found.size(), limit));
    int page = Math.min(query.page(), pages);
    int start = (page - 1) * limit;
    int end = Math.min(found.size(), start + limit);
    return new Page<>(
        new Window(found.size(), all.size(), page, pages, limit, Math.min(start + 1, end), end),
        found.subList(start, end));
  }
}

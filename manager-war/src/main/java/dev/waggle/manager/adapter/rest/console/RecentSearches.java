package dev.waggle.manager.adapter.rest.console;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Caches the results of recent history searches. An open page repeats its request every two
 * seconds, and the answer stays the same until the state changes. Thread-safe.
 */
public final class RecentSearches {
  private static final int MAX_ENTRIES = 8;

  /** Results expire because pruning and gap filling change the history without a log entry. */
  private static final Duration TTL = Duration.ofSeconds(30);

  private record Answer(Object value, long nanos) {}

  private final LongSupplier nanoTime;
  private final Map<List<Object>, Answer> answers = new LinkedHashMap<>();

  public RecentSearches(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * @param key all that the answer depends on, the applied index included
   */
  public Object answer(List<Object> key, Supplier<Object> search) {
    long now = nanoTime.getAsLong();
    synchronized (answers) {
      answers.values().removeIf(answer -> now - answer.nanos() > TTL.toNanos());
      Answer cached = answers.get(key);
      if (cached != null) {
        return cached.value();
      }
    }
    Object found = search.get();
    synchronized (answers) {
      answers.put(key, new Answer(found, now));
      if (answers.size() > MAX_ENTRIES) {
        answers.remove(answers.keySet().iterator().next());
      }
    }
    return found;
  }
}

package dev.waggle.manager.core.reading.history;

import java.time.Instant;
import java.util.Optional;

/**
 * A filter for the history rows of one swarm, newest first. An absent component matches all rows.
 *
 * @param swarm the swarm's id; defaults to the swarm that this node was last in
 * @param since the earliest time, inclusive, with microsecond precision
 * @param until the latest time, inclusive
 * @param before only rows before this cursor match
 * @param limit the maximum number of rows
 */
public record HistoryQuery(
    Optional<String> swarm,
    Optional<Instant> since,
    Optional<Instant> until,
    Optional<String> type,
    Optional<String> id,
    Optional<String> name,
    Optional<String> service,
    Optional<String> node,
    Optional<HistoryCursor> before,
    int limit) {
  public static final int DEFAULT_LIMIT = 100;
  public static final int LARGEST_LIMIT = 1_000;

  public HistoryQuery {
    if (limit < 1 || limit > LARGEST_LIMIT) {
      throw new IllegalArgumentException("limit: " + limit);
    }
  }

  public static HistoryQuery allBefore(String swarm, HistoryCursor cursor) {
    return new HistoryQuery(
        Optional.of(swarm),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(cursor),
        DEFAULT_LIMIT);
  }

  public HistoryQuery ofAnyType() {
    return new HistoryQuery(
        swarm, since, until, Optional.empty(), id, name, service, node, before, limit);
  }
}

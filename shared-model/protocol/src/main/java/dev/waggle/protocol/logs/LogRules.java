package dev.waggle.protocol.logs;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.stack.DeletedLogs;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Which logs a node keeps after their containers are gone.
 *
 * @param maxSize in bytes, on each node
 */
public record LogRules(boolean keep, Duration maxAge, long maxSize, List<DeletedLogs> deleted) {
  public static final LogRules DEFAULT =
      new LogRules(true, Duration.ofDays(7), 1L << 30, List.of());

  public LogRules {
    deleted = Copies.of(deleted);
  }

  public boolean allows(LogOrigin origin) {
    return keep && !isDeleted(origin.stack(), origin.created());
  }

  public boolean isDeleted(String stack, Instant time) {
    return deleted.stream().anyMatch(it -> it.covers(stack, time));
  }
}

package dev.waggle.model.stack;

import java.time.Instant;

/**
 * A tombstone for a stack's kept logs. It names a time, because nodes remove containers later, and
 * one that is away does so when the stack may have been deployed again.
 *
 * @param until no task that was created up to this time keeps its log
 */
public record DeletedLogs(String stack, Instant until) {
  public boolean covers(String otherStack, Instant time) {
    return stack.equals(otherStack) && !time.isAfter(until);
  }
}

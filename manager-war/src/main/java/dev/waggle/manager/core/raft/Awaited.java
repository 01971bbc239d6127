package dev.waggle.manager.core.raft;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures how long a leader, or a quorum that was lost, stays silent. The measurement outlasts the
 * term: the pauses that cost one are those that the timeout must learn from. Confined to the node's
 * thread; times are the node's milliseconds.
 */
final class Awaited {
  private final AdaptiveTimeout timeout;
  private final Map<String, Long> silentSince = new HashMap<>();

  Awaited(AdaptiveTimeout timeout) {
    this.timeout = timeout;
  }

  /** The next message of any of them ends a pause that began then. */
  void anyOf(Collection<String> members, long since) {
    members.forEach(id -> silentSince.put(id, since));
  }

  void heard(long time, String from) {
    Long since = silentSince.get(from);
    if (since != null) {
      silentSince.values().removeIf(since::equals);
      timeout.waited(time, time - since);
    }
  }
}

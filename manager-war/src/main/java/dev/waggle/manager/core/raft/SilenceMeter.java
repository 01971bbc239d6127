package dev.waggle.manager.core.raft;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Measures how long a leader or a lost quorum stays silent, for the {@link AdaptiveTimeout}. It
 * measures across terms, because the pauses that end a term matter most. Confined to the node's
 * thread; times are the node's milliseconds.
 */
final class SilenceMeter {
  private final AdaptiveTimeout timeout;
  private final Map<String, Long> silentSince = new HashMap<>();
  private Set<String> inView = Set.of();

  SilenceMeter(AdaptiveTimeout timeout) {
    this.timeout = timeout;
  }

  /** Starts a measurement, which ends with the next message from any of these members. */
  void start(Collection<String> members, long since) {
    members.forEach(id -> silentSince.put(id, since));
  }

  /**
   * Cancels the measurement for a member that leaves the view well before the timeout. It has
   * closed its connection to restart, which must not count as a pause.
   */
  void onView(long time, Set<String> reachable) {
    for (String id : inView) {
      Long since = silentSince.get(id);
      if (since != null && !reachable.contains(id) && time - since < timeout.limit() * 2 / 3) {
        silentSince.values().removeIf(since::equals);
      }
    }
    inView = Set.copyOf(reachable);
  }

  void onMessage(long time, String from) {
    Long since = silentSince.get(from);
    if (since != null) {
      silentSince.values().removeIf(since::equals);
      timeout.onMessageGap(time, time - since);
    }
  }
}

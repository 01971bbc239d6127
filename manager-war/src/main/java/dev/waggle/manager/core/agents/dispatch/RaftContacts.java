package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.model.id.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tracks the last Raft contact with each manager. Followers track it too, so a new leader knows how
 * long its predecessor has been silent. Uses a process clock, because cluster time can jump.
 * Confined to one thread.
 */
public final class RaftContacts {
  /** The longest time between two polls. */
  public static final long POLL_MILLIS = 1_000;

  private final SortedMap<NodeId, Long> lastContact = new TreeMap<>();
  private List<NodeId> reachable = List.of();
  private long polledMillis = Long.MIN_VALUE;
  private boolean newLeader;

  /** Records the reachable managers. A late poll means a local pause, and resets all timers. */
  public void onPoll(Collection<NodeId> managers, long nowMillis) {
    if (nowMillis - POLL_MILLIS - HeartbeatTimeouts.PAUSE_THRESHOLD > polledMillis) {
      lastContact.replaceAll((_, _) -> nowMillis);
    }
    polledMillis = nowMillis;
    reachable = List.copyOf(managers);
    reachable.forEach(manager -> lastContact.put(manager, nowMillis));
  }

  /** Called on election, so that the next report includes the contacts from before the term. */
  public void onElected() {
    newLeader = true;
  }

  /** Reports the last poll to the dispatcher. Called after each poll on the leader. */
  public void reportTo(Dispatcher dispatcher, long nowMillis, long clusterMillis) {
    if (newLeader) {
      newLeader = false;
      silences(nowMillis)
          .forEach(
              (manager, silence) -> dispatcher.onRaftContact(manager, clusterMillis - silence));
    }
    reachable.forEach(manager -> dispatcher.onRaftContact(manager, clusterMillis));
  }

  /** Returns the time since the last contact with each manager. */
  SortedMap<NodeId, Long> silences(long nowMillis) {
    SortedMap<NodeId, Long> silences = new TreeMap<>();
    lastContact.forEach((manager, at) -> silences.put(manager, nowMillis - at));
    return silences;
  }
}

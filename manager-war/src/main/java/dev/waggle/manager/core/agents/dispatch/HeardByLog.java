package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.model.id.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Since when this manager's part of the log has not heard the others' parts, whether it leads or
 * not: a new leader knows so of the one that it follows. Counted on a clock of the process alone,
 * since the cluster's jumps; confined to one thread.
 */
public final class HeardByLog {
  /** The longest time between two polls. */
  public static final long EVERY_MILLIS = 1_000;

  private final SortedMap<NodeId, Long> heard = new TreeMap<>();
  private List<NodeId> answering = List.of();
  private long polledMillis = Long.MIN_VALUE;
  private boolean newLeader;

  /**
   * Records who answers now. A late poll means that this process was paused, and counts against
   * nobody.
   */
  public void polled(Collection<NodeId> answer, long nowMillis) {
    if (nowMillis - EVERY_MILLIS - HeartbeatTimeouts.OWN_PAUSE > polledMillis) {
      heard.replaceAll((manager, before) -> nowMillis);
    }
    polledMillis = nowMillis;
    answering = List.copyOf(answer);
    answering.forEach(manager -> heard.put(manager, nowMillis));
  }

  /** This manager leads now: it tells next for how long each other one has been silent already. */
  public void leading() {
    newLeader = true;
  }

  /**
   * Tells the leader's judge the last poll's result; called after each poll while this manager
   * leads.
   */
  public void tell(Dispatcher judge, long nowMillis, long clusterMillis) {
    if (newLeader) {
      newLeader = false;
      silences(nowMillis)
          .forEach((manager, silence) -> judge.heardByLog(manager, clusterMillis - silence));
    }
    answering.forEach(manager -> judge.heardByLog(manager, clusterMillis));
  }

  /** For how long each that was ever heard has been silent. */
  SortedMap<NodeId, Long> silences(long nowMillis) {
    SortedMap<NodeId, Long> silences = new TreeMap<>();
    heard.forEach((manager, at) -> silences.put(manager, nowMillis - at));
    return silences;
  }
}

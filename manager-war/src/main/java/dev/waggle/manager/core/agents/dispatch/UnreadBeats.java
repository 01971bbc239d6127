package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.SessionId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The heartbeats that wait for the leader's next turn. Only a node's newest one waits: they would
 * pile up without a limit, and count as beats of lag. Guarded by its owner.
 */
public final class UnreadBeats {
  private Map<NodeId, Unread> byNode = new LinkedHashMap<>();

  /**
   * @param arrivedMillis by a clock of the process. A node's silence counts from then
   */
  public record Unread(NodeId node, SessionId session, Heartbeat beat, long arrivedMillis) {}

  public void add(NodeId node, SessionId session, Heartbeat beat, long processMillis) {
    Unread before = byNode.remove(node);
    // Only one heartbeat carries a sample, so the next one inherits it.
    Heartbeat newest =
        before == null ? beat : beat.reporting(beat.usage().or(before.beat()::usage));
    byNode.put(node, new Unread(node, session, newest, processMillis));
  }

  /** Hands each out once, in the order of arrival. */
  public Collection<Unread> take() {
    Collection<Unread> all = byNode.values();
    byNode = new LinkedHashMap<>();
    return all;
  }
}

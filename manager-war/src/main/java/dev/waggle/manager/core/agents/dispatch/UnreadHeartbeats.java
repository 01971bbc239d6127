package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.SessionId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Queues heartbeats until the control thread reads them. Keeps only each node's newest one: others
 * would pile up without limit, and count as lag. Not thread-safe.
 */
public final class UnreadHeartbeats {
  private Map<NodeId, Unread> byNode = new LinkedHashMap<>();

  /**
   * @param arrivedMillis by the process clock; the node's timeout counts from then
   */
  public record Unread(NodeId node, SessionId session, Heartbeat heartbeat, long arrivedMillis) {}

  public void add(NodeId node, SessionId session, Heartbeat heartbeat, long processMillis) {
    Unread before = byNode.remove(node);
    // A usage sample is sent only once, so carry it over from the replaced heartbeat.
    Heartbeat newest =
        before == null
            ? heartbeat
            : heartbeat.withUsage(heartbeat.usage().or(before.heartbeat()::usage));
    byNode.put(node, new Unread(node, session, newest, processMillis));
  }

  /** Removes and returns all heartbeats, in the order of arrival. */
  public Collection<Unread> drain() {
    Collection<Unread> all = byNode.values();
    byNode = new LinkedHashMap<>();
    return all;
  }
}

package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.ReportLimits;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.network.NetworkReport;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The agents' sessions in this term. Not replicated; confined to the control thread. */
final class Sessions {
  private static final int MAX_STALLED_HEARTBEATS = 3;

  /** Heartbeats allowed for the first message, which holds all tasks, secrets and configs. */
  private static final int MAX_INITIAL_STALL = 20;

  /** Closer heartbeats count as one, since agents also send one after each network table. */
  private static final long ONE_HEARTBEAT_MILLIS = 900;

  /** The initial sequence, chosen so that the first heartbeat does not count as progress. */
  private static final long NO_HEARTBEAT_YET = Long.MAX_VALUE;

  /** Ignores higher reported epochs, so that a forged one cannot make the next epoch overflow. */
  private static final long MAX_EPOCH = 1L << 40;

  /** Ordered by the time of the last heartbeat. */
  private final Map<NodeId, Session> byNode = new LinkedHashMap<>();

  private final SortedMap<NodeId, Long> cloneAttempts = new TreeMap<>();
  private long highestEpoch;
  private long revision;

  @RecordBuilder
  record Session(
      SessionId id,
      String processId,
      long heartbeatMillis,
      long sequence,
      int stalls,
      long stalledMillis,
      Optional<String> notReady,
      Optional<String> warning,
      List<NodeId> colocated,
      Optional<NetworkReport> network)
      implements SessionsSessionBuilder.With {
    Session withHeartbeat(
        long nowMillis, int stalls, Optional<String> notReady, Heartbeat heartbeat) {
      return new Session(
          id,
          processId,
          Math.max(heartbeatMillis, nowMillis),
          heartbeat.sequence(),
          stalls,
          stalls == this.stalls ? stalledMillis : nowMillis,
          notReady,
          heartbeat.remark().map(ReportLimits::text),
          heartbeat.beside(),
          heartbeat.network());
    }

    /** Returns whether both report the same, ignoring the progress on the stream. */
    boolean hasSameReport(Session other) {
      return notReady.equals(other.notReady)
          && warning.equals(other.warning)
          && colocated.equals(other.colocated)
          && (network.equals(other.network) || withoutProgress().equals(other.withoutProgress()));
    }

    private Optional<NetworkReport> withoutProgress() {
      return network.map(report -> report.withApplied(0));
    }
  }

  /** Returns a counter that grows when a session begins, ends or reports a change. */
  long revision() {
    return revision;
  }

  int size() {
    return byNode.size();
  }

  void clear() {
    revision++;
    byNode.clear();
    cloneAttempts.clear();
  }

  /** Returns whether another process holds a live session of this node: a cloned disk. */
  boolean isHeldByAnother(NodeId node, String processId, long sinceMillis) {
    return find(node)
        .filter(session -> !session.processId().equals(processId))
        .filter(session -> session.heartbeatMillis() > sinceMillis)
        .isPresent();
  }

  void onCloneAttempt(NodeId node, long nowMillis) {
    cloneAttempts.put(node, nowMillis);
    revision++;
  }

  void forgetRemoved(ClusterState state) {
    cloneAttempts.keySet().removeIf(id -> !state.nodes().contains(id));
  }

  Optional<Long> cloneAttemptAt(NodeId node) {
    return Optional.ofNullable(cloneAttempts.get(node));
  }

  void open(NodeId node, SessionId id, String processId, long nowMillis) {
    revision++;
    byNode.remove(node);
    byNode.put(
        node,
        new Session(
            id,
            processId,
            nowMillis,
            NO_HEARTBEAT_YET,
            0,
            nowMillis,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty()));
  }

  boolean isCurrent(NodeId node, SessionId id) {
    return find(node).filter(session -> session.id().equals(id)).isPresent();
  }

  /**
   * Processes a heartbeat of the current session.
   *
   * @param sentSequence sequence of the last assignment message that was sent in the session
   * @return false if the session ends because the agent made no progress for three heartbeats. An
   *     agent that refuses its assignments is exempt, and the first message gets more time
   */
  boolean onHeartbeat(NodeId node, Heartbeat heartbeat, long sentSequence, long nowMillis) {
    Session session = find(node).orElseThrow(() -> new IllegalArgumentException("no " + node));
    heartbeat
        .refused()
        .filter(ahead -> ahead.epoch() <= MAX_EPOCH)
        .ifPresent(ahead -> highestEpoch = Math.max(highestEpoch, ahead.epoch()));
    // Lag alone is normal: while a large service starts, some message is always in transit.
    boolean isStalled =
        heartbeat.sequence() < sentSequence
            && heartbeat.sequence() <= session.sequence()
            && heartbeat.refused().isEmpty();
    boolean isNewHeartbeat =
        heartbeat.network().isEmpty()
            || nowMillis - session.stalledMillis() >= ONE_HEARTBEAT_MILLIS;
    int stalls = isStalled ? session.stalls() + (isNewHeartbeat ? 1 : 0) : 0;
    Optional<String> reason =
        heartbeat
            .refused()
            .map(Sessions::aheadMessage)
            .or(() -> heartbeat.notReady().map(ReportLimits::text));
    byNode.remove(node);
    if (stalls >= (heartbeat.sequence() == 0 ? MAX_INITIAL_STALL : MAX_STALLED_HEARTBEATS)) {
      revision++;
      return false;
    }
    Session updated = session.withHeartbeat(nowMillis, stalls, reason, heartbeat);
    byNode.put(node, updated);
    if (!updated.hasSameReport(session)) {
      revision++;
    }
    return true;
  }

  private static String aheadMessage(Object fence) {
    return "the agent has seen a newer state of the swarm (" + fence + ") than this manager has";
  }

  /** Returns the highest epoch of the agents that are ahead of this swarm; 0 if none is. */
  long highestEpoch() {
    return highestEpoch;
  }

  void close(NodeId node, SessionId id) {
    if (isCurrent(node, id)) {
      close(node);
    }
  }

  void close(NodeId node) {
    if (byNode.remove(node) != null) {
      revision++;
    }
  }

  /** Ends the sessions without a heartbeat since {@code sinceMillis}. */
  void expire(long sinceMillis) {
    Iterator<Session> oldest = byNode.values().iterator();
    while (oldest.hasNext() && oldest.next().heartbeatMillis() <= sinceMillis) {
      oldest.remove();
      revision++;
    }
  }

  /** Restarts all session timeouts, after this process was paused. */
  void resetTimeouts(long nowMillis) {
    byNode.replaceAll((_, session) -> session.withHeartbeatMillis(nowMillis));
  }

  boolean has(NodeId node) {
    return byNode.containsKey(node);
  }

  /** Why the node says that it can take no task. */
  Optional<String> notReady(NodeId node) {
    return find(node).flatMap(Session::notReady);
  }

  /** Returns the node's own warning, which does not keep it from taking tasks. */
  Optional<String> warning(NodeId node) {
    return find(node).flatMap(Session::warning);
  }

  /** Returns the other nodes that have containers on this node's engine. */
  List<NodeId> colocated(NodeId node) {
    return find(node).map(Session::colocated).orElse(List.of());
  }

  /** When the next session would end. */
  long nextExpiry(long lateMillis) {
    return byNode.isEmpty()
        ? Long.MAX_VALUE
        : byNode.values().iterator().next().heartbeatMillis() + lateMillis;
  }

  Map<NodeId, SessionId> open() {
    SortedMap<NodeId, SessionId> ids = new TreeMap<>();
    byNode.forEach((node, session) -> ids.put(node, session.id()));
    return ids;
  }

  private Optional<Session> find(NodeId node) {
    return Optional.ofNullable(byNode.get(node));
  }
}

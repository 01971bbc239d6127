package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** One node's last signs of life, and the probes that have failed since. */
final class NodeWatch {
  private static final long NEVER = Long.MIN_VALUE;
  private static final int PROBES = 2;
  private static final int PROBES_AFTER_PAUSE = 3;

  private final Map<NodeId, Integer> failedProbes = new TreeMap<>();
  private long heartbeatMillis;
  private long raftMillis = NEVER;
  private long answerMillis = NEVER;
  private long leaderAnswerMillis = NEVER;
  private long failedProbeMillis = NEVER;
  private final LastGreeting locked = new LastGreeting();
  private final LastGreeting starting = new LastGreeting();
  private final LastGreeting refused = new LastGreeting();
  private boolean hadHeartbeat;
  private OptionalLong probedMillis = OptionalLong.empty();
  private boolean answered;
  private int probesNeeded = PROBES;
  private int leaderMisses;
  private long extensionMillis;

  /** Starts as if a heartbeat had arrived at {@code sinceMillis}. */
  NodeWatch(long sinceMillis) {
    heartbeatMillis = sinceMillis;
  }

  void onHeartbeat(long nowMillis) {
    heartbeatMillis = Math.max(heartbeatMillis, nowMillis);
    hadHeartbeat = true;
    refused.clear();
    extensionMillis = 0;
    probesNeeded = PROBES;
    failedProbes.clear();
  }

  /** Records Raft contact, which may date from before this leader's election. */
  void onRaftContact(long atMillis) {
    if (!hadHeartbeat) {
      heartbeatMillis = Math.min(heartbeatMillis, atMillis);
    }
    raftMillis = Math.max(raftMillis, atMillis);
    if (raftMillis > answerMillis) {
      failedProbes.clear();
    }
  }

  /** Records a refused hello. It shows that the machine is on, but is no heartbeat. */
  void onRefused(String bootId, long atMillis) {
    refused.update(bootId, atMillis);
    answerMillis = Math.max(answerMillis, atMillis);
    leaderAnswerMillis = Math.max(leaderAnswerMillis, atMillis);
  }

  /** Whether the node was refused after that time, and has had no session since. */
  boolean wasRefusedSince(Node node, long sinceMillis) {
    return refused.millis(node) > sinceMillis;
  }

  void onProbeSent(long nowMillis) {
    probedMillis = OptionalLong.of(nowMillis);
  }

  void onProbeResult(ProbeResult result, boolean byLeader) {
    result.lockedInBoot().ifPresent(boot -> locked.update(boot, result.sentAtMillis()));
    result.startingInBoot().ifPresent(boot -> starting.update(boot, result.sentAtMillis()));
    if (byLeader && !result.answered()) {
      leaderMisses = Math.min(PROBES, leaderMisses + 1);
    }
    if (result.answered()) {
      answered |= result.lockedInBoot().isEmpty(); // "locked" comes from another port
      answerMillis = Math.max(answerMillis, result.sentAtMillis());
      leaderAnswerMillis =
          byLeader ? Math.max(leaderAnswerMillis, result.sentAtMillis()) : leaderAnswerMillis;
      failedProbes.remove(result.prober());
    } else if (result.sentAtMillis() > Math.max(heartbeatMillis, raftMillis)) {
      failedProbes.merge(result.prober(), 1, Integer::sum);
      failedProbeMillis =
          byLeader ? Math.max(failedProbeMillis, result.sentAtMillis()) : failedProbeMillis;
    }
  }

  /** Restarts the timeout after a pause of the leader, and requires more failed probes. */
  void resetTimeout(long nowMillis) {
    probesNeeded = PROBES_AFTER_PAUSE;
    heartbeatMillis = Math.max(heartbeatMillis, nowMillis);
    failedProbes.clear();
  }

  /** Extends the timeout, until the next heartbeat. */
  void extendTimeout(long millis, long maxMillis) {
    extensionMillis = Math.min(extensionMillis + millis, maxMillis);
  }

  long extensionMillis() {
    return extensionMillis;
  }

  /** Returns when the node last reported that it is locked. */
  long lockedMillis(Node node) {
    return locked.millis(node);
  }

  /** Returns when the node last reported that it is starting. */
  long startingMillis(Node node) {
    return starting.millis(node);
  }

  long heartbeatMillis() {
    return heartbeatMillis;
  }

  /** Returns the machine's last sign of life at any manager. */
  long lastSeenMillis() {
    return Math.max(heartbeatMillis, Math.max(raftMillis, answerMillis));
  }

  /** Returns the machine's last sign of life at the leader. */
  long lastSeenByLeaderMillis() {
    return Math.max(heartbeatMillis, Math.max(raftMillis, leaderAnswerMillis));
  }

  /** Returns whether enough of that manager's probes failed since the last sign of life. */
  boolean isUnreachableFrom(NodeId prober) {
    return failedProbes.getOrDefault(prober, 0) >= probesNeeded;
  }

  /** Returns whether a probe of the leader failed after the last sign of life at any manager. */
  boolean isSilent() {
    return failedProbeMillis > lastSeenMillis();
  }

  boolean missedProbeFrom(NodeId prober) {
    return failedProbes.containsKey(prober);
  }

  /** Returns the number of managers whose latest probe has failed. */
  int failedProbers() {
    return failedProbes.size();
  }

  boolean isProbeDue(long nowMillis, long everyMillis) {
    return probedMillis.isEmpty() || nowMillis - probedMillis.getAsLong() >= everyMillis;
  }

  /** Returns whether at least two of the leader's probes failed, regardless of heartbeats. */
  boolean missedProbes() {
    return leaderMisses == PROBES;
  }

  boolean missedAnyProbe() {
    return leaderMisses > 0;
  }

  boolean hasAnswered() {
    return answered;
  }

  /**
   * When a node without a session last told its status. Ignored after a reboot, which ends all
   * tasks.
   */
  private static final class LastGreeting {
    private long millis = NEVER;
    private String bootId = "";

    void update(String inBoot, long atMillis) {
      millis = Math.max(millis, atMillis);
      bootId = inBoot;
    }

    void clear() {
      millis = NEVER;
    }

    long millis(Node node) {
      return node.bookkeeping().bootId().orElse(bootId).equals(bootId) ? millis : NEVER;
    }
  }
}

package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** One node's last signs of life, and the probes that have failed since. */
final class Watch {
  private static final long NEVER = Long.MIN_VALUE;
  private static final int PROBES = 2;
  private static final int PROBES_AFTER_PAUSE = 3;

  private final Map<NodeId, Integer> vain = new TreeMap<>();
  private long beatMillis;
  private long raftMillis = NEVER;
  private long answerMillis = NEVER;
  private long answerToMeMillis = NEVER;
  private long vainMillis = NEVER;
  private final Word locked = new Word();
  private final Word starting = new Word();
  private boolean heard;
  private OptionalLong probedMillis = OptionalLong.empty();
  private boolean answersNew;
  private int probesNeeded = PROBES;
  private int unanswered;
  private long excusedMillis;

  /** Starts as if a heartbeat had arrived at {@code sinceMillis}. */
  Watch(long sinceMillis) {
    beatMillis = sinceMillis;
  }

  void beat(long nowMillis) {
    beatMillis = Math.max(beatMillis, nowMillis);
    heard = true;
    excusedMillis = 0;
    probesNeeded = PROBES;
    vain.clear();
  }

  /** Records Raft contact, which may date from before this leader's election. */
  void raft(long atMillis) {
    if (!heard) {
      beatMillis = Math.min(beatMillis, atMillis);
    }
    raftMillis = Math.max(raftMillis, atMillis);
    if (raftMillis > answerMillis) {
      vain.clear();
    }
  }

  void probed(long nowMillis) {
    probedMillis = OptionalLong.of(nowMillis);
  }

  void result(ProbeResult result, boolean mine) {
    result.lockedInBoot().ifPresent(boot -> locked.said(boot, result.sentAtMillis()));
    result.startingInBoot().ifPresent(boot -> starting.said(boot, result.sentAtMillis()));
    if (mine && !result.answered()) {
      unanswered = Math.min(PROBES, unanswered + 1);
    }
    if (result.answered()) {
      answersNew |= result.lockedInBoot().isEmpty(); // "locked" is not from the probe port
      answerMillis = Math.max(answerMillis, result.sentAtMillis());
      answerToMeMillis =
          mine ? Math.max(answerToMeMillis, result.sentAtMillis()) : answerToMeMillis;
      vain.remove(result.judge());
    } else if (result.sentAtMillis() > Math.max(beatMillis, raftMillis)) {
      vain.merge(result.judge(), 1, Integer::sum);
      vainMillis = mine ? Math.max(vainMillis, result.sentAtMillis()) : vainMillis;
    }
  }

  /** Restarts the timeout after a pause of the leader, and requires more failed probes. */
  void forgive(long nowMillis) {
    probesNeeded = PROBES_AFTER_PAUSE;
    beatMillis = Math.max(beatMillis, nowMillis);
    vain.clear();
  }

  /** Extends the timeout, until the next heartbeat. */
  void excuse(long millis, long mostMillis) {
    excusedMillis = Math.min(excusedMillis + millis, mostMillis);
  }

  long excusedMillis() {
    return excusedMillis;
  }

  /** Returns when the node last reported that it is locked. */
  long lockedMillis(Node node) {
    return locked.millis(node);
  }

  /** Returns when the node last reported that it is starting. */
  long startingMillis(Node node) {
    return starting.millis(node);
  }

  long beatMillis() {
    return beatMillis;
  }

  /** Returns the machine's last sign of life at any manager. */
  long signMillis() {
    return Math.max(beatMillis, Math.max(raftMillis, answerMillis));
  }

  /** Returns the machine's last sign of life at the leader. */
  long signToMeMillis() {
    return Math.max(beatMillis, Math.max(raftMillis, answerToMeMillis));
  }

  /** Returns whether enough of that manager's probes failed since the last sign of life. */
  boolean isInVain(NodeId judge) {
    return vain.getOrDefault(judge, 0) >= probesNeeded;
  }

  /** Returns whether a probe of the leader failed after the last sign of life at any manager. */
  boolean isSilent() {
    return vainMillis > signMillis();
  }

  boolean wasAskedInVainBy(NodeId judge) {
    return vain.containsKey(judge);
  }

  /** Returns the number of managers whose latest probe has failed. */
  int judges() {
    return vain.size();
  }

  boolean isProbeDue(long nowMillis, long everyMillis) {
    return probedMillis.isEmpty() || nowMillis - probedMillis.getAsLong() >= everyMillis;
  }

  /** Returns whether at least two of the leader's probes failed, regardless of heartbeats. */
  boolean missedProbes() {
    return unanswered == PROBES;
  }

  boolean missedAnyProbe() {
    return unanswered > 0;
  }

  boolean hasAnswered() {
    return answersNew;
  }

  /** A node's greeting to a probe. It is ignored after a reboot, which has ended all tasks. */
  private static final class Word {
    private long millis = NEVER;
    private String bootId = "";

    void said(String inBoot, long atMillis) {
      millis = Math.max(millis, atMillis);
      bootId = inBoot;
    }

    long millis(Node node) {
      return node.bookkeeping().bootId().orElse(bootId).equals(bootId) ? millis : NEVER;
    }
  }
}

package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/** When one node was last heard of, by whom, and who asked it in vain since. */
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

  /** As if it had been heard at {@code sinceMillis}: silence is counted from then. */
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

  /** The log's traffic: what came before this leader was elected counts, too. */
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
      answersNew |= result.lockedInBoot().isEmpty(); // that comes from another port
      answerMillis = Math.max(answerMillis, result.sentAtMillis());
      answerToMeMillis =
          mine ? Math.max(answerToMeMillis, result.sentAtMillis()) : answerToMeMillis;
      vain.remove(result.judge());
    } else if (result.sentAtMillis() > Math.max(beatMillis, raftMillis)) {
      vain.merge(result.judge(), 1, Integer::sum);
      vainMillis = mine ? Math.max(vainMillis, result.sentAtMillis()) : vainMillis;
    }
  }

  /** The judge was paused: silence is counted anew, and more probes must be in vain. */
  void forgive(long nowMillis) {
    probesNeeded = PROBES_AFTER_PAUSE;
    beatMillis = Math.max(beatMillis, nowMillis);
    vain.clear();
  }

  /** So much more of its present silence is not its fault. */
  void excuse(long millis, long mostMillis) {
    excusedMillis = Math.min(excusedMillis + millis, mostMillis);
  }

  long excusedMillis() {
    return excusedMillis;
  }

  /** When it last said that it is locked. */
  long lockedMillis(Node node) {
    return locked.millis(node);
  }

  /** When it last said that it is starting. */
  long startingMillis(Node node) {
    return starting.millis(node);
  }

  long beatMillis() {
    return beatMillis;
  }

  /** The newest sign of life of the machine, whoever got it. */
  long signMillis() {
    return Math.max(beatMillis, Math.max(raftMillis, answerMillis));
  }

  /** The same, without what other managers were answered. */
  long signToMeMillis() {
    return Math.max(beatMillis, Math.max(raftMillis, answerToMeMillis));
  }

  /** Whether the judge asked often enough without an answer since the last sign of life. */
  boolean isInVain(NodeId judge) {
    return vain.getOrDefault(judge, 0) >= probesNeeded;
  }

  /** Whether the leader has asked in vain, and nobody has had a sign of life since it asked. */
  boolean isSilent() {
    return vainMillis > signMillis();
  }

  boolean wasAskedInVainBy(NodeId judge) {
    return vain.containsKey(judge);
  }

  /** Managers that asked in vain since the last answer to them. */
  int judges() {
    return vain.size();
  }

  boolean isProbeDue(long nowMillis, long everyMillis) {
    return probedMillis.isEmpty() || nowMillis - probedMillis.getAsLong() >= everyMillis;
  }

  /** Whether the leader has asked in vain more than once, between heartbeats too. */
  boolean missedProbes() {
    return unanswered == PROBES;
  }

  boolean missedAnyProbe() {
    return unanswered > 0;
  }

  boolean hasAnswered() {
    return answersNew;
  }

  /** What a node says to a probe. It does not count after a reboot, which has ended all tasks. */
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

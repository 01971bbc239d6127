package dev.waggle.manager.core.raft;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Sends the leader's heartbeats and tracks the answers ({@link RaftRules} R12, R13, R17, R18),
 * since jgroups-raft sends nothing when idle. Lasts as long as this member leads. Confined to the
 * node's thread; "now" is the time of its {@link AwakeClock}.
 */
final class Heartbeats {
  /** How often unreachable voters are contacted, in heartbeat intervals. */
  private static final int PROBE_EVERY = 10;

  /** How long a voter reported as cut off has to answer, since it may only just have started. */
  private static final long TIME_TO_ANSWER = 300;

  /** Another member's report that a voter requests votes, since this leader does not reach it. */
  record CutOff(String raftId, String reportedBy, long at) {}

  private final Replica replica;
  private final Outbox outbox;
  private final ToLongFunction<String> matchIndex;
  private final long interval;
  private final long idleInterval;
  private final long electedAt;

  /** For each reachable member, the newest ReadIndex round that it answered. */
  private final TreeMap<String, Long> answeredRound = new TreeMap<>();

  private final Map<String, Long> answeredAt = new HashMap<>();
  private long round;
  private long sentCommit;
  private boolean allKnowCommit;
  private long sentAt;
  private long probedAt;
  private Optional<CutOff> cutOff = Optional.empty();

  /** Starts as if all voters had just answered, since an election has just been won. */
  Heartbeats(long now, Replica replica, Outbox outbox, ToLongFunction<String> matchIndex) {
    this.replica = replica;
    this.outbox = outbox;
    this.matchIndex = matchIndex;
    this.electedAt = now;
    this.interval = replica.member().tuning().resendInterval().toMillis();
    this.idleInterval = replica.member().tuning().idleIntervalMillis();
    replica.voters().forEach(voter -> answeredAt.put(voter, now));
  }

  boolean hasLedForMaxTimeout(long now) {
    return now - electedAt
        >= AdaptiveTimeout.MAX_FACTOR * replica.member().tuning().leaderTimeout().toMillis();
  }

  void setReachable(long now, Set<String> others) {
    answeredRound.keySet().retainAll(others);
    for (String id : others) {
      answeredRound.putIfAbsent(id, 0L);
      answeredAt.putIfAbsent(id, now);
    }
  }

  boolean isReachable(String raftId) {
    return answeredRound.containsKey(raftId);
  }

  void tick(long now) {
    if (now - sentAt >= (isIdle() ? idleInterval : interval)) {
      sendToAll(now);
    }
    if (now - probedAt >= PROBE_EVERY * interval) {
      probedAt = now;
      probeUnreachable();
    }
  }

  /** Returns how long no tick is needed. */
  long idleMillis(long now) {
    return isIdle() ? sentAt + idleInterval - now : 0;
  }

  /** Whether every member has all entries, knows that they are committed, and has answered. */
  private boolean isIdle() {
    long last = replica.log().lastAppended();
    if (sentCommit != last || !allKnowCommit || cutOff.isPresent()) {
      return false;
    }
    for (String id : answeredRound.keySet()) {
      if (matchIndex.applyAsLong(id) != last || answeredAt.getOrDefault(id, 0L) < sentAt) {
        return false;
      }
    }
    return true;
  }

  private void sendToAll(long now) {
    sentAt = now;
    sentCommit = replica.log().commitIndex();
    // A heartbeat commits no more than its receiver is known to hold.
    allKnowCommit =
        answeredRound.keySet().stream().allMatch(id -> matchIndex.applyAsLong(id) >= sentCommit);

    answeredRound.keySet().forEach(this::send);
  }

  /** Contacts voters outside the view, which may be cut off only from a third member (R17). */
  private void probeUnreachable() {
    replica.voters().stream().filter(v -> !isMe(v) && !isReachable(v)).forEach(this::send);
  }

  /** Sends an empty append at the member's match index, so entries in flight cannot conflict. */
  private void send(String id) {
    RaftLog log = replica.log();
    long match = matchIndex.applyAsLong(id);
    long prev = match >= log.base() ? match : 0;
    outbox.send(
        id,
        new RaftMessage.Append(
            log.currentTerm(), prev, log.termAt(prev), List.of(), log.commitIndex(), round));
  }

  /** Records an answer from a reachable member. */
  void onAnswer(long now, String from, long readRound) {
    answeredAt.put(from, now);
    answeredRound.merge(from, readRound, Math::max);
  }

  void onCutOffReport(CutOff voter) {
    cutOff = cutOff.or(() -> Optional.of(voter));
  }

  /** Removes and returns the reported voter, once it has had time to answer. */
  Optional<CutOff> takeCutOff(long now) {
    Optional<CutOff> due = cutOff.filter(s -> now - s.at() >= TIME_TO_ANSWER);
    if (due.isPresent()) {
      cutOff = Optional.empty();
    }
    return due;
  }

  Map<String, Long> answeredAt() {
    return answeredAt;
  }

  /** Returns the latest time since which a majority, counting the leader, has answered. */
  long majorityAnsweredAt() {
    return majorityAnsweredAt(replica, answeredAt);
  }

  static long majorityAnsweredAt(Replica replica, Map<String, Long> answeredAt) {
    String me = replica.member().raftId();
    Collection<String> voters = replica.voters();
    return voters.stream()
        .map(v -> v.equals(me) ? Long.MAX_VALUE : answeredAt.getOrDefault(v, 0L))
        .sorted(Comparator.reverseOrder())
        .skip(RaftRules.majority(voters) - 1L)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  /** For how long no majority has answered. */
  long silence(long now) {
    return now - Math.min(now, majorityAnsweredAt());
  }

  /** The voters that have not answered since a majority last did. */
  List<String> silentVoters() {
    long since = majorityAnsweredAt();
    return replica.voters().stream()
        .filter(v -> !isMe(v) && answeredAt.getOrDefault(v, 0L) <= since)
        .toList();
  }

  /** Asks all members at once whether this member still leads (R13). */
  long startRound(long now) {
    round++;
    sendToAll(now);
    return round;
  }

  /** The voters that answered that round or a later one, the leader included. */
  List<String> confirmedBy(long wanted) {
    return replica.voters().stream()
        .filter(v -> isMe(v) || answeredRound.getOrDefault(v, 0L) >= wanted)
        .toList();
  }

  private boolean isMe(String raftId) {
    return raftId.equals(replica.member().raftId());
  }
}

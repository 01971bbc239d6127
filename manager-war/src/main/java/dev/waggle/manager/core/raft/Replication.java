package dev.waggle.manager.core.raft;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * A leader's sending: each member in sight, voter or learner, gets what it lacks. Lasts as long as
 * this member leads. Confined to the node's thread.
 */
final class Replication {
  /** Most payload on its way to one member: more at once ended in an OutOfMemoryError. */
  static final long MOST_BYTES = 4 << 20;

  private static final long SNAPSHOT_PAUSE = 5_000;

  /** In heartbeats. */
  private static final int CALLS_EVERY = 10;

  /** A voter that has just started, and asked before it heard this leader, answers by then. */
  private static final long TIME_TO_ANSWER = 300;

  /**
   * A voter that asks for votes, since it does not hear this leader, as another member reported.
   */
  record CutOff(String raftId, String reportedBy, long at) {}

  private final long term;
  private final RaftLog log;
  private final Outbox outbox;
  private final long resendInterval;
  private final TreeMap<String, FollowerProgress> followers = new TreeMap<>();
  private final Map<String, Long> answeredAt = new HashMap<>();
  private long round;
  private long heartbeatAt;
  private long repeatedAt;
  private long calledAt;
  private Optional<CutOff> cutOff = Optional.empty();

  Replication(long term, RaftLog log, Outbox outbox, long resendInterval) {
    this.term = term;
    this.log = log;
    this.outbox = outbox;
    this.resendInterval = resendInterval;
  }

  /** Voters count as heard when this member begins to lead: they have just voted. */
  void begin(long now, Collection<String> voters, Set<String> others) {
    voters.forEach(v -> answeredAt.put(v, now));
    sight(now, others);
  }

  void sight(long now, Set<String> others) {
    followers.keySet().retainAll(others);
    for (String id : others) {
      // the last entry, not the one behind it, so that there is something to match at once
      followers.computeIfAbsent(
          id, k -> new FollowerProgress(Math.max(1, log.lastAppended()), now));
      answeredAt.putIfAbsent(id, now);
    }
    feed(now);
  }

  /** Sends to each member what it has room for. */
  void feed(long now) {
    followers.forEach((id, follower) -> feed(now, id, follower));
  }

  private void feed(long now, String id, FollowerProgress follower) {
    while (follower.next <= log.lastAppended() && follower.hasRoom(MOST_BYTES)) {
      long prev = follower.next - 1;
      if (prev < log.base()) {
        sendSnapshot(now, id, follower);
        return;
      }
      List<LogEntry> entries = new ArrayList<>();
      long bytes = 0;
      for (long i = follower.next; i <= log.lastAppended() && bytes < MOST_BYTES; i++) {
        LogEntry entry = log.entry(i);
        if (!entries.isEmpty() && bytes + entry.length() > MOST_BYTES) {
          break;
        }
        entries.add(entry);
        bytes += entry.length();
      }
      follower.sent(prev + entries.size(), bytes, now);
      send(id, prev, entries);
    }
  }

  private void sendSnapshot(long now, String id, FollowerProgress follower) {
    if (follower.snapshotDue(now, SNAPSHOT_PAUSE)) {
      StoredSnapshot snapshot =
          log.snapshot().orElseThrow(() -> new AssertionError("no snapshot below " + log));
      outbox.send(id, new RaftMessage.InstallSnapshot(term, snapshot));
    }
  }

  private void send(String id, long prev, List<LogEntry> entries) {
    outbox.send(
        id,
        new RaftMessage.Append(term, prev, log.termAt(prev), entries, log.commitIndex(), round));
  }

  /** Heartbeats (R12), and once more what was not answered in time. */
  void tick(long now) {
    // Two clocks: each read sends a heartbeat, and steady reads must not put off the repeats.
    if (now - repeatedAt >= resendInterval) {
      repeat(now);
    }
    if (now - heartbeatAt >= resendInterval) {
      heartbeat(now);
    }
  }

  private void repeat(long now) {
    repeatedAt = now;
    followers.forEach(
        (id, follower) -> {
          if (follower.repeatDue(now, 4 * resendInterval)) {
            follower.startOver(now);
          }
          feed(now, id, follower);
        });
  }

  /** An empty append at what the member is known to hold: it fits whatever is on its way. */
  private void heartbeat(long now) {
    heartbeatAt = now;
    followers.forEach(
        (id, follower) -> send(id, follower.match >= log.base() ? follower.match : 0, List.of()));
  }

  /**
   * Sends to voters out of sight: the view may miss them only because a third member does not reach
   * them. Their answer shows it (R17).
   */
  void callUnseen(long now, String me, Collection<String> voters) {
    if (now - calledAt < CALLS_EVERY * resendInterval) {
      return;
    }
    calledAt = now;
    voters.stream()
        .filter(v -> !v.equals(me) && !followers.containsKey(v))
        .forEach(v -> send(v, 0, List.of()));
  }

  void answered(long now, String from, RaftMessage.AppendAnswer answer) {
    FollowerProgress follower = followers.get(from);
    if (follower == null) {
      return;
    }
    answeredAt.put(from, now);
    follower.answered();
    follower.answeredRound = Math.max(follower.answeredRound, answer.round());
    if (answer.accepted()) {
      follower.accepted(Math.min(answer.index(), log.lastAppended()), now);
    } else {
      follower.refused(answer.index(), now);
    }
    feed(now, from, follower);
  }

  void reported(CutOff voter) {
    cutOff = cutOff.or(() -> Optional.of(voter));
  }

  /** Once, when it has had the time to answer. */
  Optional<CutOff> takeCutOff(long now) {
    Optional<CutOff> due = cutOff.filter(s -> now - s.at() >= TIME_TO_ANSWER);
    if (due.isPresent()) {
      cutOff = Optional.empty();
    }
    return due;
  }

  /** The last index that a member is known to hold. */
  long held(String raftId) {
    FollowerProgress follower = followers.get(raftId);
    return follower == null ? 0 : follower.match;
  }

  Map<String, Long> held() {
    Map<String, Long> held = new TreeMap<>();
    followers.forEach((id, follower) -> held.put(id, follower.match));
    return held;
  }

  Map<String, Long> answeredAt() {
    return answeredAt;
  }

  /** The time after which no majority, the leader included, has answered. */
  long majorityAnsweredAt(String me, Collection<String> voters) {
    return voters.stream()
        .map(v -> v.equals(me) ? Long.MAX_VALUE : answeredAt.getOrDefault(v, 0L))
        .sorted(Comparator.reverseOrder())
        .skip(RaftRules.majority(voters) - 1L)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  Set<String> members() {
    return followers.keySet();
  }

  /** Asks all members at once whether this member still leads (R13). */
  long startRound(long now) {
    round++;
    heartbeat(now);
    return round;
  }

  /** The members that answered that round or a later one. */
  List<String> answered(long wanted) {
    return followers.entrySet().stream()
        .filter(e -> e.getValue().answeredRound >= wanted)
        .map(Map.Entry::getKey)
        .toList();
  }
}

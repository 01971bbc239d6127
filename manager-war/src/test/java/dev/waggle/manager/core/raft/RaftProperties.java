package dev.waggle.manager.core.raft;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Raft's safety properties (figure 3.2 of the paper), checked after each step of each member:
 * election safety, log matching, leader completeness, state machine safety; and that a term never
 * goes down and a vote never changes, also across crashes.
 */
final class RaftProperties {
  private record Position(long index, long term) {}

  private record Content(long previousTerm, boolean internal, int hash) {}

  /** What was seen of one member's log. */
  private static final class Seen {
    private long checked;
    private long checkedTerm;
    private long commit;
    private long term;
    private Optional<String> vote = Optional.empty();
    private long ledIn;
  }

  private final Map<Long, String> leaders = new HashMap<>();
  private final Map<Position, Content> entries = new HashMap<>();
  private final TreeMap<Long, Long> committed = new TreeMap<>();

  /** By index, the term of the member that committed it first. */
  private final Map<Long, Long> committedIn = new HashMap<>();

  private final Map<String, Seen> members = new HashMap<>();

  /** How many terms had a leader. */
  int terms() {
    return leaders.size();
  }

  /** Records that the member has restarted from the log on its disk. */
  void restarted(String id) {
    Seen seen = seen(id);
    seen.checked = 0;
    seen.checkedTerm = 0;
    seen.commit = 0;
    seen.ledIn = 0;
  }

  /** As {@link #restarted}, from an older disk: it has forgotten terms and votes. */
  void restored(String id) {
    members.remove(id);
  }

  void stepped(String id, RaftNode node, RaftLog log) {
    Seen seen = seen(id);
    vote(id, seen, log);
    logMatching(id, seen, log);
    stateMachineSafety(id, seen, log);
    if (node.leads() && node.term() != seen.ledIn) {
      seen.ledIn = node.term();
      electionSafety(id, node.term());
      leaderCompleteness(id, node.term(), log);
    }
  }

  private Seen seen(String id) {
    return members.computeIfAbsent(id, _ -> new Seen());
  }

  private static void vote(String id, Seen seen, RaftLog log) {
    long term = log.currentTerm();
    Optional<String> vote = log.vote();
    if (term < seen.term) {
      throw broken("%s went from term %d to %d", id, seen.term, term);
    }
    if (term == seen.term && seen.vote.isPresent() && !vote.equals(seen.vote)) {
      throw broken("%s voted in term %d for %s, then %s", id, term, seen.vote, vote);
    }
    seen.term = term;
    seen.vote = vote;
  }

  private void electionSafety(String id, long term) {
    String other = leaders.putIfAbsent(term, id);
    if (other != null && !other.equals(id)) {
      throw broken("two leaders of term %d: %s and %s", term, other, id);
    }
  }

  private void logMatching(String id, Seen seen, RaftLog log) {
    if (log.lastAppended() == seen.checked && log.termAt(seen.checked) == seen.checkedTerm) {
      return;
    }
    boolean cut =
        log.lastAppended() < seen.checked
            || (seen.checked > log.base() && log.termAt(seen.checked) != seen.checkedTerm);
    long from = Math.max(log.base(), cut ? 0 : seen.checked);
    for (long index = from + 1; index <= log.lastAppended(); index++) {
      LogEntry entry = log.entry(index);
      Content content = new Content(log.termAt(index - 1), entry.internal(), hash(entry));
      Content known = entries.putIfAbsent(new Position(index, entry.term()), content);
      if (known != null && !known.equals(content)) {
        throw broken(
            "entry %d of term %d in the log of %s is %s, elsewhere %s",
            index, entry.term(), id, content, known);
      }
    }
    seen.checked = log.lastAppended();
    seen.checkedTerm = log.termAt(seen.checked);
  }

  private static int hash(LogEntry entry) {
    return Arrays.hashCode(entry.payload());
  }

  private void stateMachineSafety(String id, Seen seen, RaftLog log) {
    for (long index = Math.max(seen.commit, log.base()) + 1; index <= log.commitIndex(); index++) {
      long term = log.termAt(index);
      Long known = committed.putIfAbsent(index, term);
      committedIn.putIfAbsent(index, log.currentTerm());
      if (known != null && known != term) {
        throw broken(
            "%s commits entry %d of term %d, committed was one of %d", id, index, term, known);
      }
    }
    seen.commit = log.commitIndex();
  }

  private void leaderCompleteness(String id, long term, RaftLog log) {
    committed
        .tailMap(log.base(), false)
        .forEach((index, of) -> {
          // Votes that waited through a pause elect a leader of a term that is long over.
          if (committedIn.get(index) <= term && log.termAt(index) != of) {
            throw broken(
                "%s leads in term %d without committed entry %d of term %d", id, term, index, of);
          }
        });
  }

  private static AssertionError broken(String how, Object... what) {
    return new AssertionError(how.formatted(what));
  }
}

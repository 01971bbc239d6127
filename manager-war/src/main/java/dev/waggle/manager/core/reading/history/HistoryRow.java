package dev.waggle.manager.core.reading.history;

import dev.waggle.manager.core.rules.text.TaskErrors;
import dev.waggle.model.policy.Label;
import java.time.Instant;
import java.util.Optional;

/**
 * One recorded change. It holds no spec values other than those in {@link HistoryFacts}.
 *
 * @param at the leader's wall clock at the decision, with microsecond precision
 * @param by the client or policy that requested it; empty for the swarm's own changes
 * @param type {@code service}, {@code task}, {@code node}, {@code network}, {@code secret}, {@code
 *     config}, {@code volume}, {@code image}, {@code swarm}, {@code session}, {@code stack}; {@code
 *     history} for a gap
 * @param action {@code create}, {@code update}, {@code remove} or {@code gap}
 * @param id the object's id; for a gap, the swarm's id
 */
public record HistoryRow(
    HistoryKey key,
    Instant at,
    Optional<String> by,
    String type,
    String action,
    String id,
    HistoryFacts facts) {
  public static final String GAP_TYPE = "history";
  public static final String GAP = "gap";

  /**
   * Creates the row that marks the log entries {@code from} to {@code to} as not recorded.
   *
   * @param why the rest of the message "entries 5 to 9 …"
   */
  public static HistoryRow gap(HistoryLine line, long from, long to, String why, Instant at) {
    return new HistoryRow(
        HistoryKey.of(line, from, 0),
        at,
        Optional.empty(),
        GAP_TYPE,
        GAP,
        line.swarm().value(),
        HistoryFacts.NONE.withMessage("entries " + from + " to " + to + " " + why));
  }

  public HistoryRow withFacts(HistoryFacts other) {
    return new HistoryRow(key, at, by, type, action, id, other);
  }

  /** Whether a client requested the change, rather than a decider or a policy. */
  public boolean isByClient() {
    return by.filter(who -> !Label.isKey(who)).isPresent();
  }

  public boolean isCreation() {
    return action.equals("create");
  }

  public boolean isRemoval() {
    return action.equals("remove");
  }

  /** Returns the last log index of a {@link #gap}, which is stored only in its message. */
  public long lastOfGap() {
    return Long.parseLong(facts.message().orElseThrow().split(" ", 5)[3]);
  }

  /** Returns this row without the values that its message may quote from a spec. */
  public HistoryRow redacted() {
    return withFacts(
        facts.withMessage(facts.message().map(text -> TaskErrors.redactAll(type(), text))));
  }
}

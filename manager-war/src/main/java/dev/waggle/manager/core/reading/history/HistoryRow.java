package dev.waggle.manager.core.reading.history;

import dev.waggle.manager.core.deciders.text.TaskErrors;
import dev.waggle.model.policy.Label;
import java.time.Instant;
import java.util.Optional;

/**
 * One thing that happened. It never holds what a spec says, except what {@link HistoryFacts} names.
 *
 * @param at the leader's wall clock when it was decided, in microseconds
 * @param by who asked for it; empty where the swarm itself was at work
 * @param type {@code service}, {@code task}, {@code node}, {@code network}, {@code secret}, {@code
 *     config}, {@code volume}, {@code swarm}; {@code history} of a gap
 * @param action {@code create}, {@code update}, {@code remove}; {@code gap} of a gap
 * @param id of the object, of a gap the swarm's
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
   * The row that stands for entries which are not recorded.
   *
   * @param from the first and {@code to} the last of them
   * @param why ends the sentence that begins with their indexes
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

  /** Whether somebody asked for it, and not a decider or a policy. */
  public boolean wasAsked() {
    return by.filter(who -> !Label.isKey(who)).isPresent();
  }

  public boolean isCreation() {
    return action.equals("create");
  }

  public boolean isRemoval() {
    return action.equals("remove");
  }

  /** The last entry that a {@link #gap} stands for. Only its message keeps that. */
  public long lastOfGap() {
    return Long.parseLong(facts.message().orElseThrow().split(" ", 5)[3]);
  }

  /** Returns this row without the values that its message may quote from a spec. */
  public HistoryRow unquoted() {
    return withFacts(
        facts.withMessage(facts.message().map(text -> TaskErrors.unquoted(type(), text))));
  }
}

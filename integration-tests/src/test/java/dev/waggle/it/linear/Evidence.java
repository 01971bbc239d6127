package dev.waggle.it.linear;

import dev.waggle.it.linear.Request.Kind;
import dev.waggle.it.linear.Response.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides whether a run is conclusive. A history in which nothing succeeds, or nothing fails, is
 * linearizable and proves nothing.
 */
public record Evidence(List<Call> calls, List<Disturbance> faults, int managers, int newLeaders) {
  private static final int MIN_WRITES = 100;
  private static final int MIN_OF_EACH = 10;

  /** Returns the minimum counts that the run has not reached; empty if it is conclusive. */
  public List<String> gaps() {
    List<String> gaps = new ArrayList<>();
    need(gaps, 1, newLeaders, "changes of the leader");
    long writes = count(Call::isAcknowledgedWrite);
    long min = Math.max(MIN_WRITES, count(call -> call.outcome() == Outcome.UNKNOWN));
    need(gaps, min, writes, "acknowledged writes");
    need(gaps, MIN_OF_EACH, writesUnderFaults(), "acknowledged writes under a fault");
    for (Kind kind : Kind.values()) {
      long done = count(call -> call.request().kind() == kind && call.outcome() == Outcome.OK);
      need(gaps, MIN_OF_EACH, done, "successful calls of " + kind);
    }
    for (int manager = 1; manager <= managers; manager++) {
      need(gaps, MIN_OF_EACH, served(manager, true), "writes at manager " + manager);
      need(gaps, MIN_OF_EACH, served(manager, false), "reads at manager " + manager);
    }
    return gaps;
  }

  private static void need(List<String> gaps, long min, long seen, String what) {
    if (seen < min) {
      gaps.add("%s: %d of at least %d".formatted(what, seen, min));
    }
  }

  private long served(int manager, boolean writes) {
    return count(call ->
        call.manager() == manager
            && call.request().kind().writes() == writes
            && call.outcome() == Outcome.OK);
  }

  private long writesUnderFaults() {
    return count(
        call -> call.isAcknowledgedWrite() && faults.stream().anyMatch(f -> f.covers(call)));
  }

  private long count(Predicate<Call> which) {
    return calls.stream().filter(which).count();
  }

  /** The counts, in one line. */
  public String summary() {
    return "%d calls: %d writes acknowledged (%d under a fault), %d unknown, %d calls failed; %d faults, %d changes of the leader"
        .formatted(
            calls.size(),
            count(Call::isAcknowledgedWrite),
            writesUnderFaults(),
            count(call -> call.outcome() == Outcome.UNKNOWN),
            count(call -> call.outcome() == Outcome.FAILED),
            faults.size(),
            newLeaders);
  }
}

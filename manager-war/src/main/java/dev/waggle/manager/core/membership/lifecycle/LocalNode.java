package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.core.membership.cluster.EpochRule;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Failed;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Inactive;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Manager;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Worker;
import dev.waggle.protocol.NodeIdentity;
import java.time.Duration;

/** The context shared by all flows: facts, status, and counters that span several states. */
final class LocalNode {
  /** Longer than any election takes. */
  private static final Duration MAX_ELECTION = Duration.ofMinutes(1);

  private final NodeFacts facts;
  private LocalStatus status;
  private long leaderExpectedUntil;
  private int failures;

  LocalNode(NodeFacts facts) {
    this.facts = facts;
    this.status = LocalStatus.atStart(facts.identity());
  }

  NodeFacts facts() {
    return facts;
  }

  LocalStatus status() {
    return status;
  }

  LocalNodeState state() {
    return status.state();
  }

  /** Only {@link Flows} calls it. */
  void publish(LocalStatus next) {
    LocalNodeState state = next.state();
    if (state instanceof Worker || state instanceof Manager || state instanceof Inactive) {
      failures = 0;
    } else if (state instanceof Failed && !(state() instanceof Failed)) {
      failures++;
    }
    status = next;
  }

  /** Returns the number of consecutive failures. */
  int failures() {
    return failures;
  }

  /** Returns the identity on disk, which must exist. */
  NodeIdentity self() {
    return facts.identity().orElseThrow();
  }

  long deadlineIn(Duration time) {
    return facts.nanos() + time.toNanos();
  }

  boolean isPast(long nanos) {
    return facts.nanos() >= nanos;
  }

  /** Also records when a leader was last seen, so it must be called every few seconds. */
  EpochRule.Leader leader() {
    if (facts.hasLeader()) {
      leaderExpectedUntil = deadlineIn(MAX_ELECTION);
      return EpochRule.Leader.KNOWN;
    }
    return isPast(leaderExpectedUntil) ? EpochRule.Leader.NONE : EpochRule.Leader.JUST_LOST;
  }
}

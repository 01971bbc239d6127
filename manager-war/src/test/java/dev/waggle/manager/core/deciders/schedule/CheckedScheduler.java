package dev.waggle.manager.core.deciders.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** Wraps the scheduler, and asserts that each incremental pass equals a full pass. */
public final class CheckedScheduler implements Decider {
  private final Predicate<NodeId> hasSession;
  private final FailureMemory failures = new FailureMemory();
  private final Scheduler checked;

  public CheckedScheduler(Predicate<NodeId> hasSession) {
    this.hasSession = hasSession;
    this.checked = scheduler();
  }

  private Scheduler scheduler() {
    return new Scheduler(hasSession, _ -> true, failures, new ReturningNodes(Duration.ZERO));
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    Draft everything = draft.fork();
    scheduler().decide(everything, context);
    checked.decide(draft, context);
    assertThat(changes(draft)).isEqualTo(changes(everything));
  }

  private static Set<Change> changes(Draft draft) {
    return new HashSet<>(draft.toTransaction(1, 1).changes());
  }
}

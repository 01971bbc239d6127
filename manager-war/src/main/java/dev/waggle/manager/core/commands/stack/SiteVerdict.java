package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.stack.Rollout;
import java.util.Optional;

/** Stores that a revision's sites have failed, or that they answer after all. */
public record SiteVerdict(String stack, long revision, Rollout state) implements Command<Boolean> {
  /** Returns the write that a check calls for. Most need none. */
  public static Optional<SiteVerdict> of(StackRevision revision, SiteCheck check) {
    if (!check.with(SiteCheck.Outcome.PENDING).isEmpty()) {
      return Optional.empty();
    }
    boolean isNews =
        revision.hasFailed()
            ? check.with(SiteCheck.Outcome.PASSED).size() == check.sites().size()
            : !check.with(SiteCheck.Outcome.FAILED).isEmpty();
    Rollout state = revision.hasFailed() ? Rollout.CONVERGED : Rollout.FAILED;
    return isNews
        ? Optional.of(new SiteVerdict(revision.stack(), revision.number(), state))
        : Optional.empty();
  }

  @Override
  public Verdict<Boolean> decide(Draft draft, DecisionContext context) {
    new Stack(draft.state(), stack)
        .newest()
        .filter(newest -> newest.number() == revision)
        .ifPresent(newest -> draft.put(newest.withState(state)));
    return Verdict.accepted(true);
  }

  @Override
  public Optional<Boolean> replayResult(String result) {
    return Optional.of(true);
  }
}

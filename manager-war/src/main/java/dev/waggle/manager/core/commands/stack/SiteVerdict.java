package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteStatus;
import dev.waggle.model.stack.Rollout;
import java.util.List;
import java.util.Optional;

/** Stores that a revision's sites have failed, or that they answer after all. */
public record SiteVerdict(String stack, long revision, Rollout state) implements Command<Boolean> {
  /** Returns the write that a check calls for. Most need none. */
  public static Optional<SiteVerdict> of(
      StackRevision revision, SiteCheck.Request request, SiteCheck check) {
    if (!check.with(SiteCheck.Outcome.PENDING).isEmpty()) {
      return Optional.empty();
    }
    boolean fails = !check.with(SiteCheck.Outcome.FAILED).isEmpty();
    List<SiteStatus> warned = check.with(SiteCheck.Outcome.WARNING);
    // A site that warns was not the cause, unless it gives no answer: that is no verdict. Nor is a
    // start that only warns, since its services may no longer be those of the revision.
    boolean works =
        !fails
            && check.with(SiteCheck.Outcome.TIMED_OUT).isEmpty()
            && warned.stream().allMatch(site -> site.httpStatus().isPresent())
            && (!check.with(SiteCheck.Outcome.PASSED).isEmpty()
                || (!warned.isEmpty() && request.started().isEmpty()));
    // A release that has worked stays a target of a rollback, also if it fails to start again.
    boolean isOnlyStart = !request.started().isEmpty() && !request.changed();
    boolean isNews = revision.hasFailed() ? works : fails && !isOnlyStart;
    Rollout state = revision.hasFailed() ? Rollout.CONVERGED : Rollout.FAILED;
    return isNews
        ? Optional.of(new SiteVerdict(revision.stack(), revision.number(), state))
        : Optional.empty();
  }

  @Override
  public Verdict<Boolean> decide(Draft draft, DecisionContext context) {
    draft
        .state()
        .stackRevisions()
        .get(StackRevision.key(stack, revision))
        .ifPresent(found -> draft.put(found.withState(state)));
    return Verdict.accepted(true);
  }

  @Override
  public Optional<Boolean> replayResult(String result) {
    return Optional.of(true);
  }
}

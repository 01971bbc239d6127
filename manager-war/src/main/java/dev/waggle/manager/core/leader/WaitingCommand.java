package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.state.AnsweredRequest;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.ForwardedRequest;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import java.util.Optional;
import java.util.function.Consumer;

/** A queued command and its callback, which is called exactly once. */
final class WaitingCommand<R> {
  private final Command<R> command;
  private final Consumer<Verdict<R>> answer;
  private final Optional<ForwardedRequest> forwarded;
  private final long deadlineMillis;
  private Optional<Verdict<R>> verdict = Optional.empty();
  private boolean answered;

  WaitingCommand(
      Command<R> command,
      Consumer<Verdict<R>> answer,
      Optional<ForwardedRequest> forwarded,
      long deadlineMillis) {
    this.command = command;
    this.answer = answer;
    this.forwarded = forwarded;
    this.deadlineMillis = deadlineMillis;
  }

  /** Decides the command. The returned draft has its effects only if it was accepted. */
  Draft decide(Draft draft, DecisionContext context, Capacity capacity) {
    Optional<AnsweredRequest> before = forwarded.flatMap(request -> draft.answered(request.id()));
    if (before.isPresent()) {
      verdict = Optional.of(replay(before.get()));
      return draft;
    }
    Draft attempt = draft.fork();
    Verdict<R> decided = decideOn(attempt, context);
    if (decided instanceof Verdict.Accepted<R>) {
      decided = capacity.refusal(draft, attempt).map(Verdict::<R>refused).orElse(decided);
    }
    verdict = Optional.of(decided);
    if (decided instanceof Verdict.Accepted<R> accepted) {
      String result = String.valueOf(accepted.result());
      forwarded.ifPresent(
          r -> attempt.recordAnswer(new AnsweredRequest(r.id(), Optional.of(result))));
      return attempt;
    }
    return forwarded
        .filter(ForwardedRequest::repeated)
        .map(r -> withRefusal(draft, r))
        .orElse(draft);
  }

  private Verdict<R> replay(AnsweredRequest before) {
    return before
        .result()
        .map(result ->
            command
                .replayResult(result)
                .map(Verdict::accepted)
                .orElseGet(() -> Verdict.refused(Refusals.DONE_BEFORE)))
        .orElseGet(() -> Verdict.refused(Refusals.REFUSED_BEFORE));
  }

  // Record the refusal: the first attempt may still arrive, and must not be applied then.
  private static Draft withRefusal(Draft draft, ForwardedRequest refused) {
    Draft forked = draft.fork();
    forked.recordAnswer(new AnsweredRequest(refused.id(), Optional.empty()));
    return forked;
  }

  private Verdict<R> decideOn(Draft attempt, DecisionContext context) {
    try {
      return command.decide(attempt, context);
    } catch (RejectedException refused) {
      return Verdict.refused(refused.rejection());
    } catch (RuntimeException fault) {
      // A bug must not bring down this leader, nor the next one on a retry.
      return Verdict.refused(Refusals.internalError(fault));
    }
  }

  /** Replaces the verdict, for a command whose effects do not fit into a log entry. */
  void overrideVerdict(Rejection rejection) {
    verdict = Optional.of(Verdict.refused(rejection));
  }

  boolean isAnswered() {
    return answered;
  }

  long deadlineMillis() {
    return deadlineMillis;
  }

  /** Delivers the verdict, once the round is committed and applied. */
  void complete() {
    deliver(verdict.orElseThrow(() -> new AssertionError("settled before it was decided")));
  }

  /** Delivers a rejection, unless the command has already been answered. */
  void reject(Rejection rejection) {
    deliver(Verdict.refused(rejection));
  }

  private void deliver(Verdict<R> outcome) {
    if (!answered) {
      answered = true;
      answer.accept(outcome);
    }
  }
}

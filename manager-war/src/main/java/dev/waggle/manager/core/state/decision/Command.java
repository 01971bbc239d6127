package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.Draft;
import java.util.Optional;
import java.util.function.Function;

/**
 * A client's request, decided on the leader's control thread against the draft of the running
 * round.
 *
 * @param <R> the result that the client gets once the round has committed
 */
@FunctionalInterface
public interface Command<R> {
  /**
   * Adds the effects to the draft, or refuses: by its verdict, or by throwing a {@link
   * RejectedException}. The draft of a refused command is dropped.
   */
  Verdict<R> decide(Draft draft, DecisionContext context);

  /**
   * Rebuilds the result for a retried request whose first response was lost; empty if this command
   * cannot do that.
   *
   * @param result the {@code toString} of the original result
   */
  default Optional<R> replayResult(String result) {
    return Optional.empty();
  }

  /** Wraps a command whose result is an id, so that {@link #replayResult} can rebuild it. */
  static <R> Command<R> of(Function<String, R> id, Command<R> command) {
    return new Command<>() {
      @Override
      public Verdict<R> decide(Draft draft, DecisionContext context) {
        return command.decide(draft, context);
      }

      @Override
      public Optional<R> replayResult(String result) {
        return Optional.of(id.apply(result));
      }
    };
  }

  /** Returns this command with its changes attributed to the caller {@code caller}. */
  default Command<R> by(String caller) {
    Command<R> delegate = this;
    return new Command<>() {
      @Override
      public Verdict<R> decide(Draft draft, DecisionContext context) {
        return draft.onBehalfOf(caller, () -> delegate.decide(draft, context));
      }

      @Override
      public Optional<R> replayResult(String result) {
        return delegate.replayResult(result);
      }
    };
  }
}

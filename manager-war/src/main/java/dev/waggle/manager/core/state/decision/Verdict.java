package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.Rejection;
import java.util.Optional;
import java.util.function.Function;

/** The outcome of a command or query: a result or a rejection. */
public sealed interface Verdict<R> {
  record Accepted<R>(R result) implements Verdict<R> {}

  record Refused<R>(Rejection rejection) implements Verdict<R> {}

  static <R> Verdict<R> accepted(R result) {
    return new Accepted<>(result);
  }

  static <R> Verdict<R> refused(Rejection rejection) {
    return new Refused<>(rejection);
  }

  /** Accepts the result unless there is a refusal. */
  static <R> Verdict<R> of(R result, Optional<Rejection> refusal) {
    return refusal.isPresent() ? refused(refusal.get()) : accepted(result);
  }

  default Optional<Rejection> refusal() {
    return this instanceof Refused<R> refused ? Optional.of(refused.rejection()) : Optional.empty();
  }

  /** Applies {@code next} to the result. A refusal is passed on unchanged. */
  default <T> Verdict<T> then(Function<R, Verdict<T>> next) {
    return switch (this) {
      case Accepted<R> accepted -> next.apply(accepted.result());
      case Refused<R> refused -> new Refused<>(refused.rejection());
    };
  }

  /** Returns the result, or throws the rejection as a {@link RejectedException}. */
  default R orThrow() {
    return switch (this) {
      case Accepted<R> accepted -> accepted.result();
      case Refused<R> refused -> throw new RejectedException(refused.rejection());
    };
  }
}

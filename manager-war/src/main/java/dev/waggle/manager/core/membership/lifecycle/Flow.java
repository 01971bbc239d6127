package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.core.membership.lifecycle.NodeAction.Mark;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A sequence of lifecycle steps as an immutable value. Building it does nothing; the {@link
 * NodeStepper} runs it. Other flows can run only while it waits at {@link #ask} or {@link #pause},
 * so node state that was read before one of those must be read again after it.
 */
record Flow(List<Flow.Op> ops) {
  private static final Flow EMPTY = new Flow(List.of());

  sealed interface Op {}

  record Enter(LocalNodeState state) implements Op {}

  record Exclusive() implements Op {}

  record Show(UnaryOperator<LocalStatus> change) implements Op {}

  record Run(NodeAction action) implements Op {}

  record Ask<A>(NodeQuery<A> query, Function<A, Flow> then) implements Op {
    @SuppressWarnings("unchecked") // NodeQuery.answer has checked the type
    Flow onAnswer(Object answer) {
      return then.apply((A) answer);
    }
  }

  record Pause(Duration time) implements Op {}

  record Then(Supplier<Flow> rest) implements Op {}

  record Branch(Supplier<Flow> succeeded, Function<RuntimeException, Flow> failed) implements Op {}

  record Reply(Optional<RuntimeException> failure) implements Op {}

  record Log(NodeEffect.Log line) implements Op {}

  static Flow flow() {
    return EMPTY;
  }

  /** Changes the node's state, and cancels any other flow that had set the previous state. */
  Flow enter(LocalNodeState state) {
    return with(new Enter(state));
  }

  /** No other flow runs until this one enters a state or ends. */
  Flow exclusive() {
    return with(new Exclusive());
  }

  Flow show(LocalStatus.Notice notice, Optional<String> text) {
    return show(status -> status.with(notice, text));
  }

  Flow show(UnaryOperator<LocalStatus> change) {
    return with(new Show(change));
  }

  Flow run(NodeAction action) {
    return with(new Run(action));
  }

  Flow mark(Step step) {
    return run(new Mark(step));
  }

  <A> Flow ask(NodeQuery<A> query, Function<A, Flow> then) {
    return with(new Ask<>(query, then));
  }

  Flow pause(Duration time) {
    return with(new Pause(time));
  }

  /** Appends a flow that is built lazily, once the preceding steps are done. */
  Flow then(Supplier<Flow> rest) {
    return with(new Then(rest));
  }

  /** Branches on the success of the preceding steps. A failure skips the steps up to here. */
  Flow branch(Supplier<Flow> succeeded, Function<RuntimeException, Flow> failed) {
    return with(new Branch(succeeded, failed));
  }

  Flow onFailure(Function<RuntimeException, Flow> failed) {
    return branch(Flow::flow, failed);
  }

  Flow fail(RuntimeException cause) {
    return then(() -> {
      throw cause;
    });
  }

  /** Answers the client before the flow's end. */
  Flow reply() {
    return with(new Reply(Optional.empty()));
  }

  /** Tells the client of a failure, if one still waits, and continues. */
  Flow refuse(RuntimeException cause) {
    return with(new Reply(Optional.of(cause)));
  }

  Flow log(Level level, String message) {
    return with(new Log(new NodeEffect.Log(level, message, Optional.empty())));
  }

  Flow log(Level level, String what, RuntimeException cause) {
    String message = what + ": " + cause.getMessage();
    return with(new Log(new NodeEffect.Log(level, message, Optional.of(cause))));
  }

  private Flow with(Op next) {
    List<Op> all = new ArrayList<>(ops);
    all.add(next);
    return new Flow(all);
  }
}

package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.StackKey;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import java.util.List;
import java.util.Optional;

/**
 * Says whether a stack's command runs under {@link KeyRule}.
 *
 * @param inherited the values of a key that an administrator's command keeps
 */
public record Guard(Optional<StackKey> key, Evidence evidence, List<String> inherited) {
  public <R> Command<R> on(String stack, Command<R> command) {
    if (key.isPresent()) {
      return new KeyRule<>(this, command);
    }
    return inherited.isEmpty() ? command : new NoRoot<>(stack, this, command);
  }

  String advice() {
    return "This deploy keeps what a key has set, and so may do no more than that: give %s yourself, with \"waggle stack env set\""
        .formatted(Printable.line(Words.names(inherited)));
  }

  /** What a key has set chooses what runs, so that must not become root. */
  private record NoRoot<R>(String stack, Guard guard, Command<R> command) implements Command<R> {
    @Override
    public Verdict<R> decide(Draft draft, DecisionContext context) {
      List<String> before = StackReach.rootOf(new Stack(draft.state(), stack));
      R result = command.decide(draft, context).orThrow();
      List<String> added =
          StackReach.rootOf(new Stack(draft.state(), stack)).stream()
              .filter(one -> !before.contains(one))
              .toList();
      if (!added.isEmpty()) {
        throw new RejectedException(
            Rejection.forbidden(
                "this would be root on a node (%s). %s"
                    .formatted(added.getFirst(), guard.advice())));
      }
      return Verdict.accepted(result);
    }

    @Override
    public Optional<R> replayResult(String result) {
      return command.replayResult(result);
    }
  }
}

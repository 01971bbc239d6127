package dev.waggle.manager.core.commands.stackkey;

import dev.waggle.manager.core.commands.data.deploy.FirstProtection;
import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.StackKey;
import dev.waggle.manager.core.state.decision.Verdict;
import java.util.List;
import java.util.Optional;

/**
 * A command of a stack's key: it may change what its stack runs, never what it reaches. The rule
 * compares the state before and after the command, so it holds whatever the command is. A refusal
 * is thrown, and the draft is dropped with it.
 */
public record KeyRule<R>(Guard guard, Command<R> command) implements Command<R> {

  /** Puts the command under the rule, unless it is already. */
  public static <R> Command<R> guard(StackKey key, Command<R> command) {
    return command instanceof KeyRule<R>
        ? command
        : new Guard(Optional.of(key), Evidence.NONE, List.of()).on(key.stack(), command);
  }

  @Override
  public Verdict<R> decide(Draft draft, DecisionContext context) {
    StackKey key = guard.key().orElseThrow();
    // A run is marked with its maker, and a dry run has none.
    String actor = draft.actor().orElse(key.actor());
    Stack stored = new Stack(draft.state(), key.stack());
    R result = draft.onBehalfOf(actor, () -> command.decide(draft, context)).orThrow();
    // A name for a volume that the service had already reaches nothing new.
    Stack before = FirstProtection.withVolumesOf(stored, new Stack(draft.state(), key.stack()));
    Evidence evidence = guard.evidence();
    Ownership own = new Ownership(key, before, draft.state(), evidence.scan());
    KeyRefusals refusals =
        new KeyRefusals(
            evidence.places(),
            guard.inherited().isEmpty() ? Optional.empty() : Optional.of(guard.advice()));
    boolean runsNewCode = new ServiceChanges(own, evidence.pullable(), refusals).check();
    runsNewCode |= new ObjectChanges(own, refusals).check();
    if (runsNewCode) {
      StackReach.requireNoRoot(before);
      // A task on the volume could lead that run to write its secret there.
      if (!OneOffCommands.runsInto(draft.state(), key.stack()).isEmpty()) {
        throw RejectedException.badParameter(
            "an administrator is restoring data into %s: try again when that has ended"
                .formatted(key.stack()));
      }
    }
    refusals.throwIfAny();
    return Verdict.accepted(result);
  }

  @Override
  public Optional<R> replayResult(String result) {
    return command.replayResult(result);
  }
}

package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.state.Change;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.ObjectKind;
import dev.waggle.manager.core.state.ObjectRef;
import dev.waggle.manager.core.state.Transaction;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * One round of deciding: the waiting commands in the order of their queue, then the deciders in
 * their fixed order. Its effects are one transaction, or several where one would be too large; all
 * commands' effects are in the first.
 */
final class Round {
  private final ControlLimits limits;
  private final EntrySizes sizes;
  private final DecisionContext context;
  private final List<WaitingCommand<?>> decided = new ArrayList<>();
  private Draft draft;

  Round(Draft draft, DecisionContext context, ControlLimits limits, EntrySizes sizes) {
    this.draft = draft;
    this.context = context;
    this.limits = limits;
    this.sizes = sizes;
  }

  /**
   * Takes commands off the queue until it is empty or the first entry is full.
   *
   * @param fullDisks see {@link Capacity}
   */
  void runCommands(CommandQueue queue, List<NodeId> fullDisks) {
    Capacity capacity = new Capacity(limits.maxObjects(), fullDisks, sizes);
    long bytes = 0;
    while (!queue.isEmpty() && decided.size() < limits.commandsPerRound()) {
      WaitingCommand<?> next = queue.first();
      Draft attempt = next.decide(draft, context, capacity);
      long newBytes = sizes.of(attempt.unorderedChanges());
      boolean tooLarge = newBytes > limits.entryLimitBytes();
      if (bytes > 0 && (tooLarge || bytes >= limits.entryTargetBytes())) {
        return; // the command stays queued for a later round
      }
      queue.removeFirst();
      decided.add(next);
      if (tooLarge) {
        next.overrideVerdict(Refusals.TOO_LARGE);
      } else {
        draft = attempt;
        bytes = newBytes;
      }
    }
  }

  /** Runs the deciders. Returns no transaction if nothing changed and no client waits. */
  List<Transaction> runDeciders(List<Decider> deciders, long term) {
    Set<ObjectRef> commandRefs = new LinkedHashSet<>();
    draft.unorderedChanges().forEach(change -> commandRefs.add(change.ref()));
    deciders.forEach(decider -> decider.decide(draft, context));
    if (draft.isUnchanged() && decided.isEmpty()) {
      return List.of();
    }
    Transaction whole = draft.toTransaction(term, context.clusterMillis());
    return split(whole.withDecidedAt(context.wallClock()), commandRefs);
  }

  Draft draft() {
    return draft;
  }

  /** Returns this round's commands, which are answered when its first transaction is applied. */
  List<WaitingCommand<?>> decided() {
    return List.copyOf(decided);
  }

  // If a client waits, even an empty transaction is proposed. A refusal is valid only if the state
  // was current, so a majority must confirm that this leader was not deposed.
  private List<Transaction> split(Transaction whole, Set<ObjectRef> commandRefs) {
    List<Change> first = new ArrayList<>();
    List<Change> rest = new ArrayList<>();
    whole
        .changes()
        .forEach(change -> (commandRefs.contains(change.ref()) ? first : rest).add(change));
    long bytes = sizes.of(first);
    List<Transaction> parts = new ArrayList<>();
    List<Change> part = first;
    for (Change change : rest) {
      // Keep nodes in the commands' entry: no later round could recompute their volume pins.
      boolean goesWithCommands =
          parts.isEmpty() && !commandRefs.isEmpty() && change.ref().kind() == ObjectKind.NODE;
      long max = goesWithCommands ? limits.entryLimitBytes() : limits.entryTargetBytes();
      if (bytes > 0 && bytes + sizes.of(change) > max) {
        parts.add(partOf(whole, part, parts.isEmpty()));
        part = new ArrayList<>();
        bytes = 0;
      }
      part.add(change);
      bytes += sizes.of(change);
    }
    parts.add(partOf(whole, part, parts.isEmpty()));
    return parts;
  }

  private static Transaction partOf(Transaction whole, List<Change> changes, boolean first) {
    return new Transaction(
        whole.term(),
        whole.clusterMillis(),
        first ? whole.answered() : List.of(),
        changes,
        whole.decidedAt());
  }
}

package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Task;
import dev.waggle.model.stack.DeletedLogs;
import dev.waggle.model.stack.StackName;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Deletes a removed stack's kept logs. It stores a tombstone, which also reaches nodes that are
 * away.
 */
public final class LogDeletion {
  /** Each session's first message has them all. Beyond that, an absent node's files just expire. */
  static final int MAX_STACKS = 100;

  private LogDeletion() {}

  public static Command<String> of(String stack) {
    Optional<String> fault = StackName.fault(stack);
    if (fault.isPresent()) {
      throw RejectedException.badParameter(fault.get());
    }
    return Command.of(
        name -> name,
        (draft, context) -> {
          if (draft.state().hasStack(stack)) {
            return Verdict.refused(
                Rejection.conflict(
                    "stack "
                        + stack
                        + " still has services: remove them first, as waggle stack down -v does"));
          }
          // The clock of the leader that has created a task may have been ahead.
          Instant until =
              draft.state().tasks().stream()
                  .map(Task::createdAt)
                  .filter(context.wallClock()::isBefore)
                  .max(Comparator.naturalOrder())
                  .orElse(context.wallClock());
          Cluster cluster = draft.state().cluster().orElseThrow();
          List<DeletedLogs> all =
              Stream.concat(
                      Stream.of(new DeletedLogs(stack, until)),
                      cluster.bookkeeping().deletedLogs().orElse(List.of()).stream()
                          .filter(other -> !other.stack().equals(stack)))
                  .limit(MAX_STACKS)
                  .toList();
          draft.put(
              cluster.withBookkeeping(cluster.bookkeeping().withDeletedLogs(Optional.of(all))));
          return Verdict.accepted(stack);
        });
  }
}

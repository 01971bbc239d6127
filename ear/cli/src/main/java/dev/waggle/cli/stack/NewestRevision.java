package dev.waggle.cli.stack;

import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.model.stack.RevisionSummary;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A stack's newest revision before a build. Another one afterwards means that the deploy was
 * overtaken, and would undo it.
 *
 * @param before empty if the stack had none
 */
record NewestRevision(String stack, Optional<RevisionSummary> before) {

  static NewestRevision of(String stack, StackApi api) {
    return new NewestRevision(stack, api.newestRevision(stack));
  }

  /**
   * Says what has happened since. Ask after the plan: its check covers the newest revision, so the
   * leader refuses the write if one arrives later still.
   */
  Optional<String> change(StackApi api) {
    Optional<RevisionSummary> now = api.newestRevision(stack);
    // A stack that was removed counts from 1 again.
    Function<RevisionSummary, List<?>> identity = one -> List.of(one.number(), one.createdAt());
    if (now.map(identity).equals(before.map(identity))) {
      return Optional.empty();
    }
    return Optional.of(
        now.map(one ->
                "%s got revision %s%s"
                    .formatted(
                        stack,
                        one.number(),
                        one.message().isEmpty() ? "" : " (" + one.message() + ")"))
                .orElse(stack + " was removed")
            + " while this deploy was building");
  }
}

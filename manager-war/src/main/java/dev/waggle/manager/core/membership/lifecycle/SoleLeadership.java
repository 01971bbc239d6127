package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Submit;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import java.time.Duration;
import java.util.Optional;

/**
 * Waits until this node leads a log in which it votes alone. That needs no other machine, so there
 * is no timeout: only a failure of the log ends the wait.
 */
final class SoleLeadership {
  /** A command that never succeeds must not hold the node for ever. */
  private static final int MAX_ATTEMPTS = 60;

  private static final Duration POLL = Duration.ofMillis(10);
  private static final Duration RETRY = Duration.ofMillis(100);

  private SoleLeadership() {}

  static Flow await(LocalNode node) {
    OpenLog log = node.facts().log().orElseThrow();
    Optional<String> failure = log.failure().or(log::lastEntryDamaged);
    if (failure.isPresent()) {
      throw new IllegalStateException(failure.get());
    }
    if (log.leads()) {
      return flow().mark(Step.LEADERSHIP_HELD);
    }
    return flow().pause(POLL).then(() -> await(node));
  }

  /**
   * Submits the command, and retries if a busy machine makes the node lose leadership first.
   *
   * @param command must be idempotent
   */
  static Flow submit(LocalNode node, Command<?> command) {
    return submit(node, command, 1);
  }

  private static Flow submit(LocalNode node, Command<?> command, int attempt) {
    return await(node)
        .ask(new Submit(command), _ -> flow())
        .onFailure(failure ->
            failure instanceof RejectedException rejected
                    && LeaderErrors.contains(rejected.rejection())
                    && attempt < MAX_ATTEMPTS
                ? flow().pause(RETRY).then(() -> submit(node, command, attempt + 1))
                : flow().fail(failure));
  }
}

package dev.waggle.manager.core.lifecycle;

import static dev.waggle.manager.core.lifecycle.Flow.flow;

import dev.waggle.manager.core.decision.Command;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.decision.Undecided;
import dev.waggle.manager.core.lifecycle.NodeQuery.Submit;
import java.time.Duration;

/** Waits until this node leads a log in which it votes alone. */
final class SoleLeadership {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(10);
  private static final Duration RETRY = Duration.ofMillis(100);

  private SoleLeadership() {}

  static Flow await(LocalNode node) {
    return await(node, node.after(LIMIT));
  }

  private static Flow await(LocalNode node, long deadline) {
    if (node.facts().leads()) {
      return flow().mark(Step.LEADERSHIP_HELD);
    }
    if (node.isPast(deadline)) {
      throw new IllegalStateException(
          "this node did not become the leader of its own swarm within "
              + LIMIT.toSeconds()
              + " s");
    }
    return flow().pause(POLL).then(() -> await(node, deadline));
  }

  /**
   * On a busy machine it may lose the leadership before it has decided. Then it asks again.
   *
   * @param command may be applied twice
   */
  static Flow decide(LocalNode node, Command<?> command) {
    return decide(node, command, node.after(LIMIT));
  }

  private static Flow decide(LocalNode node, Command<?> command, long deadline) {
    return await(node)
        .ask(new Submit(command), done -> flow())
        .onFailure(
            failure ->
                failure instanceof RejectedException rejected
                        && Undecided.contains(rejected.rejection())
                        && !node.isPast(deadline)
                    ? flow().pause(RETRY).then(() -> decide(node, command, deadline))
                    : flow().fail(failure));
  }
}

package dev.waggle.manager.core.deciders.reap;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.object.ConsoleSession;
import java.util.stream.LongStream;

/** The removal of links and sessions whose deadline has passed. */
public final class SessionExpiry implements Decider {
  /** When a decision about it differs without any event. */
  public static LongStream instants(ConsoleSession session) {
    return LongStream.of(session.expiresMillis());
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    for (ConsoleSession session : draft.state().consoleSessions()) {
      if (session.expiresMillis() <= context.clusterMillis()) {
        draft.remove(session);
      }
    }
  }
}

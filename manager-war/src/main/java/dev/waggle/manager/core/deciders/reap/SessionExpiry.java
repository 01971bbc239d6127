package dev.waggle.manager.core.deciders.reap;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.object.ConsoleSession;
import java.util.stream.LongStream;

/** Removes expired login links and console sessions. */
public final class SessionExpiry implements Decider {
  public static LongStream deadlines(ConsoleSession session) {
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

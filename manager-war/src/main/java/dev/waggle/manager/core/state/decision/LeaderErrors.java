package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.ByStore;
import dev.waggle.manager.core.state.Rejection.StoreCode;
import java.util.List;

/**
 * The rejections of a manager that does not lead, or does not know a request's outcome. The request
 * may be retried with the next leader.
 */
public final class LeaderErrors {
  public static final Rejection NO_LEADER =
      new ByStore(
          StoreCode.UNKNOWN,
          "The swarm does not have a leader. It's possible that too few managers are online. Make"
              + " sure more than half of the managers are online.");

  /** The request was not applied. */
  public static final Rejection LOST_LEADERSHIP =
      new ByStore(
          StoreCode.UNKNOWN, "raft: failed to process the request: node lost leader status");

  /** The request may have been applied, or may still be. */
  public static final Rejection DEADLINE =
      new ByStore(StoreCode.DEADLINE_EXCEEDED, "context deadline exceeded");

  private static final List<Rejection> ALL = List.of(NO_LEADER, LOST_LEADERSHIP, DEADLINE);

  private LeaderErrors() {}

  public static boolean contains(Rejection rejection) {
    return ALL.contains(rejection);
  }
}

package dev.waggle.agent.core.session;

/** The next thing to do for the session with the managers. */
public sealed interface SessionAction {
  /**
   * Ask a manager for a session, and read its stream to the end. {@link SessionStepper#pick} says
   * which one; {@link SessionStepper#onRedirect} or {@link SessionStepper#onEnded} is to follow.
   */
  record Connect() implements SessionAction {}

  /** Send a heartbeat in the open session; {@link SessionStepper#heartbeatDone} is to follow. */
  record SendHeartbeat() implements SessionAction {}

  /** Wait for an event, at most {@code millis}. {@link Long#MAX_VALUE} means no timeout. */
  record Await(long millis) implements SessionAction {}

  /** Stop for good: this node was removed from the swarm, or the session was closed. */
  record Nothing() implements SessionAction {}
}

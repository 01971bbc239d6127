package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.ClusterState;
import java.util.Optional;

/** Reads and changes the cluster state for API requests. Calls may block the request thread. */
public interface Proposals {
  /**
   * Decides the command on the control thread and waits until its effects are committed and applied
   * here, at most 5 s.
   *
   * @throws RejectedException when refused, when this node does not lead, or when the outcome is
   *     unknown ({@code context deadline exceeded})
   */
  <R> R submit(Command<R> command);

  /**
   * A state that contains every write acknowledged before this call (ReadIndex).
   *
   * @throws RejectedException when no majority confirms that this node leads
   */
  ClusterState read();

  /** The newest state applied here, which may be behind. */
  ClusterState stale();

  /** Returns the caller's key, if it is for one stack. Its commands then run under its rule. */
  default Optional<StackKey> key() {
    return Optional.empty();
  }
}

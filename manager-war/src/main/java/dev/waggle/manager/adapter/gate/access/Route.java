package dev.waggle.manager.adapter.gate.access;

/** Where a request goes, unless a handler decides otherwise. */
public sealed interface Route {

  /**
   * To the server on this node's loopback.
   *
   * @param duringStart whether it is served even while the manager is starting
   */
  record Here(boolean duringStart) implements Route {
    public Here() {
      this(false);
    }
  }

  /**
   * To the leader; to this node's own server if it leads or is no manager.
   *
   * @param repeatable whether the leader recognizes a write that is sent twice
   */
  record AtLeader(boolean repeatable) implements Route {}

  /** To the host's container engine. */
  record AtEngine() implements Route {}

  /** Nowhere: the gate answers with this error. */
  record Refused(int status, String message) implements Route {}
}

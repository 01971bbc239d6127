package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.protocol.NodeIdentity;
import java.util.Optional;

/**
 * The node's lifecycle state. {@code docs/design/node-lifecycle.md} has the table of transitions,
 * and the simulation fails on one that is not in it. Nothing of this is stored: each start derives
 * it from the identity on disk.
 */
public sealed interface LocalNodeState {

  /** What {@code docker info} shows as the node's error; empty if there is none. */
  default String error() {
    return "";
  }

  /**
   * A state that ends by itself, whatever other machines do. Requests and watches wait for its end.
   */
  sealed interface Transient extends LocalNodeState {}

  /** In no swarm. */
  record Inactive() implements LocalNodeState {}

  /** Resumes the membership stored on disk. {@code error} is that of the last attempt. */
  record Starting(String error) implements Transient {}

  /** Writes the first state of a new or restored swarm. */
  record Founding() implements Transient {}

  /**
   * Asks a manager for its first certificate.
   *
   * @param last why the last attempt was neither granted nor refused
   */
  record Joining(PendingJoin join, Optional<JoinAnswer.Unanswered> last)
      implements LocalNodeState {}

  /** A manager that waits for its unlock key. */
  record Locked() implements LocalNodeState {}

  /** A swarm member without a Raft log. */
  record Worker() implements LocalNodeState {}

  /** A manager that copies the log, and does not vote yet. */
  record Learner(String error) implements LocalNodeState {}

  /** A manager that votes. */
  record Manager() implements LocalNodeState {}

  /** Changes to the role or raft id that the leader granted with a renewed certificate. */
  record Switching(NodeIdentity next) implements Transient {}

  /** A manager whose log is damaged, and that asks the leader for a new raft id. */
  record Recovering(String error) implements LocalNodeState {}

  /** Runs --force-new-cluster. That may still be rolled back, so no write is accepted. */
  record Forcing() implements Transient {}

  /** A manager that was removed, or whose swarm was recreated without it. Its log is closed. */
  record Superseded(String error) implements LocalNodeState {}

  /** Gives up its vote, and deletes its membership. */
  record Leaving() implements Transient {}

  /** Ports and log are closed. The node restarts after a backoff if it has a membership. */
  record Failed(String error) implements LocalNodeState {}
}

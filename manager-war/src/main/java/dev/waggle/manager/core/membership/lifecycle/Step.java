package dev.waggle.manager.core.membership.lifecycle;

/** A checkpoint in a membership change. After a crash at any of them, the node resumes. */
public enum Step {
  /** The join that was asked for is on the disk. */
  JOIN_KEPT,
  /** Identity and certificate are on the disk. */
  IDENTITY_KEPT,
  /** The listeners and, of a manager, the log are open. */
  OPENED,
  /** The node leads a Raft group in which it is the only voter. */
  LEADERSHIP_HELD,
  /** The cluster object is in the log. */
  CLUSTER_WRITTEN,
  /** The voters, this node included, are on the disk. */
  VOTERS_KEPT,
  /** The leader says that this node votes. */
  VOTERS_JOINED,
  /** The change is complete. */
  SETTLED,
  /** The intent to leave is on the disk. */
  LEAVING_KEPT,
  /** This node votes no more. */
  VOTERS_LEFT,
  /** Listeners and log are shut. */
  CLOSED,
  /** Nothing of the membership is left. */
  WIPED,
  /** The intent to force a new cluster is on the disk, with the new epoch. */
  EPOCH_KEPT,
  /** The new epoch is in the Raft log. */
  EPOCH_WRITTEN
}

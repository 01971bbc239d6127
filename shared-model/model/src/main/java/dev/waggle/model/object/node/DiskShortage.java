package dev.waggle.model.object.node;

/** How short a node is of disk space. Either way it removes what nothing needs. */
public enum DiskShortage {
  /** Little is left, but tasks still start. */
  LOW,
  /** A disk is full, or a task or pull has lately waited for space. Tasks prefer other nodes. */
  FULL
}

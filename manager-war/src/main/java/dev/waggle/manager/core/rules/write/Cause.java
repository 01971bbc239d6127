package dev.waggle.manager.core.rules.write;

/** Why a service's spec is written. */
public enum Cause {
  CREATE,
  /** A client or a stack deploy sends a whole spec. */
  UPDATE,
  /** An operator changes the replicas or the image tag, or forces a restart. */
  ADJUST,
  /** A secret or config of the service has new content, and so a new id. */
  REPLACE_SECRET,
  AUTOSCALE,
  /** The spec becomes {@code Stopped}, or ceases to be. That is no release. */
  STOP_OR_START,
  /** A client asks for the previous spec. */
  ROLLBACK,
  /** An update has failed, and its failure action is rollback. */
  AUTO_ROLLBACK,
  /** A stack returns to a revision. This may also create the service. */
  STACK_ROLLBACK
}

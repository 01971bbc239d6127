package dev.waggle.manager.core.reading.monitor;

/** The disk space of a manager's Raft log. */
public enum LogSpace {
  ENOUGH,
  /** The disk is full or nearly so: the log needs its reserve, or cannot refill it. */
  SHORT,
  /** A write found no space, and the log has stopped until it is opened again. */
  EXHAUSTED
}

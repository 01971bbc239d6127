package dev.waggle.fleet;

/** Counters over all fake agents. Confined to the event loop. */
final class Tally {
  /** Tasks that have reached their nodes. */
  long assigned;

  /** Tasks whose RUNNING status the leader has acknowledged. */
  long started;

  /** Running tasks that were stopped or withdrawn. */
  long stopped;

  long sessions;
  long heartbeats;

  /** Bytes received on all assignment streams. */
  long bytes;
}

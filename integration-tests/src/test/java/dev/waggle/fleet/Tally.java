package dev.waggle.fleet;

/** What all played agents have done so far. Confined to the event loop. */
final class Tally {
  /** Tasks that have reached their nodes. */
  long assigned;

  /** Tasks of which the leader has acknowledged that they run. */
  long started;

  /** Running tasks that were stopped or withdrawn. */
  long stopped;

  long sessions;
  long heartbeats;

  /** Of all assignment streams. */
  long bytes;
}

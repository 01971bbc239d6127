package dev.waggle.it.soak;

/** A resource that may leak. {@code docs/design/soak.md} has the reason for each tolerance. */
enum Figure {
  HEAP("heap, KB", 6_000, 8_000, 0),
  THREADS("threads", 10, 10, 0),
  FILES("open files", 40, 60, 0),
  PROCESSES("processes", 0, 0, 2),
  RULES("rules", 0, 0, 4),
  ROUTES("routes, neighbours", 2, 0, 0),
  DEVICES("devices", 0, 0, 1),
  CONNTRACK("conntrack", 200, 300, 600),
  ESTABLISHED("conntrack, established", 20, 40, 0),
  NODE_DISK("node's disk, KB", 4_000, 0, 0),
  ENGINE_DISK("engine's disk, KB", 4_000, 0, 0);

  private final String label;
  private final long tolerance;
  private final long ofLeader;
  private final long ofCache;

  Figure(String label, long tolerance, long ofLeader, long ofCache) {
    this.label = label;
    this.tolerance = tolerance;
    this.ofLeader = ofLeader;
    this.ofCache = ofCache;
  }

  String label() {
    return label;
  }

  /** The classes that a leader has loaded stay when its term ends. */
  boolean outlastsTerm() {
    return this == HEAP;
  }

  /** Returns the allowed growth. A new leader and the cache's new host are allowed more. */
  long tolerance(boolean newLeader, boolean newCache) {
    return tolerance + (newLeader ? ofLeader : 0) + (newCache ? ofCache : 0);
  }
}

package dev.waggle.manager.core.reading.monitor;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A node as monitoring sees it. No call needs a leader, or waits for the control loop. */
public interface Monitor {
  /**
   * The result of a health check.
   *
   * @param failure why it is down; empty if it is up
   * @param data further facts for a person
   */
  record Check(String name, Optional<String> failure, Map<String, Object> data) {}

  Check manager();

  Check agent();

  /** Liveness; the other two are readiness. */
  Check live();

  List<Metric> metrics();

  /** What the background checks have found, for {@code docker info}. */
  List<String> warnings();

  /** Warns, also outside a swarm, if an earlier node's ports are still open on this host. */
  Optional<String> leftovers();
}

package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.agents.nettable.Pace;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.spec.cluster.ClusterSpec;
import java.time.Duration;

/**
 * The times by which nodes are judged, in milliseconds, all from the cluster's heartbeat period (5
 * s) and its grace (30 s).
 */
record HeartbeatTimeouts(long periodMillis, long graceMillis) {
  /** A control thread that is later than this was paused itself. */
  static final long OWN_PAUSE = 1_000;

  /** So long a node may be without session before it is shown as unknown. */
  static final long SHOWN_UNKNOWN = 2_000;

  /** So long a second claim of a node's identity is shown. */
  static final long SHOWN_CLAIM = 60_000;

  /** A shorter period would take every late packet for a dead machine. */
  private static final long SHORTEST_PERIOD = 1_000;

  /** Who stops in good order means to come back, be the machine as slow as it likes. */
  private static final int STOPPED_GRACES = 10;

  private static final long LONGEST_SETTLING = 5_000;
  private static final long SETTLING_PER_NODE = 20;
  private static final int BEATS = 5;
  private static final int LATE_BEATS = 3;

  static HeartbeatTimeouts of(ClusterState state) {
    Duration period =
        state.cluster().map(Cluster::spec).orElse(ClusterSpec.DEFAULT).heartbeatPeriod();
    Duration grace =
        state
            .cluster()
            .map(cluster -> cluster.bookkeeping().settings())
            .orElse(Cluster.Settings.DEFAULT)
            .grace();

    return new HeartbeatTimeouts(Math.max(SHORTEST_PERIOD, period.toMillis()), grace.toMillis());
  }

  /** Between two heartbeats of an agent: 1 s. */
  long beat() {
    return Math.max(1, periodMillis / BEATS);
  }

  /** A heartbeat is late: 3 s; its session is over, and the machine is asked. */
  long late() {
    return LATE_BEATS * beat();
  }

  /**
   * The same in a large swarm: 10 s. An agent whose pings get lost learns that only from the end of
   * its session, so that comes well before its node could be Down.
   */
  long lateInCrowd() {
    return Math.max(late(), Math.min(2 * periodMillis, hungMillis() / 2));
  }

  /** No sign of life at all: 5 s. */
  long silent() {
    return periodMillis;
  }

  /**
   * So long one that was stopped or is starting is waited for, while its machine answers: 5 min.
   */
  long stoppedMillis() {
    return Math.max(periodMillis, STOPPED_GRACES * graceMillis);
  }

  /** The same for one that hangs: 30 s. No node is given up before its period is over. */
  long hungMillis() {
    return Math.max(periodMillis, graceMillis);
  }

  /**
   * So long placing waits for agents to open their sessions: 5 s, and in a large swarm 20 ms for
   * each node, a minute at most. They dial as fast with any period.
   */
  long settling(int nodes) {
    long crowd = nodes > Pace.FEW_NODES ? Math.min(nodes * SETTLING_PER_NODE, 60_000) : 0;
    return Math.max(Math.min(periodMillis, LONGEST_SETTLING), crowd);
  }

  /** Without probes that mean anything, heartbeats alone decide: 15 s. */
  long blind() {
    return 3 * periodMillis;
  }
}

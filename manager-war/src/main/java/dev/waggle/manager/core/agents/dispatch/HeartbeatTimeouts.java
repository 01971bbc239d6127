package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.agents.nettable.SwarmThrottle;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.spec.cluster.ClusterSpec;
import java.time.Duration;

/**
 * The timeouts for detecting failed nodes, in milliseconds. They derive from the heartbeat period
 * (default 5 s) and the grace setting (30 s). The figures below assume these defaults.
 */
record HeartbeatTimeouts(long periodMillis, long graceMillis) {
  /** A tick that is later than this means that the leader itself was paused. */
  static final long PAUSE_THRESHOLD = 1_000;

  /** How long a node may have no session before it is shown as Unknown. */
  static final long UNKNOWN_AFTER = 2_000;

  /** How long the warning about a duplicate node identity is shown. */
  static final long CLONE_WARNING_TTL = 60_000;

  /** With a shorter period, one delayed packet would look like a dead machine. */
  private static final long MIN_PERIOD = 1_000;

  /** A cleanly stopped node is expected back, so it gets this many grace periods. */
  private static final int STOPPED_GRACES = 10;

  private static final long MAX_SETTLING = 5_000;
  private static final long SETTLING_PER_NODE = 20;
  private static final int HEARTBEATS_PER_PERIOD = 5;
  private static final int LATE_HEARTBEATS = 3;

  static HeartbeatTimeouts of(ClusterState state) {
    Duration period =
        state.cluster().map(Cluster::spec).orElse(ClusterSpec.DEFAULT).heartbeatPeriod();
    Duration grace = state.settings().grace();

    return new HeartbeatTimeouts(Math.max(MIN_PERIOD, period.toMillis()), grace.toMillis());
  }

  /** The interval between an agent's heartbeats: 1 s. */
  long heartbeatMillis() {
    return Math.max(1, periodMillis / HEARTBEATS_PER_PERIOD);
  }

  /** The silence after which a session ends and the machine is probed: 3 s. */
  long lateMillis() {
    return LATE_HEARTBEATS * heartbeatMillis();
  }

  /**
   * The session timeout in a large swarm: 10 s. An agent notices lost heartbeats only when its
   * session ends, so that must happen well before its node could be Down.
   */
  long largeSwarmLateMillis() {
    return Math.max(lateMillis(), Math.min(2 * periodMillis, hungMillis() / 2));
  }

  /** The timeout for a machine that answers no probes either: 5 s. */
  long unreachableMillis() {
    return periodMillis;
  }

  /** The timeout for a stopped or starting node whose machine answers probes: 5 min. */
  long stoppedMillis() {
    return Math.max(periodMillis, STOPPED_GRACES * graceMillis);
  }

  /** The timeout for a hung node whose machine answers probes: 30 s, and at least one period. */
  long hungMillis() {
    return Math.max(periodMillis, graceMillis);
  }

  /**
   * How long scheduling waits for agents to reconnect after an election: 5 s, or in a large swarm
   * 20 ms per node, up to a minute. A longer heartbeat period does not slow reconnects.
   */
  long settlingMillis(int nodes) {
    long scaled =
        nodes > SwarmThrottle.SMALL_SWARM ? Math.min(nodes * SETTLING_PER_NODE, 60_000) : 0;
    return Math.max(Math.min(periodMillis, MAX_SETTLING), scaled);
  }

  /** The timeout when probes are inconclusive and heartbeats alone decide: 15 s. */
  long noProbeMillis() {
    return 3 * periodMillis;
  }
}

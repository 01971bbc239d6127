package dev.waggle.sim.world;

import dev.waggle.agent.core.assign.FollowedEpoch;
import dev.waggle.agent.core.session.SessionStepper;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.RestartPolicy;
import dev.waggle.sim.agent.SimEngine;
import dev.waggle.sim.manager.SimLog;

/** Upper bounds for waits, in milliseconds, derived from settings and simulated durations. */
public final class Budgets {
  private static final long PERIOD = ClusterSpec.DEFAULT.heartbeatPeriod().toMillis();

  /** The interval between an agent's heartbeats. */
  private static final long HEARTBEAT = PERIOD / 5;

  /** Time to notice a lost leader, elect another and commit its first entry. */
  public static final long LEADER =
      SimLog.MISSED_WITHIN + SimLog.ELECTED_WITHIN + SimLog.HEARD_EVERY;

  /** Time to mark a node Down, including timers that a pause has restarted. */
  public static final long DOWN = PERIOD + 3 * HEARTBEAT + 3 * PERIOD;

  /** Time for an agent to get a new session: two request timeouts, each with its backoff. */
  public static final long SESSION =
      LEADER + 2 * (SimNetwork.TIME_OUT + SessionStepper.LONGEST_PAUSE_MILLIS);

  /** Time for an agent to switch to a leader of another epoch that has already answered it. */
  public static final long OTHER_EPOCH = FollowedEpoch.TIMEOUT_MILLIS + SESSION;

  /** Time for one task attempt: slow pull, predecessor's stop, start, crash and reports. */
  public static final long ATTEMPT =
      SimEngine.SLOW_PULL_TAKES
          + SimEngine.START_TAKES
          + SimEngine.STOP_TAKES
          + SimEngine.CRASHES_WITHIN
          + 2 * HEARTBEAT;

  /** Time for several attempts, each with its restart delay. */
  public static final long ATTEMPTS = 6 * (ATTEMPT + RestartPolicy.DEFAULT_DELAY.toMillis());

  /** A slot waits for the end of its last task no longer than this. */
  public static final long STUCK =
      ContainerSpec.DEFAULT_STOP_GRACE_PERIOD.plus(RestartRule.STOP_TIMEOUT).toMillis();

  /** How long the scheduler avoids a node after tasks have failed there. */
  public static final long FAILURES = Scheduler.FAILURE_WINDOW.toMillis();

  private Budgets() {}
}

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

/** What may have to be waited for, summed from settings and from what simulated parts take. */
public final class Budgets {
  private static final long PERIOD = ClusterSpec.DEFAULT.heartbeatPeriod().toMillis();

  /** Agents are told to beat so often. */
  private static final long BEAT = PERIOD / 5;

  /** A leader is found again: majority lost, noticed, elected, its first entry committed. */
  public static final long LEADER =
      SimLog.MISSED_WITHIN + SimLog.ELECTED_WITHIN + SimLog.HEARD_EVERY;

  /** A machine is found to be gone, with clocks that a pause may have started again. */
  public static final long DOWN = PERIOD + 3 * BEAT + 3 * PERIOD;

  /** An agent has a session again: requests that time out, twice, and the pause after each. */
  public static final long SESSION =
      LEADER + 2 * (SimNetwork.TIME_OUT + SessionStepper.LONGEST_PAUSE_MILLIS);

  /** An agent that had a leader follows one of another life, which has answered it before. */
  public static final long OTHER_LIFE = FollowedEpoch.PATIENCE_MILLIS + SESSION;

  /** One attempt of a task: slow pull, start, stop of the one before, its end, reports. */
  public static final long ATTEMPT =
      SimEngine.SLOW_PULL_TAKES
          + SimEngine.START_TAKES
          + SimEngine.STOP_TAKES
          + SimEngine.CRASHES_WITHIN
          + 2 * BEAT;

  /** An attempt may fail, and be made again after its restart delay. */
  public static final long ATTEMPTS = 6 * (ATTEMPT + RestartPolicy.DEFAULT_DELAY.toMillis());

  /** A slot waits for the end of its last task no longer than this. */
  public static final long STUCK =
      ContainerSpec.DEFAULT_STOP_GRACE_PERIOD.plus(RestartRule.STOP_PATIENCE).toMillis();

  /** Attempts that failed on a node make it the last choice for so long. */
  public static final long FAILURES = Scheduler.FAILURE_WINDOW.toMillis();

  private Budgets() {}
}

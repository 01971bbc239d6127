package dev.waggle.manager.app.manager;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.leader.Forecast;
import dev.waggle.manager.core.reading.forecast.Forecaster;
import dev.waggle.manager.core.reading.forecast.Outage;
import dev.waggle.manager.core.reading.forecast.Plan;
import dev.waggle.manager.core.reading.forecast.WhatIf;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.WorkLimiter;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.SortedMap;

/**
 * Predicts the effects of a change without applying it. Runs on the leader, on the request's
 * thread, and reads only the values that the control loop has published.
 */
public final class Forecasts implements Forecaster {
  /** Processor time for one forecast. */
  private static final Duration BUDGET = Duration.ofSeconds(2);

  private static final int MAX_WAITING = 4;

  private final CurrentManager manager;
  private final WorkLimiter limiter = new WorkLimiter(1, MAX_WAITING, Duration.ofMinutes(1));

  public Forecasts(CurrentManager manager) {
    this.manager = manager;
  }

  @Override
  public Plan plan(Command<?> command) {
    return limiter.run(() -> forecast().plan(command), Forecasts::busy);
  }

  @Override
  public Plan whatIf(WhatIf question) {
    return limiter.run(() -> forecast().whatIf(question, manager.log()), Forecasts::busy);
  }

  @Override
  public Outage.OfNodes outages(String node, boolean drained) {
    return limiter.run(() -> forecast().outages(node, drained, manager.log()), Forecasts::busy);
  }

  private static <T> T busy() {
    throw RejectedException.unavailable(
        "the leader is busy with other plans: try again in a moment");
  }

  private Forecast forecast() {
    ClusterState state = manager.read();
    ControlLoop control =
        manager.leaderLoop().orElseThrow(() -> new RejectedException(LeaderErrors.NO_LEADER));
    SortedMap<NodeId, LiveStatus> statuses = control.liveStatuses();
    long startNanos = processorNanos();
    return new Forecast(
        state,
        new Forecast.Environment(
            control.lastTurnContext(),
            node -> LiveStatus.isReady(statuses, node),
            ControlLoop.limits(),
            ControlLoop::entryBytes,
            EngineJson::fieldName,
            () -> (processorNanos() - startNanos) / (double) BUDGET.toNanos()));
  }

  /** Returns CPU time, so that load does not truncate a plan. Falls back to elapsed time. */
  private static long processorNanos() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long used = threads.isCurrentThreadCpuTimeSupported() ? threads.getCurrentThreadCpuTime() : -1;
    return used < 0 ? System.nanoTime() : used;
  }
}

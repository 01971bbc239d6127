package dev.waggle.manager.core.engine;

import dev.waggle.manager.core.allocate.Allocator;
import dev.waggle.manager.core.backup.RestoreHold;
import dev.waggle.manager.core.cluster.Promotion;
import dev.waggle.manager.core.cluster.RootRotator;
import dev.waggle.manager.core.csi.VolumeKeeper;
import dev.waggle.manager.core.data.DataHints;
import dev.waggle.manager.core.decision.Decider;
import dev.waggle.manager.core.dispatch.Dispatcher;
import dev.waggle.manager.core.orchestrator.ConstraintEnforcer;
import dev.waggle.manager.core.orchestrator.GlobalOrchestrator;
import dev.waggle.manager.core.orchestrator.ReplicatedJobOrchestrator;
import dev.waggle.manager.core.orchestrator.ReplicatedOrchestrator;
import dev.waggle.manager.core.orchestrator.StrandedTasks;
import dev.waggle.manager.core.policy.Autoscaler;
import dev.waggle.manager.core.policy.CronClock;
import dev.waggle.manager.core.policy.MoveSupervisor;
import dev.waggle.manager.core.policy.Rebalancer;
import dev.waggle.manager.core.policy.StartGate;
import dev.waggle.manager.core.policy.StartOrder;
import dev.waggle.manager.core.policy.VolumePinner;
import dev.waggle.manager.core.reap.HistoryTrimmer;
import dev.waggle.manager.core.reap.PayloadReaper;
import dev.waggle.manager.core.reap.TaskReaper;
import dev.waggle.manager.core.restart.CrashLoop;
import dev.waggle.manager.core.restart.DelayedStart;
import dev.waggle.manager.core.restart.Orphaning;
import dev.waggle.manager.core.schedule.Scheduler;
import dev.waggle.manager.core.session.SessionExpiry;
import dev.waggle.manager.core.stack.StackKeeper;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.update.RollingUpdater;
import dev.waggle.model.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The one place that says who decides after whom. Each sees what those before it added. */
public final class Deciders {
  private Deciders() {}

  /** From who is there, to what should exist, to where it runs, to what may be forgotten. */
  public static List<Decider> inOrder(Dispatcher dispatcher, ControlLimits limits) {
    return inOrder(dispatcher, limits, dispatcher::isSettled);
  }

  /**
   * @param isSettled whether the scheduler may begin; the simulation plants a mistake there
   */
  public static List<Decider> inOrder(
      Dispatcher dispatcher, ControlLimits limits, Predicate<ClusterState> isSettled) {
    List<Decider> all = new ArrayList<>(List.of(dispatcher, new Promotion(), new RootRotator()));
    List<Decider> held = new ArrayList<>(List.of(new Autoscaler(dispatcher.usage())));
    held.addAll(
        ofTasks(
            new CronClock(true),
            new Allocator(dispatcher.releases()),
            dispatcher::takesTasks,
            isSettled));
    held.add(new HistoryTrimmer(limits.mostObjects()));
    all.add(new RestoreHold(held, dispatcher::takesTasks));
    all.add(new StackKeeper());
    all.add(new PayloadReaper());
    all.add(new SessionExpiry());
    return List.copyOf(all);
  }

  /** Those that decide about tasks, which are all that a {@link Forecast} plays. */
  public static List<Decider> ofTasks(
      CronClock cron,
      Allocator allocator,
      Predicate<NodeId> takesTasks,
      Predicate<ClusterState> isSettled) {
    return List.of(
        new Orphaning(),
        new ConstraintEnforcer(),
        new VolumePinner(),
        cron,
        new StartOrder(takesTasks),
        new MoveSupervisor(takesTasks),
        new StrandedTasks(takesTasks),
        new ReplicatedOrchestrator(),
        new GlobalOrchestrator(),
        new ReplicatedJobOrchestrator(),
        new RollingUpdater(),
        new DelayedStart(),
        new CrashLoop(),
        new Rebalancer(takesTasks),
        allocator,
        new StartGate(takesTasks),
        new DataHints(),
        new Scheduler(takesTasks, isSettled),
        new VolumeKeeper(takesTasks),
        new TaskReaper());
  }
}

package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.agents.dispatch.Dispatcher;
import dev.waggle.manager.core.deciders.allocate.Allocator;
import dev.waggle.manager.core.deciders.csi.VolumeReconciler;
import dev.waggle.manager.core.deciders.data.DataHints;
import dev.waggle.manager.core.deciders.image.ImageReaper;
import dev.waggle.manager.core.deciders.oneoff.Recoverer;
import dev.waggle.manager.core.deciders.oneoff.Verifier;
import dev.waggle.manager.core.deciders.orchestrator.ConstraintEnforcer;
import dev.waggle.manager.core.deciders.orchestrator.GlobalOrchestrator;
import dev.waggle.manager.core.deciders.orchestrator.MoveFence;
import dev.waggle.manager.core.deciders.orchestrator.OutdatedJobTasks;
import dev.waggle.manager.core.deciders.orchestrator.ReplicatedJobOrchestrator;
import dev.waggle.manager.core.deciders.orchestrator.ReplicatedOrchestrator;
import dev.waggle.manager.core.deciders.orchestrator.StrandedTasks;
import dev.waggle.manager.core.deciders.policy.Autoscaler;
import dev.waggle.manager.core.deciders.policy.CronClock;
import dev.waggle.manager.core.deciders.policy.ManualRuns;
import dev.waggle.manager.core.deciders.policy.MoveSupervisor;
import dev.waggle.manager.core.deciders.policy.Rebalancer;
import dev.waggle.manager.core.deciders.policy.StartGate;
import dev.waggle.manager.core.deciders.policy.StartOrder;
import dev.waggle.manager.core.deciders.policy.UnhealthyTasks;
import dev.waggle.manager.core.deciders.policy.VolumePinner;
import dev.waggle.manager.core.deciders.reap.HistoryTrimmer;
import dev.waggle.manager.core.deciders.reap.OneOffReaper;
import dev.waggle.manager.core.deciders.reap.PayloadReaper;
import dev.waggle.manager.core.deciders.reap.SessionExpiry;
import dev.waggle.manager.core.deciders.reap.TaskReaper;
import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.deciders.restart.DelayedStart;
import dev.waggle.manager.core.deciders.restart.Orphaning;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.deciders.stack.JobSupervisor;
import dev.waggle.manager.core.deciders.stack.RevisionReconciler;
import dev.waggle.manager.core.deciders.update.RollingUpdater;
import dev.waggle.manager.core.membership.backup.RestoreHold;
import dev.waggle.manager.core.membership.cluster.Promotion;
import dev.waggle.manager.core.membership.cluster.RootRotator;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.model.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Defines the order of the deciders. Each sees the changes of those before it. */
public final class Deciders {
  private Deciders() {}

  /** Returns all deciders: node status first, then orchestration, scheduling and clean-up. */
  public static List<Decider> inOrder(Dispatcher dispatcher, ControlLimits limits) {
    return inOrder(dispatcher, limits, dispatcher::isSettled);
  }

  /**
   * @param isSettled whether the scheduler may begin; the simulation injects a bug here
   */
  public static List<Decider> inOrder(
      Dispatcher dispatcher, ControlLimits limits, Predicate<ClusterState> isSettled) {
    List<Decider> all = new ArrayList<>(List.of(dispatcher, new Promotion(), new RootRotator()));
    List<Decider> pausable =
        new ArrayList<>(
            List.of(
                new Autoscaler(dispatcher.usage()),
                new ManualRuns(),
                new Verifier(),
                new Recoverer(),
                new OneOffReaper()));
    pausable.addAll(
        taskDeciders(
            new CronClock(true),
            new RollingUpdater(dispatcher.pulls()),
            new Allocator(dispatcher.releases()),
            dispatcher::takesTasks,
            isSettled));
    pausable.add(new HistoryTrimmer(limits.maxObjects()));
    pausable.add(new ImageReaper(dispatcher.pulls()::imagesOfMoves));
    all.add(new RestoreHold(pausable, dispatcher::takesTasks));
    all.add(new RevisionReconciler());
    all.add(new PayloadReaper());
    all.add(new SessionExpiry());
    return List.copyOf(all);
  }

  /** Returns the deciders for tasks. A {@link Forecast} runs only these. */
  public static List<Decider> taskDeciders(
      CronClock cron,
      RollingUpdater updater,
      Allocator allocator,
      Predicate<NodeId> takesTasks,
      Predicate<ClusterState> isSettled) {
    return List.of(
        new Orphaning(),
        new ConstraintEnforcer(),
        new UnhealthyTasks(takesTasks),
        new VolumePinner(),
        cron,
        new JobSupervisor(cron.startsRuns()),
        new StartOrder(takesTasks),
        new OutdatedJobTasks(),
        new MoveSupervisor(takesTasks),
        new StrandedTasks(takesTasks),
        new ReplicatedOrchestrator(),
        new GlobalOrchestrator(),
        new ReplicatedJobOrchestrator(),
        updater,
        new DelayedStart(),
        new CrashLoop(),
        new Rebalancer(takesTasks),
        allocator,
        new MoveFence(),
        new StartGate(takesTasks),
        new DataHints(),
        new Scheduler(takesTasks, isSettled),
        new VolumeReconciler(takesTasks),
        new TaskReaper());
  }
}

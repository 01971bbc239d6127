package dev.waggle.manager.app.manager;

import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.membership.cluster.QuorumMargin;
import dev.waggle.manager.core.membership.cluster.RoleCommands;
import dev.waggle.manager.core.membership.cluster.RoleStep;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.node.Recheck;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The leader's reconciliation of the Raft voters with the managers that the state lists: one {@link
 * RoleStep} at a time, on its own thread. Each pass starts from the current state, so a step that
 * failed or has an unknown outcome is simply retried. On any manager, it warns if there are exactly
 * two voters.
 */
final class RoleManager implements AutoCloseable {
  private static final Logger LOG = System.getLogger(RoleManager.class.getName());

  private static final long STEP_SECONDS = 6;

  /** Access to the Raft group and the state. No call blocks. */
  interface Group {
    boolean leads();

    /** Until this manager has caught up, its list of voters may be outdated. */
    boolean hasCaughtUp();

    ClusterState state();

    LogMembers log();

    Future<Void> remove(String raftId);

    Future<Void> resign();

    <R> Future<Verdict<R>> submit(Command<R> command);
  }

  private final String self;
  private final Group group;
  private final Recheck thread;
  private final QuorumMargin margin = new QuorumMargin();

  /**
   * @param self this manager's raft id
   */
  RoleManager(String self, Group group) {
    this.self = self;
    this.group = group;
    this.thread = new Recheck("waggle-roles", this::reconcile);
  }

  void start() {
    thread.start();
  }

  /** Triggers a pass. Does not block. */
  void check() {
    thread.wake();
  }

  /** Returns false if it must be polled again: no event signals that a voter is reachable. */
  private boolean reconcile() {
    try {
      while (group.leads()) {
        Optional<RoleStep> step = RoleStep.next(group.state(), group.log(), self);
        if (step.isEmpty()) {
          break;
        }
        LOG.log(Level.INFO, "reconciling manager roles: {0}", step.get());
        carryOut(step.get());
      }
      if (group.hasCaughtUp()) {
        margin.notice(group.log(), self).ifPresent(line -> LOG.log(Level.WARNING, line));
        return !group.leads() || RoleStep.unclaimed(group.state(), group.log()).isEmpty();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.log(Level.INFO, "cannot change the set of managers, retrying: " + e);
    }
    return false;
  }

  private void carryOut(RoleStep step)
      throws InterruptedException, ExecutionException, TimeoutException {
    switch (step) {
      case RoleStep.Evict evict -> group.remove(evict.raftId()).get(STEP_SECONDS, TimeUnit.SECONDS);
      case RoleStep.HandOver _ -> group.resign().get(STEP_SECONDS, TimeUnit.SECONDS);
      case RoleStep.Demoted demoted -> {
        Verdict<?> verdict =
            group
                .submit(RoleCommands.finishDemotion(demoted.node()))
                .get(STEP_SECONDS, TimeUnit.SECONDS);
        if (verdict instanceof Verdict.Refused<?> refused) {
          throw new ExecutionException(refused.rejection().message(), null);
        }
      }
    }
  }

  @Override
  public void close() {
    thread.close();
  }
}

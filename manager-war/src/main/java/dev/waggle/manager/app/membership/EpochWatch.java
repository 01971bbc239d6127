package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.Epoch;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.ManagerLife;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.manager.adapter.raft.RaftGroup;
import dev.waggle.manager.core.backup.CallList;
import dev.waggle.manager.core.cluster.EpochRule;
import dev.waggle.manager.core.cluster.EpochRule.Told;
import dev.waggle.manager.core.cluster.FormerManagers;
import dev.waggle.manager.core.cluster.Leaderless;
import dev.waggle.manager.core.raft.RaftStatus;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The watch that detects whether the swarm was recreated without this manager. Two managers that
 * return after {@code --force-new-cluster} would form a quorum of the old swarm and continue it.
 * The watch queries the managers that Raft does not reach: before the log is opened, and every few
 * seconds after that. Without a leader it also surveys all managers, for the advice.
 */
final class EpochWatch implements AutoCloseable {
  private static final Logger LOG = System.getLogger(EpochWatch.class.getName());
  private static final String THREAD = "waggle-epochs";
  private static final long PERIOD_MILLIS = 5_000;

  /** Nobody is elected before the others were asked, as far as they answer. */
  private static final long LEADERLESS_PERIOD_MILLIS = 1_000;

  /** Longer than any change of leaders takes. */
  private static final long CHANGE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** What is done about what was found out; calls return at once. */
  interface Findings {
    /** This manager must not take part in its log any more. */
    void superseded(String why);

    /** These epochs are another swarm's, also for the next process. */
    void notOurs(List<Epoch> epochs);
  }

  private final NodeRuntime runtime;
  private final ManagerPoll poll;
  private final Findings findings;
  private final Thread watch = Threads.daemon(THREAD, this::watch);
  private volatile long ledNanos = System.nanoTime() - CHANGE_NANOS;

  EpochWatch(NodeRuntime runtime, ManagerPoll.Asker asker, Findings findings) {
    this.runtime = runtime;
    this.poll = new ManagerPoll(asker);
    this.findings = findings;
  }

  void start() {
    watch.start();
  }

  private void watch() {
    try {
      while (true) {
        boolean led = leader() == EpochRule.Leader.KNOWN;
        TimeUnit.MILLISECONDS.sleep(led ? PERIOD_MILLIS : LEADERLESS_PERIOD_MILLIS);
        look();
      }
    } catch (InterruptedException e) {
      LOG.log(Level.DEBUG, "stopped checking for a recreated swarm");
    }
  }

  private void look() throws InterruptedException {
    try {
      Optional<NodeIdentity> self =
          runtime.identity().filter(identity -> runtime.current().isManager());
      if (self.isPresent()) {
        if (runtime.current().leaderNode().isEmpty()) {
          runtime.current().surveyed(poll.survey(self.get(), runtime));
        }
        verdict(self.get()).ifPresent(findings::superseded);
      } else {
        runtime.status().otherSwarm(Optional.empty());
      }
    } catch (RuntimeException | Error e) {
      LOG.log(
          Level.WARNING,
          "cannot check whether the swarm was recreated, retrying: {0}",
          e.toString());
    }
  }

  private EpochRule.Leader leader() {
    long now = System.nanoTime();
    if (runtime.current().leaderNode().isPresent()) {
      ledNanos = now;
      return EpochRule.Leader.KNOWN;
    }
    return now - ledNanos < CHANGE_NANOS ? EpochRule.Leader.JUST_LOST : EpochRule.Leader.NONE;
  }

  /** Why this manager must not take part in its log any more; empty if nobody says so. */
  Optional<String> verdict(NodeIdentity self) throws InterruptedException {
    List<ManagerAddress> unreached =
        others(self).filter(other -> !runtime.current().isReachable(other.nodeId())).toList();
    Collection<Told> told = told(poll.lives(unreached));
    EpochRule rule = new EpochRule(self.epoch(), self.notOurs(), leader());
    List<Epoch> foreign = rule.foreign(told);
    if (!foreign.equals(self.notOurs())) {
      findings.notOurs(foreign);
    }
    Optional<String> superseded =
        rule.superseded(rule.leader() == EpochRule.Leader.NONE ? withLocked(told, unreached) : told)
            .or(() -> ownState(self.nodeId()).filter(removed -> !rule.led()));
    // A restored swarm has its own words for that.
    boolean explained = runtime.current().known().flatMap(CallList::rivalWarning).isPresent();
    runtime
        .status()
        .otherSwarm(superseded.isPresent() || explained ? Optional.empty() : rule.twoSwarms(told));
    return superseded;
  }

  /**
   * Adds what locked managers say. Nothing of that is written down, for it is not authenticated.
   */
  private Collection<Told> withLocked(Collection<Told> told, List<ManagerAddress> asked)
      throws InterruptedException {
    List<ManagerAddress> silent =
        asked.stream()
            .filter(manager -> told.stream().noneMatch(other -> other.by().equals(manager.addr())))
            .toList();
    List<Told> all = new ArrayList<>(told);
    poll.locked(silent)
        .forEach(
            (manager, greeting) ->
                greeting.epoch().ifPresent(epoch -> all.add(new Told(manager.addr(), in(epoch)))));
    return all;
  }

  private static ManagerLife in(Epoch epoch) {
    return new ManagerLife(
        epoch.count(), epoch.nonce(), Optional.of(false), 0, 0, List.of(), false, Optional.empty());
  }

  /** What this manager's own log says, when nobody else is there to say it. */
  private Optional<String> ownState(NodeId self) {
    return runtime
        .current()
        .known()
        .filter(state -> FormerManagers.wasRemoved(state, self))
        .map(state -> EpochRule.REMOVED);
  }

  /** Why the swarm must not be made anew from this manager's data; empty if nobody has better. */
  Optional<String> forbidForce(NodeIdentity self) throws InterruptedException {
    Optional<RaftStatus> log = runtime.current().group().map(RaftGroup::status);
    return new EpochRule(self.epoch(), self.notOurs(), leader())
        .forbidForce(
            told(poll.livesBeforeForce(others(self).toList())),
            log.map(RaftStatus::lastTerm).orElse(0L),
            log.map(RaftStatus::lastIndex).orElse(0L));
  }

  /** Also those of an earlier epoch, which this one has left without a seat. */
  private Stream<ManagerAddress> others(NodeIdentity self) {
    Stream<ManagerAddress> unseated =
        runtime.current().known().stream().flatMap(state -> Roster.unseated(state).stream());
    return Stream.concat(self.managers().stream(), unseated)
        .distinct()
        .filter(manager -> !manager.nodeId().equals(self.nodeId()));
  }

  private static Collection<Told> told(Map<ManagerAddress, ManagerLife> lives) {
    return lives.entrySet().stream()
        .map(answer -> new Told(answer.getKey().addr(), answer.getValue()))
        .toList();
  }

  /** What to do, as a manager sees it whose log is set aside. */
  String advice(NodeIdentity self) {
    try {
      return Leaderless.advice(poll.survey(self, runtime), self.nodeId());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while querying the other managers", e);
    }
  }

  @Override
  public void close() {
    watch.interrupt();
    poll.close();
  }
}

package dev.waggle.manager.core.membership.backup;

import dev.waggle.manager.core.deciders.data.DataHints;
import dev.waggle.manager.core.membership.cluster.Admitted;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.NewNode;
import dev.waggle.manager.core.membership.cluster.RoleCommands;
import dev.waggle.manager.core.rules.write.CronRuns;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.protocol.RaftMembership;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The first state of a restored swarm. It is complete before the log is opened, so that no decider
 * and no agent ever meets the backup's epoch.
 *
 * @param backup the state from the backup file; must have a cluster object
 */
public record RestoredState(ClusterState backup, Instant takenAt) {
  private static final Duration MAX_AHEAD = Duration.ofDays(3_650);

  /**
   * Finds the backup's manager at this address, whose identity the restoring machine reuses. If it
   * became a new node, the old one would keep the data path address and any running containers.
   *
   * @param addr host and port
   */
  public Optional<NodeId> managerAt(String addr) {
    return backup.nodes().stream()
        .filter(node -> node.bookkeeping().raftId().isPresent())
        .filter(node -> node.bookkeeping().clusterAddr().equals(Optional.of(addr)))
        .map(Node::id)
        .findFirst();
  }

  /**
   * Returns the new epoch's number, which is at least the Unix time. Agents compare only numbers,
   * and incrementing the backup's would give two restores of one file the same epoch.
   *
   * @param reported the epochs that nodes reported. Values far ahead of the time are ignored, or a
   *     single worker could use up all numbers
   */
  public long epoch(List<Long> reported, Instant now) {
    long backupEpoch = backup.cluster().orElseThrow().bookkeeping().epoch();
    long max = Math.max(now.getEpochSecond(), backupEpoch) + MAX_AHEAD.toSeconds();
    long highest = reported.stream().filter(number -> number <= max).reduce(backupEpoch, Math::max);
    return Math.max(now.getEpochSecond(), highest + 1);
  }

  /**
   * Returns the restored state, with {@code self} as its only manager.
   *
   * @param self a new node, or that of {@link #managerAt}
   * @param alive nodes that have answered; they are awaited even if the backup has them as Down
   */
  public ClusterState withManager(
      NewNode self, long epoch, Set<NodeId> alive, DecisionContext context) {
    Draft draft = new Draft(backup);
    Command<Admitted> admission =
        backup.nodes().contains(self.id())
            ? RoleCommands.readmit(self.id())
            : ClusterCommands.admit(self);
    String raftId = admission.decide(draft, context).orThrow().raftId().orElseThrow();
    RaftMembership.Voter voter = new RaftMembership.Voter(raftId, self.raftAddr().orElseThrow());
    RoleCommands.forceNewEpoch(self.id(), epoch, self.clusterAddr(), voter)
        .decide(draft, context)
        .orThrow();
    ClusterCommands.recordRenewal(self.id(), self.certificatePem(), self.raftAddr())
        .decide(draft, context)
        .orThrow();
    draft.state().nodes().stream()
        .filter(node -> !node.id().equals(self.id()))
        .filter(node -> node.status().state() != NodeState.DOWN || alive.contains(node.id()))
        .toList()
        .forEach(node -> draft.put(asAwaited(node, context)));
    // Drop console sessions: they may have been revoked since, and logging in again is easy.
    backup.snapshot().objects().stream()
        .filter(ConsoleSession.class::isInstance)
        .forEach(draft::remove);
    // A backup has no image files. The manager records those that it finds.
    backup.images().forEach(image -> draft.put(image.withHolders(List.of())));
    // A task that was pending at the backup may have run since, and has left data on its node.
    DataHints.forgetSearches(draft);
    CronRuns.afterRestore(draft, context);
    Cluster cluster = draft.state().cluster().orElseThrow();
    Cluster.Restoration restoration =
        new Cluster.Restoration(
            takenAt, Optional.empty(), true, Optional.empty(), false, Optional.of(List.of()));
    draft.put(
        cluster.withBookkeeping(cluster.bookkeeping().withRestoration(Optional.of(restoration))));
    return apply(draft, context);
  }

  static ClusterState apply(Draft draft, DecisionContext context) {
    ClusterState base = draft.base();
    long term = base.appliedTerm();
    return StateReducer.apply(
            base, base.appliedIndex() + 1, term, draft.toTransaction(term, context.clusterMillis()))
        .state();
  }

  private static Node asAwaited(Node node, DecisionContext context) {
    return node.withStatus(
            node.status()
                .withState(NodeState.DISCONNECTED)
                .withMessage(FrozenText.NODE_AWAITED.text()))
        .withBookkeeping(
            node.bookkeeping().withDownSinceMillis(OptionalLong.of(context.clusterMillis())))
        .withUpdatedAt(context.wallClock());
  }
}

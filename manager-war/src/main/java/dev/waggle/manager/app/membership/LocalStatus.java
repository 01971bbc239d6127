package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Stage;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.adapter.node.PendingJoin;
import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.cluster.EpochRule;
import dev.waggle.manager.core.cluster.LocalSwarm;
import dev.waggle.manager.core.cluster.LocalSwarm.RemoteManager;
import dev.waggle.model.id.NodeId;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * This node's status as {@code docker info} shows it: its swarm state, its error and its warnings.
 * The membership threads write it; any thread may read it.
 */
final class LocalStatus {
  private static final Logger LOG = System.getLogger(LocalStatus.class.getName());
  private static final String UNLISTED =
      "WARNING: The managers do not list this node's key. If this lasts for more than a minute, run"
          + " \"docker swarm leave --force\" on this node and join it again. If the managers run from"
          + " a backup, finish the restore instead.";

  private volatile Optional<PendingJoin> joining = Optional.empty();
  private volatile Optional<Stuck> stuck = Optional.empty();
  private volatile String error = "";
  private volatile List<String> warnings = List.of();
  private volatile List<String> restores = List.of();
  private volatile Optional<String> otherSwarm = Optional.empty();

  private volatile Map<NodeId, List<ManagerAddress>> told = Map.of();
  private volatile Optional<NodeId> removed = Optional.empty();
  private volatile Optional<NodeId> unlisted = Optional.empty();

  private record Stuck(String warning, long fromNanos) {
    boolean isDue() {
      return System.nanoTime() - fromNanos >= 0;
    }
  }

  /** The node that the swarm has removed, as its agent knows; empty if it is not this one. */
  void removed(Optional<NodeId> self) {
    removed = self;
  }

  /** The node whose key a manager has refused, as its agent knows; empty if it is not this one. */
  void unlisted(Optional<NodeId> self) {
    unlisted = self;
  }

  /** What the agent knows. A worker's identity has only the managers of its last certificate. */
  void managers(NodeId self, List<ManagerAddress> today) {
    told = today.isEmpty() ? Map.of() : Map.of(self, today);
  }

  /** Another swarm of this name has a leader, too; empty if none is seen. */
  void otherSwarm(Optional<String> seen) {
    if (!seen.equals(otherSwarm)) {
      seen.ifPresent(warning -> LOG.log(Level.ERROR, warning));
    }
    otherSwarm = seen;
  }

  /** What is to be said of restores: one that this node has refused, or is part of. */
  void restores(List<String> now) {
    log(now, restores);
    restores = List.copyOf(now);
  }

  private static void log(List<String> now, List<String> before) {
    now.stream()
        .filter(warning -> !before.contains(warning))
        .forEach(warning -> LOG.log(Level.WARNING, warning));
  }

  /** The join that is under way; empty when none is any more. */
  void joining(Optional<PendingJoin> join) {
    joining = join;
    stuck = Optional.empty();
  }

  /** The warning of the join that is under way, shown from that moment on. */
  void stuck(String warning, long fromNanos) {
    stuck = Optional.of(new Stuck(warning, fromNanos));
  }

  /** The node cannot take up its part: shown as its error until it succeeds or leaves. */
  void failed(RuntimeException e) {
    error = String.valueOf(e.getMessage());
    LOG.log(Level.ERROR, error);
    LOG.log(Level.DEBUG, "stack trace of the failure", e);
  }

  /** As {@link #failed}, for what is tried again and again: the same is logged once. */
  void failedAgain(RuntimeException e) {
    if (!error.equals(String.valueOf(e.getMessage()))) {
      failed(e);
    }
  }

  /** What {@code docker info} shows beside the node's part in the swarm. */
  void warn(List<String> now) {
    log(now, warnings);
    warnings = List.copyOf(now);
  }

  /** As {@link #failed}, where somebody else logs it. */
  void stopped(String why) {
    error = why;
  }

  boolean hasError() {
    return !error.isEmpty();
  }

  /** Nothing keeps the node from its part any more. */
  void forgetError() {
    error = "";
  }

  /**
   * All of it.
   *
   * @param self who the node is or is about to be; empty in no swarm
   */
  LocalSwarm describe(Optional<NodeIdentity> self, CurrentManager current) {
    return self.map(inSwarm -> inside(inSwarm, current))
        .map(shown -> shown.withWarnings(otherSwarm.stream().toList()).withWarnings(restores))
        .map(
            shown ->
                shown.nodeId().equals(unlisted) ? shown.withWarnings(List.of(UNLISTED)) : shown)
        .orElseGet(this::outside);
  }

  private LocalSwarm inside(NodeIdentity self, CurrentManager current) {
    boolean manager = self.seat().isPresent();
    boolean settled = self.stage() == Stage.MEMBER;
    boolean prepared = settled && (!manager || current.isManager());
    String trouble = removed.equals(Optional.of(self.nodeId())) ? EpochRule.REMOVED : error;
    LocalSwarm.State state =
        !trouble.isEmpty()
            ? LocalSwarm.State.ERROR
            : prepared ? LocalSwarm.State.ACTIVE : LocalSwarm.State.PENDING;
    return new LocalSwarm(
        state,
        Optional.of(self.nodeId()),
        Addressing.host(self.listeners().advertise()),
        manager && settled && current.canBeAsked(self.nodeId()),
        trouble,
        managers(self),
        warnings);
  }

  private LocalSwarm outside() {
    if (!error.isEmpty()) {
      return new LocalSwarm(LocalSwarm.State.ERROR, Optional.empty(), "", false, error, List.of());
    }
    return joining
        .map(
            join ->
                new LocalSwarm(
                    LocalSwarm.State.PENDING,
                    Optional.empty(),
                    join.advertise().map(Addressing::host).orElse(""),
                    false,
                    "",
                    List.of(new RemoteManager("", join.remote())),
                    stuck.filter(Stuck::isDue).map(Stuck::warning).stream().toList()))
        .orElse(LocalSwarm.INACTIVE);
  }

  private List<RemoteManager> managers(NodeIdentity self) {
    List<ManagerAddress> today =
        self.seat().isPresent()
            ? self.managers()
            : told.getOrDefault(self.nodeId(), self.managers());
    return today.stream()
        .map(manager -> new RemoteManager(manager.nodeId().value(), manager.addr()))
        .toList();
  }
}

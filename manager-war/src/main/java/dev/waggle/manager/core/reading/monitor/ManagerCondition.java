package dev.waggle.manager.core.reading.monitor;

import static dev.waggle.manager.core.reading.monitor.Metric.flag;
import static dev.waggle.manager.core.reading.monitor.Metric.gauge;

import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.raft.RaftStatus;
import dev.waggle.manager.core.reading.monitor.Metric.Sample;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The condition of this node's manager at one moment. It is local knowledge, so monitoring gets an
 * answer without a leader.
 *
 * @param local this node's swarm status
 * @param log empty if none is open
 */
public record ManagerCondition(LocalSwarm local, Optional<LogCondition> log) {

  /**
   * The readiness check. It passes on a worker, outside a swarm, and while a manager's Raft log
   * runs. It also passes without a quorum, or no manager would be left to show the recovery advice.
   */
  public Monitor.Check check() {
    return new Monitor.Check("waggle-manager", failure(), Map.of("state", local.state().word()));
  }

  /** The liveness check. It fails only if the Raft log has stopped and needs a node restart. */
  public Monitor.Check live() {
    return new Monitor.Check("waggle-live", log.flatMap(LogCondition::finalFailure), Map.of());
  }

  private Optional<String> failure() {
    if (!isManager()) {
      return Optional.empty();
    }
    return log.flatMap(LogCondition::failure)
        .or(() ->
            switch (local.state()) {
              case ERROR -> Optional.of(local.error());
              case LOCKED -> Optional.of("the manager is locked: run docker swarm unlock");
              case PENDING -> Optional.of("the manager is joining, or opening its log");
              case ACTIVE, INACTIVE -> Optional.empty();
            });
  }

  public List<Metric> metrics() {
    Optional<RaftStatus> running =
        log.filter(open -> open.failure().isEmpty()).map(LogCondition::status);
    List<Metric> metrics = new ArrayList<>();
    metrics.add(
        gauge(
            "waggle_local_node_state",
            "1 for this node's state in docker info.",
            Stream.of(LocalSwarm.State.values())
                .map(state -> Sample.of("state", state.word(), state == local.state() ? 1 : 0))
                .toList()));
    metrics.add(
        gauge(
            "waggle_local_node_warnings",
            "Warnings about this node in docker info.",
            local.warnings().size()));
    metrics.add(flag("waggle_manager", "1 on a manager.", isManager()));
    metrics.add(
        flag(
            "waggle_manager_leader",
            "1 on the leader.",
            running.filter(status -> status.role() == RaftStatus.Role.LEADER).isPresent()));
    metrics.add(
        gauge(
            "waggle_manager_term",
            "The Raft term; it rises with each election.",
            log.map(open -> (double) open.status().term()).orElse(0.0)));
    if (isManager()) {
      metrics.add(
          flag(
              "waggle_manager_has_leader",
              "1 while this manager knows a leader.",
              running.flatMap(RaftStatus::leader).isPresent()));
    }
    log.ifPresent(open -> metrics.addAll(ofLog(open)));
    metrics.addAll(
        SwarmMetrics.counts(
            log.map(LogCondition::state).orElseGet(ClusterState::empty),
            log.map(LogCondition::displayedNodeStates).orElse(Map.of())));
    log.ifPresent(
        open -> metrics.addAll(SwarmMetrics.details(open.state(), open.displayedNodeStates())));
    return metrics;
  }

  /** Includes managers whose log is closed, so that they still report having no leader. */
  private boolean isManager() {
    Optional<String> self = local.nodeId().map(NodeId::value);
    return log.isPresent()
        || local.state() == LocalSwarm.State.LOCKED
        || (local.state() != LocalSwarm.State.ACTIVE
            && local.managers().stream().anyMatch(one -> self.equals(Optional.of(one.nodeId()))));
  }

  private static List<Metric> ofLog(LogCondition log) {
    return List.of(
        gauge("waggle_managers", "Managers that vote.", log.voters()),
        gauge(
            "waggle_managers_reachable",
            "Voters with an undamaged log that this manager reaches, itself included.",
            (double) log.reachable()),
        gauge(
            "waggle_quorum_margin",
            "How many more managers may fail; negative without a quorum.",
            (double) log.quorumMargin()),
        flag(
            "waggle_raft_disk_full",
            "1 while the log needs its reserve of disk space, or cannot refill it.",
            log.space() != LogSpace.ENOUGH),
        gauge(
            "waggle_raft_commit_index",
            "The last entry that this manager knows to be committed.",
            (double) log.status().commitIndex()),
        gauge(
            "waggle_raft_applied_index",
            "The last entry that this manager has applied.",
            (double) log.status().appliedIndex()),
        new Metric(
            "waggle_raft_commit_duration_seconds",
            Metric.Type.HISTOGRAM,
            "Time from a proposal of this manager to its commit.",
            log.commits().samples(Map.of())),
        new Metric(
            "waggle_raft_proposals_failed_total",
            Metric.Type.COUNTER,
            "Proposals of this manager that were not seen to commit.",
            List.of(Sample.of((double) log.failedProposals()))));
  }
}

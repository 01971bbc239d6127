package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.cluster.EpochRule;
import dev.waggle.manager.core.membership.lifecycle.LocalStatus.Notice;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AgentReport;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.CheckDisk;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReadAgentReport;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.NodeIdentity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Publishes the agent's reports in the status, and reopens a log stopped by a full disk. */
final class HostWatch implements Flows.Watch {
  private static final Duration PERIOD = Duration.ofSeconds(5);
  private static final String UNLISTED =
      "WARNING: The managers do not list this node's key. If this lasts for more than a minute, run"
          + " \"docker swarm leave --force\" on this node and join it again. If the managers run from"
          + " a backup, finish the restore instead.";

  private final LocalNode node;

  HostWatch(LocalNode node) {
    this.node = node;
  }

  @Override
  public Duration period() {
    return PERIOD;
  }

  @Override
  public Flow poll() {
    return node.facts()
        .identity()
        .map(self -> flow().ask(new ReadAgentReport(self), report -> show(self, report)))
        .orElse(flow())
        .ask(
            new CheckDisk(),
            reopen -> reopen && node.facts().log().isPresent() ? NodeStart.restart(node) : flow());
  }

  private static Flow show(NodeIdentity self, AgentReport report) {
    boolean ofThisSwarm = report.fence().map(Fence::swarm).equals(Optional.of(self.clusterId()));
    return flow()
        .show(status -> status.withManagers(ofThisSwarm ? report.managers() : List.of()))
        .show(Notice.REMOVED, report.removed() ? Optional.of(EpochRule.REMOVED) : Optional.empty())
        .show(Notice.UNLISTED, report.unlisted() ? Optional.of(UNLISTED) : Optional.empty());
  }
}

package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.deciders.restart.Failing;
import dev.waggle.manager.core.reading.health.NodeRefusals;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.SlotChain;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.reading.policy.AutoscaleReport;
import dev.waggle.manager.core.reading.policy.PolicyReport;
import dev.waggle.manager.core.rules.diagnosis.Attempt;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.Impairment;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Why a service does not run as wanted, and what would help.
 *
 * @param nodes whether each would take one more task
 * @param slots its tasks that do not run, or that follow a failure
 */
public record ServiceReport(
    long index,
    Ref service,
    Health health,
    String summary,
    Optional<String> why,
    Optional<Failing> failing,
    List<String> help,
    List<NodeAnswer> nodes,
    int moreNodes,
    List<TasksView.Row> slots,
    int moreSlots,
    List<PolicyReport> policies) {
  private static final int MAX_NODES = 200;
  private static final int MAX_SLOTS = 50;

  /** Whether one node would take a task, with the reason. */
  public record NodeAnswer(Ref node, boolean accepts, String text) {}

  static ServiceReport of(SwarmHealth swarmHealth, ServiceHealth service) {
    NodeRefusals refusals = service.refusals();
    List<NodeAnswer> nodes =
        swarmHealth.nodes().stream()
            .limit(MAX_NODES)
            .map(one -> answer(one.node(), refusals))
            .toList();
    List<Attempt> notable =
        service.replicas().attempts().stream()
            .filter(attempt ->
                attempt.isCurrent()
                    && (!attempt.health().isAsWanted()
                        || !SlotChain.earlierFailures(swarmHealth.state(), attempt).isEmpty()))
            .sorted(Comparator.comparing(Attempt::health))
            .toList();
    return new ServiceReport(
        swarmHealth.index(),
        new Ref(service.service().key(), service.name()),
        service.withSites(),
        service.summary(),
        service.whyWithSites(),
        service.replicas().failing(),
        service.remedies(),
        nodes,
        swarmHealth.nodes().size() - nodes.size(),
        notable.stream()
            .limit(MAX_SLOTS)
            .map(attempt -> TasksView.row(swarmHealth, service, attempt))
            .toList(),
        Math.max(0, notable.size() - MAX_SLOTS),
        PolicyReport.of(swarmHealth.state(), service.service(), swarmHealth::takesTasks));
  }

  /** Adds the current usage to the autoscaling report. */
  public ServiceReport withUsage(ClusterState state, UsageSnapshot usage) {
    List<PolicyReport> reports =
        state
            .services()
            .get(new ServiceId(service.id()))
            .map(stored ->
                policies.stream()
                    .map(one -> AutoscaleReport.withUsage(one, state, stored, usage))
                    .toList())
            .orElse(policies);
    return new ServiceReport(
        index, service, health, summary, why, failing, help, nodes, moreNodes, slots, moreSlots,
        reports);
  }

  private static NodeAnswer answer(Node node, NodeRefusals refusals) {
    Optional<String> refusal = refusals.refusalOf(node).map(one -> one.text().get());
    String room =
        Impairment.lacksRoom(node)
            ? "is short of disk space, so it gets tasks last"
            : "has room for a task";
    return new NodeAnswer(Ref.of(node), refusal.isEmpty(), refusal.orElse(room));
  }
}

package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.reading.policy.RebalanceReport;
import dev.waggle.manager.core.state.ClusterState;

/**
 * The views of one state. Shared results are cached, so an instance is confined to one thread at a
 * time. No answer holds environment values, arguments, label values of services, bytes of secrets
 * and configs, or tokens: every viewer reads them.
 */
public final class Views {
  private final SwarmHealth swarmHealth;

  public Views(ClusterState state, RuntimeFacts facts) {
    swarmHealth = new SwarmHealth(state, facts);
  }

  /**
   * @throws RejectedException if the query names an object that is not there
   */
  public ViewAnswer answer(ViewQuery query) {
    return switch (query.kind()) {
      case FRAME -> FrameView.of(swarmHealth);
      case OVERVIEW -> OverviewView.of(swarmHealth, query);
      case TOPOLOGY -> TopologyView.of(swarmHealth, query);
      case SERVICES -> ServicesView.of(swarmHealth, query);
      case SERVICE -> ServiceView.of(swarmHealth, query);
      case JOBS -> JobsView.of(swarmHealth, query);
      case TASKS -> TasksView.of(swarmHealth, query);
      case NODES -> NodesView.of(swarmHealth, query);
      case STACKS -> StacksView.of(swarmHealth, query);
      case NETWORKS -> NetworksView.of(swarmHealth, query);
      case NETWORK -> NetworkView.of(swarmHealth, query);
      case SECRETS -> PayloadsView.of(swarmHealth, query, swarmHealth.secrets());
      case CONFIGS -> PayloadsView.of(swarmHealth, query, swarmHealth.configs());
      case SEARCH -> SearchView.of(swarmHealth, query);
    };
  }

  /**
   * Why a service does not run as wanted, and what would help.
   *
   * @throws RejectedException if there is no such service
   */
  public ServiceReport explain(String service) {
    return ServiceReport.of(swarmHealth, swarmHealth.service(service));
  }

  public RebalanceReport rebalance() {
    return RebalanceReport.of(swarmHealth.state(), swarmHealth::takesTasks);
  }
}

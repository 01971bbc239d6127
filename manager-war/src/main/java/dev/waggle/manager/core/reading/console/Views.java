package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.HealthSurvey;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.policy.RebalanceReport;
import dev.waggle.manager.core.state.ClusterState;

/**
 * The views of one state. Shared results are cached, so an instance is confined to one thread at a
 * time. No answer holds environment values, arguments, label values of services, bytes of secrets
 * and configs, or tokens: every viewer reads them.
 */
public final class Views {
  private final HealthSurvey survey;

  public Views(ClusterState state, RuntimeFacts facts) {
    survey = new HealthSurvey(state, facts);
  }

  /**
   * @throws RejectedException if the query names an object that is not there
   */
  public ViewAnswer answer(ViewQuery query) {
    return switch (query.kind()) {
      case FRAME -> FrameView.of(survey);
      case OVERVIEW -> OverviewView.of(survey, query);
      case TOPOLOGY -> TopologyView.of(survey, query);
      case SERVICES -> ServicesView.of(survey, query);
      case SERVICE -> ServiceView.of(survey, query);
      case JOBS -> JobsView.of(survey, query);
      case TASKS -> TasksView.of(survey, query);
      case NODES -> NodesView.of(survey, query);
      case STACKS -> StacksView.of(survey, query);
      case NETWORKS -> NetworksView.of(survey, query);
      case NETWORK -> NetworkView.of(survey, query);
      case SECRETS -> PayloadsView.of(survey, query, survey.secrets());
      case CONFIGS -> PayloadsView.of(survey, query, survey.configs());
      case SEARCH -> SearchView.of(survey, query);
    };
  }

  /**
   * Why a service does not run as wanted, and what would help.
   *
   * @throws RejectedException if there is no such service
   */
  public ServiceReport explain(String service) {
    return ServiceReport.of(survey, survey.service(service));
  }

  public RebalanceReport rebalance() {
    return RebalanceReport.of(survey.state(), survey::takesTasks);
  }
}
